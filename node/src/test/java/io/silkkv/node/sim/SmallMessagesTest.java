package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only small messages pass between some nodes, as with a wrong MTU. */
class SmallMessagesTest extends TransactionFixture {
  private static final long GROUP = 2;
  private static final String LARGE = "v".repeat(4_000);

  private SimulatedNode old;
  private long term;

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @BeforeEach
  void findTheLeader() {
    world.run(Duration.ofMinutes(1));
    old = leader();
    term = status().getTerm();
  }

  @AfterEach
  void mend() {
    world.mendLinks();
    world.run(Duration.ofSeconds(10));
  }

  private SimulatedNode leader() {
    assertThat(world.runUntil(() -> cluster.leaderOf(GROUP).isPresent(), Duration.ofSeconds(20)))
        .isTrue();
    return cluster.leaderOf(GROUP).orElseThrow();
  }

  private GroupStatus status() {
    CompletableFuture<Optional<NodeStatus>> answer = new CompletableFuture<>();
    var request = GetNodeStatusRequest.getDefaultInstance();
    cluster.call(leader(), AdminGrpc.getGetNodeStatusMethod(), request, answer::complete);
    return await(answer).orElseThrow().getGroupsList().stream()
        .filter(group -> group.getNumber() == GROUP)
        .findFirst()
        .orElseThrow();
  }

  private void loseLargeMessagesOf(SimulatedNode from) {
    cluster.nodes.stream()
        .filter(to -> !to.equals(from))
        .forEach(to -> world.passOnly(1_400, from.name, to.name));
  }

  /** Tries at whoever leads, as a client does; returns how long that took. */
  private Duration putLarge() {
    long began = world.now();
    do {
      world.run(Duration.ofMillis(50));
      assertThat(world.since(began)).isLessThan(Duration.ofSeconds(20));
      contacts = List.of(leader());
    } while (!commitsUnderThatLeader());
    return world.since(began);
  }

  private boolean commitsUnderThatLeader() {
    var reply = send(StreamCall.newBuilder().setWrite(write(put("a", LARGE))));
    Optional<SimulatedNode> asked = Optional.of(contacts.get(0));
    var _ =
        world.runUntil(
            () -> reply.isDone() || !cluster.leaderOf(GROUP).equals(asked), Duration.ofSeconds(5));
    return reply.isDone() && !reply.join().hasError();
  }

  @Test
  void writesResumeWithinThreeSecondsAndTheLeadershipStaysAway() {
    loseLargeMessagesOf(old);

    assertThat(putLarge()).isLessThan(Duration.ofSeconds(3));

    assertThat(leader()).isNotEqualTo(old);
    assertThat(status().getTerm()).isEqualTo(term + 1);
    for (int second = 0; second < 25; second++) {
      world.run(Duration.ofSeconds(1));
      assertThat(leader()).isNotEqualTo(old);
      assertThat(putLarge()).isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void theOldLeaderSendsCallsBackThatItCouldNotForward() {
    loseLargeMessagesOf(old);
    var _ = putLarge();
    contacts = List.of(old);

    var reply = call(StreamCall.newBuilder().setCallId(1).setWrite(write(put("a", LARGE))));

    assertThat(reply.getError().getReason()).isEqualTo(Reason.NOT_LEADER);
    assertThat(reply.getLeaderNodeId()).isEqualTo(leader().name);
  }

  @Test
  void aLeadershipThatIsGivenBackLeavesAgain() {
    loseLargeMessagesOf(old);
    var _ = putLarge();
    world.run(Duration.ofSeconds(1));
    var next = leader().running().orElseThrow();
    String peer = cluster.map().node(old.name).peerId();
    next.host().run(() -> next.server().group(GROUP).transferLeadership(peer).isDone());
    assertThat(
            world.runUntil(
                () -> cluster.leaderOf(GROUP).equals(Optional.of(old)), Duration.ofSeconds(5)))
        .isTrue();

    assertThat(putLarge()).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void equallyBadLinksMoveNoLeaderAndItsStatusShowsTheStall() {
    cluster.nodes.forEach(this::loseLargeMessagesOf);
    contacts = List.of(old);
    var _ = send(StreamCall.newBuilder().setWrite(write(put("a", LARGE))));

    world.run(Duration.ofMinutes(1));

    assertThat(status().getTerm()).isEqualTo(term);
    assertThat(status().getStalledMillis()).isBetween(50_000L, 70_000L);
    world.mendLinks();
    assertThat(putLarge()).isLessThan(Duration.ofSeconds(3));
    world.run(Duration.ofSeconds(1));
    assertThat(status().getStalledMillis()).isZero();
  }
}
