package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Commits whose share of one shard does not fit into a log entry. */
class LargeCommitsTest extends TransactionFixture {
  private static final String VALUE = "x".repeat(1_500_000);

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  /** Three parts in one shard. */
  private static WriteRequest.Builder large(long sequence) {
    return write(put("c", VALUE), put("a", VALUE), put("b", VALUE), add("d", 1))
        .setSession(session(sequence));
  }

  @Test
  void allPartsOfAShardAreAppliedOnceOrNotAtAll() {
    call(commit(write(put("e", "present"))));

    var failed = call(commit(large(1).addConditions(absent("a")).addConditions(absent("e"))));
    assertThat(failed.getWrite().getFailedCondition()).as("%s", failed).isEqualTo(1);
    assertThat(snapshot("a", "b", "c", "d")).containsExactly("", "", "", "");

    for (int copy = 0; copy < 2; copy++) {
      var applied = call(commit(large(2)));
      assertThat(applied.getWrite().getCountersList()).as("%s", applied).containsExactly(1L);
    }
    assertThat(snapshot("a", "c", "d"))
        .map(String::length)
        .containsExactly(VALUE.length(), VALUE.length(), 1);
  }

  @Test
  void aCommitStaysAtomicThroughASplitAMergeAndAPowerCut() {
    long left = shardOf("a");
    var first = halfway(1);
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(left).setAt(bytes("c")).build(),
        answer -> {});
    assertThat(world.runUntil(() -> first.isDone() && shardOf("c") != left, Duration.ofMinutes(1)))
        .isTrue();
    assertAtomicAndAppliedOnce(1);

    var second = halfway(2);
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder().setLeftShardId(left).setRightShardId(shardOf("c")).build(),
        answer -> {});
    assertThat(
            world.runUntil(
                () -> second.isDone() && shardOf("a") == shardOf("c"), Duration.ofMinutes(1)))
        .isTrue();
    assertAtomicAndAppliedOnce(2);

    var _ = halfway(3);
    cluster.nodes.forEach(node -> node.stop(true, Duration.ofSeconds(1)));
    assertAtomicAndAppliedOnce(3);
  }

  private long shardOf(String key) {
    return cluster.map().find(bytes(key)).shardId();
  }

  /** Has a counter in its first and in its last part. */
  private static WriteRequest.Builder counted(long sequence) {
    return large(sequence).addMutations(add("a-count", 1));
  }

  private CompletableFuture<StreamReply> halfway(long sequence) {
    var reply = send(commit(counted(sequence)));
    assertThat(world.runUntil(() -> lockedKeys() > 0, Duration.ofSeconds(20))).isTrue();
    return reply;
  }

  private void assertAtomicAndAppliedOnce(long sequence) {
    world.run(Duration.ofSeconds(30));
    assertThat(snapshot("a-count", "d").stream().distinct()).hasSize(1);
    var repeated = call(commit(counted(sequence)));
    assertThat(repeated.getWrite().getCountersList())
        .as("%s", repeated)
        .containsExactly(sequence, sequence);
    world.run(Duration.ofSeconds(5));
  }

  @Test
  void aCommitOfManyItemsIsAppliedOrRefusedForGood() {
    WriteRequest.Builder many = write(put("b", VALUE), put("c", ""));
    IntStream.range(2, Limits.TRANSACTION_ITEMS)
        .forEach(i -> many.addConditions(absent("a" + i % 2)));
    var applied = call(commit(many));
    assertThat(applied.hasWrite()).as("%s", applied).isTrue();

    assertThat(call(commit(many.addConditions(absent("a")))).getError().getReason())
        .isEqualTo(Reason.BATCH_TOO_LARGE);
  }
}
