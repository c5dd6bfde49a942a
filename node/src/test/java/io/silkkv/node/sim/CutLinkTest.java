package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Only the link between two of three nodes is cut. Keys from m on are in a second group. */
class CutLinkTest extends TransactionFixture {
  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @AfterEach
  void mend() {
    world.mendLinks();
    world.run(Duration.ofSeconds(10));
  }

  private SimulatedNode leaderOf(String key) {
    return cluster.leaderOf(cluster.map().find(bytes(key)).groupNumber()).orElseThrow();
  }

  /** The calls go to the leader of the first group, which cannot reach that of the second. */
  private void cutBetweenTheLeaders(BiConsumer<String, String> cut) {
    assertThat(
            world.runUntil(
                () ->
                    cluster.leaderOf(2).isPresent()
                        && cluster
                            .leaderOf(cluster.map().find(bytes("z")).groupNumber())
                            .filter(node -> !node.equals(leaderOf("a")))
                            .isPresent(),
                Duration.ofMinutes(2)))
        .isTrue();
    world.run(Duration.ofSeconds(1));
    contacts = List.of(leaderOf("a"));
    assertServed(get("z", ReadMode.READ_LEADER));
    cut.accept(leaderOf("a").name, leaderOf("z").name);
    cut.accept(leaderOf("z").name, leaderOf("a").name);
  }

  /** The cut moves a leader. A call that chases it is sent back, and retried as by a client. */
  @CanIgnoreReturnValue
  private StreamReply assertServed(StreamCall.Builder request) {
    long began = world.now();
    StreamReply reply = call(request);
    Reason reason = reply.getError().getReason();
    if (reason == Reason.TOO_MANY_HOPS || reason == Reason.NO_LEADER) {
      world.run(Duration.ofMillis(reply.getError().getRetryAfterMillis()));
      reply = call(request);
    }
    assertThat(reply.hasError()).as("%s", reply).isFalse();
    assertThat(world.since(began)).isLessThan(Duration.ofSeconds(1));
    return reply;
  }

  @Test
  void callsAndTransactionsGoThroughTheThirdNode() {
    cutBetweenTheLeaders(world::cut);
    long cut = world.now();
    call(get("z", ReadMode.READ_LEADER));
    assertThat(world.since(cut)).as("the call in flight").isLessThan(Duration.ofSeconds(2));
    assertAllAreServed();
  }

  @Test
  void aCutOfTheRaftPortAloneHoldsUpNoCall() {
    cutBetweenTheLeaders(world::cutRaft);
    assertAllAreServed();

    world.run(Duration.ofSeconds(5));
    long began = world.now();
    assertThat(call(get("z", ReadMode.READ_ANY_REPLICA)).getError().getReason())
        .as("sends the client to another replica")
        .isEqualTo(Reason.TOO_STALE);
    assertThat(world.since(began)).isLessThan(Duration.ofMillis(250));
  }

  @Test
  void aViewDoesNotWaitForALeaderThatHasFallenSilent() {
    cutBetweenTheLeaders((from, to) -> {});
    applied(write(put("y", "1"), put("z", "2")));
    var opening = keys("a", "y").setOpenView(true).build();
    CompletableFuture<BatchGetResponse> first = new CompletableFuture<>();
    stream(KvGrpc.getBatchGetMethod(), opening, first::complete).halfClose();
    var next = StreamCall.newBuilder().setBatchGet(keys("z").setView(await(first).getView()));

    String lost = leaderOf("z").name;
    for (SimulatedNode node : cluster.nodes) {
      world.cut(lost, node.name);
      world.cut(node.name, lost);
    }
    long began = world.now();
    StreamReply reply = call(next);

    assertThat(world.since(began)).as("%s", reply).isLessThan(Duration.ofMillis(1_500));
    assertThat(reply.getError().getReason()).isIn(Reason.VIEW_EXPIRED, Reason.NO_LEADER);
  }

  private void assertAllAreServed() {
    for (int i = 0; i < 10; i++) {
      assertServed(StreamCall.newBuilder().setWrite(write(put("y", "v"))));
      assertServed(commit(write(put("a", "v" + i), put("z", "v" + i))));
      assertThat(values(assertServed(StreamCall.newBuilder().setSnapshotGet(keys("a", "z")))))
          .containsExactly("v" + i, "v" + i);
      world.run(world.between(0, 4000));
    }
  }
}
