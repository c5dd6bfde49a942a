package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Boundaries change nothing about a batch. Here they lie at g, m and t. */
class BatchesTest extends TransactionFixture {

  /** Three keys in one shard, and three in as many. */
  private static final List<List<String>> PLACES =
      List.of(List.of("a1", "a2", "a3"), List.of("c", "h", "z"));

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @Test
  void aBatchTellsWhichVersionEachKeyHasAfterItAndSoDoesItsRetry() {
    long sequence = 0;
    for (List<String> keys : PLACES) {
      String low = keys.get(0);
      String middle = keys.get(1);
      String high = keys.get(2);
      WriteRequest.Builder batch =
          write(
                  put(high, "1"),
                  touch(middle + "-absent"),
                  put(low + "-gone", ""),
                  add(middle, 1),
                  put(low, "1"),
                  delete(low + "-gone"),
                  put(high, "2"))
              .setSession(session(++sequence));

      WriteResponse first = applied(batch);

      assertThat(first.getVersionsList())
          .isEqualTo(
              versions(high, middle + "-absent", low + "-gone", middle, low, low + "-gone", high));
      assertThat(first.getVersion()).isPositive().isEqualTo(first.getVersions(6));
      applied(write(put(low, "later"), put(high, "later")));
      assertThat(call(commit(batch)).getWrite()).isEqualTo(first);
      world.run(Duration.ofSeconds(3));
      assertThat(applied(batch)).isEqualTo(first);
    }
    assertThat(applied(write(touch("absent"))).getVersionsList()).containsExactly(0L);
  }

  @Test
  void copiesThatRaceAllGetTheSameVersions() {
    WriteRequest.Builder batch = write(put("z", "1"), put("a", "1")).setSession(session(1));
    List<CompletableFuture<StreamReply>> copies =
        Stream.generate(() -> send(of(batch))).limit(4).toList();

    for (var copy : copies) {
      assertThat(await(copy).getWrite().getVersionsList()).isEqualTo(versions("z", "a"));
    }
  }

  @Test
  void aRangeDeleteTakesItsPlaceAmongTheChanges() {
    for (List<String> keys : PLACES) {
      String low = keys.get(0);
      String middle = keys.get(1);
      String high = keys.get(2);
      applied(write(put(low, "5"), put(middle, "5"), put(high, "5")));

      WriteResponse response =
          applied(write(put(middle, "6"), deleteRange(low, high), add(low, 1), add(high, 1)));

      assertThat(snapshot(low, middle, high)).containsExactly("1", "", "6");
      assertThat(response.getVersionsList()).isEqualTo(versions(middle, middle, low, high));
    }
    WriteRequest.Builder all = write(deleteRange("", ""), put("n", "1")).setSession(session(1));
    assertThat(applied(all).getVersionsList()).isEqualTo(versions("a1", "n"));
    assertThat(snapshot("a1", "n", "z")).containsExactly("", "1", "");
    applied(write(put("z", "1")));
    applied(all);
    assertThat(snapshot("z")).containsExactly("1");
  }

  @Test
  void aRetryIsAppliedOnceAfterASplitAndAfterAMerge() {
    WriteRequest.Builder inOne = write(add("e", 1), add("a", 1)).setSession(session(1));
    WriteResponse beforeSplit = applied(inOne);
    long left = shardOf("a");
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(left).setAt(bytes("c")).build(),
        answer -> {});
    assertThat(world.runUntil(() -> shardOf("e") != left, Duration.ofMinutes(1))).isTrue();
    world.run(Duration.ofSeconds(10));
    assertThat(applied(inOne)).isEqualTo(beforeSplit);

    WriteRequest.Builder inTwo = write(add("e", 1), add("a", 1)).setSession(session(2));
    WriteResponse beforeMerge = applied(inTwo);
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder().setLeftShardId(left).setRightShardId(shardOf("e")).build(),
        answer -> {});
    assertThat(world.runUntil(() -> shardOf("a") == shardOf("e"), Duration.ofMinutes(1))).isTrue();
    world.run(Duration.ofSeconds(10));

    assertThat(applied(inTwo)).isEqualTo(beforeMerge);
    assertThat(snapshot("a", "e")).containsExactly("2", "2");
  }

  @Test
  void theFirstConditionAndTheFirstUpdateThatFailAreReported() {
    applied(write(put("a", "text"), put("z", "text")));

    assertThat(failedCondition(absent("h"), absent("z"), absent("a"))).isEqualTo(1);
    assertRefused(of(write(add("z", 1), add("a", 1))), Reason.NOT_A_NUMBER, "mutations[0]");

    List<PartSpan> spans = List.of(span("h"), span("y"));
    List<CompletableFuture<CommandResult>> votes =
        IntStream.range(0, 2)
            .mapToObj(part -> prepare(new TransactionAttempt(1, 1, 1), spans, part))
            .toList();
    votes.forEach(this::await);
    assertThat(failedCondition(absent("y"), absent("a"))).as("behind a lock").isZero();
  }

  @Test
  void aRangeConditionFailsForANewerKeyInAnyOfItsShards() {
    for (String key : List.of("b", "h", "n", "u")) {
      assertThat(call(commit(write().addConditions(noneNewer("", "", 0)))).getWrite().getApplied())
          .isTrue();
      applied(write(put(key, "phantom")));

      assertThat(failedCondition(absent("a"), noneNewer("", "", 0))).isEqualTo(1);
      applied(
          write(delete(key))
              .addConditions(noneNewer("", key, 0))
              .addConditions(noneNewer(key + "0", "", 0)));
    }
    long version = applied(write(put("b", ""))).getVersion();
    applied(write(put("c", "")).addConditions(noneNewer("a", "g", version)));
    assertThat(failedCondition(noneNewer("a", "g", version))).isZero();
    assertRefused(
        of(write().addConditions(noneNewer("a", "b", -1))),
        Reason.INVALID_ARGUMENT,
        "conditions[0].none_newer.sequence");
  }

  @Test
  void ofRivalsThatEachFindARangeEmptyOnlyOneFillsIt() {
    List<CompletableFuture<StreamReply>> rivals =
        Stream.of("b", "c", "h", "i", "n", "o", "u", "v")
            .map(key -> send(of(write(put(key, "")).addConditions(noneNewer("a", "", 0)))))
            .toList();

    assertThat(rivals.stream().map(this::await))
        .allMatch(StreamReply::hasWrite)
        .filteredOn(reply -> reply.getWrite().getApplied())
        .hasSize(1);
  }

  @Test
  void aRetryGetsTheVersionsOfABatchWhoseCoordinatorDiedAfterTheVotes() {
    List<PartSpan> spans = List.of(span("a"), span("z"));
    TransactionAttempt attempt = new TransactionAttempt(1, 1, 1);
    var home =
        sendPart(
            vote(attempt, spans, 0).placed(List.of(0)),
            write(put("a", "1")).setSession(session(1)));
    var other = sendPart(vote(attempt, spans, 1).placed(List.of(1)), write(put("z", "1")));
    assertThat(List.of(await(home), await(other)))
        .allMatch(CommandResult.Prepared.class::isInstance);

    WriteResponse retry = applied(write(put("a", "1"), put("z", "1")).setSession(session(1)));

    assertThat(retry.getVersionsList()).doesNotContain(0L).isEqualTo(versions("a", "z"));
  }

  @Test
  void aCallerWhoseTimeEndsInTheSecondPhaseDoesNotHearThatNothingChanged() {
    cluster.nodes.forEach(node -> node.diskTakes(Duration.ZERO, Duration.ofMillis(30)));
    List<Applied> outcomes = new ArrayList<>();
    for (int millis = 20; millis < 400 && outcomes.size() < 3; millis += 3) {
      String value = "after " + millis;
      StreamReply reply =
          call(
              of(
                  write(put("a", value), put("z", value))
                      .setHeader(RequestHeader.newBuilder().setTimeoutMillis(millis))));
      world.run(Duration.ofSeconds(3));
      if (reply.hasError() && snapshot("z").contains(value)) {
        outcomes.add(reply.getError().getApplied());
      }
    }
    assertThat(outcomes).containsOnly(Applied.MAYBE);
  }

  @Test
  void aCallerWithoutAWishForVersionsIsAnsweredBeforeTheSecondPhase() {
    cluster.nodes.forEach(node -> node.diskTakes(Duration.ZERO, Duration.ofMillis(30)));
    WriteRequest.Builder batch = write(put("a", "1"), put("z", "1"));

    assertThat(applied(batch.setSkipVersions(true)).getVersionsList()).isEmpty();
    assertThat(lockedKeys()).isPositive();
  }

  private int failedCondition(Condition.Builder... conditions) {
    WriteRequest.Builder batch = write(put("e", "never"));
    Stream.of(conditions).forEach(batch::addConditions);
    StreamReply reply = call(of(batch));
    assertThat(reply.hasWrite() && !reply.getWrite().getApplied()).as("%s", reply).isTrue();
    return reply.getWrite().getFailedCondition();
  }

  private long shardOf(String key) {
    return cluster.map().find(bytes(key)).shardId();
  }

  private static StreamCall.Builder of(WriteRequest.Builder batch) {
    return StreamCall.newBuilder().setWrite(batch);
  }

  private static Mutation.Builder delete(String key) {
    return Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(bytes(key)));
  }

  private static Condition.Builder noneNewer(String start, String end, long sequence) {
    return Condition.newBuilder()
        .setKey(bytes(start))
        .setNoneNewer(Condition.NoneNewer.newBuilder().setEnd(bytes(end)).setSequence(sequence));
  }
}
