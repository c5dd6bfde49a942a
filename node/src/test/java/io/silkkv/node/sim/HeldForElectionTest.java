package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Applied;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plain gRPC calls at a follower whose leader freezes. Their callers never retry. */
class HeldForElectionTest extends TransactionFixture {
  private static final Duration FREEZE = Duration.ofSeconds(4);

  /** A few messages, of which the simulation delays one in a hundred by up to 50 ms. */
  private static final Duration AT_ONCE = Duration.ofMillis(200);

  private SimulatedNode leader;

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @BeforeEach
  void callAFollower() {
    world.run(Duration.ofSeconds(30));
    leader = cluster.leaderOf(2).orElseThrow();
    contacts = List.of(world.any(others()));
    applied(write(put("a", "before")));
  }

  @AfterEach
  void thaw() {
    world.run(FREEZE);
  }

  private List<SimulatedNode> others() {
    return cluster.nodes.stream().filter(node -> !node.equals(leader)).toList();
  }

  private void freeze() {
    leader.running().orElseThrow().host().pause(FREEZE);
  }

  private void assertEndWithTheElection(CompletableFuture<?>... calls) {
    world.runUntil(() ->
        others().stream().anyMatch(node -> node.running().orElseThrow().server().group(2).leads()));
    world.run(AT_ONCE);
    assertThat(calls).allMatch(CompletableFuture::isDone);
  }

  @Test
  void whatWasForwardedEndsWithTheElection() {
    freeze();
    var read = send(get("a", ReadMode.READ_LEADER));
    var write = send(StreamCall.newBuilder().setWrite(write(put("b", "lost"))));
    var watch = new CompletableFuture<WatchUpdate>();
    stream(
        WatchGrpc.getStreamMethod(),
        WatchRequest.newBuilder().setOpen(WatchCursor.newBuilder().setKey(bytes("a"))).build(),
        response -> response.getUpdatesList().forEach(watch::complete));
    assertEndWithTheElection(read, write, watch);

    assertThat(read.join().getGet().getValue()).isEqualTo(bytes("before"));
    assertThat(watch.join().hasOpened()).isTrue();
    StreamReply ended = write.join();
    assertThat(ended.getLeaderNodeId()).isNotEqualTo(leader.name);
    // It is held instead if the pulse was late by then.
    assertThat(ended.hasWrite() || ended.getError().getApplied() == Applied.MAYBE).isTrue();
  }

  @Test
  void whatComesWhileThePulseIsLateIsServedByTheNextLeader() {
    freeze();
    world.run(Duration.ofMillis(150));
    var write = send(StreamCall.newBuilder().setWrite(write(put("b", "held"))));
    var commit = send(commit(write(put("c", "held"), put("h", "held"))));
    assertEndWithTheElection(write);

    assertThat(write.join().getWrite().getApplied()).isTrue();
    assertThat(await(commit).getWrite().getApplied()).isTrue();
  }
}
