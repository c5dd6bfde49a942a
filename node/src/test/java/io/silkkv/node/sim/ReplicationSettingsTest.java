package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.propose.LaneStatistics;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamRequest;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The effects of {@code raft.*}. */
class ReplicationSettingsTest extends SettingsFixture {
  private static final Duration SLOW_SYNC = Duration.ofMillis(100);

  @Test
  void followersWaitForTheElectionTimeout() {
    Duration shortest = Duration.ofSeconds(8);
    assertThat(timeUntilACandidate()).isLessThan(Duration.ofSeconds(3));
    // The timeout runs from the last heartbeat, and clocks drift.
    assertThat(
            timeUntilACandidate(
                "raft.election-timeout-min-millis=8s", "raft.election-timeout-max-millis=12s"))
        .isBetween(shortest.dividedBy(2), Duration.ofSeconds(14));
  }

  private Duration timeUntilACandidate(String... settings) {
    startThree(settings);
    succeed(putOf("key", "value"));
    long term = group().term();
    up().host().pause(Duration.ofHours(1));
    return timeUntil(
        () -> cluster.running().stream().anyMatch(up -> up.server().group(DATA).term() > term));
  }

  @Test
  void theUnflushedLogForcesAFlush() {
    assertThat(flushedOf32KiB()).isLessThan(1 << 10);
    assertThat(flushedOf32KiB("raft.unflushed-log-bytes=16KiB")).isGreaterThan(8 << 10);
  }

  private long flushedOf32KiB(String... settings) {
    startOne(settings);
    awaitTheFirstFlush();
    for (int i = 0; i < 32; i++) {
      succeed(putOf(key(i), noise(1 << 10)));
    }
    world.run(Duration.ofSeconds(3));
    return engine().stats().flushedBytes();
  }

  @Test
  void pipelineEntriesBoundTheEntriesInFlight() {
    assertThat(mostInFlight(WriteLanes::small, 60_000)).isEqualTo(4);
    assertThat(mostInFlight(WriteLanes::small, 60_000, "raft.pipeline-entries=2")).isEqualTo(2);
  }

  @Test
  void largeEntriesBoundTheLongWritesInFlight() {
    assertThat(mostInFlight(WriteLanes::large, 70_000)).isOne();
    assertThat(mostInFlight(WriteLanes::large, 70_000, "raft.large-entries=3")).isEqualTo(3);
  }

  private int mostInFlight(
      Function<WriteLanes, LaneStatistics> lane, int valueBytes, String... settings) {
    startOne(settings);
    leader.diskTakes(Duration.ZERO, SLOW_SYNC);
    String value = "v".repeat(valueBytes);
    var inFlight = new IntSummaryStatistics();
    world.every(
        () -> SLOW_SYNC.dividedBy(10),
        () -> inFlight.accept(lane.apply(group().lanes()).inFlight()));
    assertThat(failuresOf(30, i -> putOf(key(i), value))).isEmpty();
    return inFlight.getMax();
  }

  @Test
  void writesBeyondPendingBytesAreRefused() {
    assertThat(failuresOf6MiB()).isEmpty();
    assertThat(failuresOf6MiB("raft.pending-bytes=4MiB")).containsOnly(Reason.OVERLOADED);
  }

  private List<Reason> failuresOf6MiB(String... settings) {
    startOne(settings);
    leader.diskTakes(Duration.ZERO, SLOW_SYNC);
    String value = "v".repeat(48 << 10);
    return failuresOf(128, i -> putOf("key", value));
  }

  @Test
  void theReturnWaitGathersReturningClientsInOneEntry() {
    // Two clients send 32 writes each, in one entry or in two.
    assertThat(writesPerEntry()).isGreaterThan(36);
    assertThat(writesPerEntry("raft.return-wait-micros=1us")).isLessThan(36);
  }

  private double writesPerEntry(String... settings) {
    startOne(settings);
    leader.diskTakes(Duration.ZERO, SLOW_SYNC);
    for (int client = 0; client < 2; client++) {
      writeInRounds();
      world.run(SLOW_SYNC.dividedBy(2));
    }
    world.run(SLOW_SYNC.multipliedBy(150));
    ReplicaState state = group().state();
    return (double) state.proposedCommands() / state.proposedEntries();
  }

  /** Sends 32 writes in one message, and again whenever all are answered. */
  private void writeInRounds() {
    StreamRequest.Builder round = StreamRequest.newBuilder();
    for (int id = 1; id <= 32; id++) {
      round.addCalls(putOf("key", "value").setCallId(id));
    }
    AtomicInteger awaited = new AtomicInteger(round.getCallsCount());
    stream(
            KvGrpc.getStreamMethod(),
            round.build(),
            response -> {
              if (awaited.addAndGet(-response.getRepliesCount()) == 0) {
                writeInRounds();
              }
            })
        .halfClose();
  }

  @Test
  void newClientsAreRefusedWhenTheSessionBytesAreFull() {
    assertThat(failuresOfNewClients()).isEmpty();
    assertThat(failuresOfNewClients("raft.session-bytes=4KiB")).containsOnly(Reason.OVERLOADED);
  }

  private List<Reason> failuresOfNewClients(String... settings) {
    startOne(settings);
    return failuresOf(
        100,
        i ->
            StreamCall.newBuilder()
                .setWrite(
                    write(put("key", "value"))
                        .setSession(session(1).setClientId(cluster.newClientId()))));
  }

  @Test
  void aLaggingReplicaCopiesAtTheUrgentRate() {
    assertThat(timeToCatchUp("raft.transfer-rate=64KiB/s", "raft.keep-log-entries=1"))
        .isLessThan(Duration.ofSeconds(6));
    assertThat(
            timeToCatchUp(
                "raft.transfer-rate=64KiB/s",
                "raft.keep-log-entries=1",
                "raft.transfer-urgent-rate=64KiB/s"))
        .isGreaterThan(Duration.ofSeconds(8));
  }

  private Duration timeToCatchUp(String... settings) {
    startThree(settings);
    SimulatedNode follower = followers().get(0);
    follower.stop(false, Duration.ofHours(1));
    return timeToCopyTo(follower);
  }

  @Test
  void aFurtherReplicaCopiesAtTheTransferRate() {
    assertThat(timeToAddAReplica("cluster.replicas=4", "raft.keep-log-entries=1"))
        .isLessThan(Duration.ofSeconds(6));
    assertThat(
            timeToAddAReplica(
                "cluster.replicas=4", "raft.keep-log-entries=1", "raft.transfer-rate=64KiB/s"))
        .isGreaterThan(Duration.ofSeconds(8));
  }

  private Duration timeToAddAReplica(String... settings) {
    create(4, 3, settings);
    SimulatedNode fourth = cluster.node("n4");
    fourth.stop(false, Duration.ofHours(1));
    awaitService();
    return timeToCopyTo(fourth);
  }

  /** Starts a stopped node after 0.75 MiB have been written that no log holds any more. */
  private Duration timeToCopyTo(SimulatedNode node) {
    for (int i = 0; i < 4; i++) {
      succeed(putOf(key(i), noise(256 << 10)));
    }
    world.run(Duration.ofSeconds(2));
    cluster.running().forEach(up -> await(up.server().replica(DATA).flush()));
    long end = group().state().appliedIndex();
    // Peers keep their logs for a while if the node took a checkpoint just before it stopped.
    timeUntil(() ->
        cluster.running().stream()
            .allMatch(up -> up.server().group(DATA).state().logStartIndex() >= end));
    node.heal();
    timeUntil(() -> node.running().isPresent());
    ReplicaServer server = node.running().orElseThrow().server();
    // A new replica may make its copy before it opens the group.
    return timeUntil(() ->
        server.group(DATA) != null
            && server.group(DATA).intact()
            && server.group(DATA).state().appliedIndex() >= end);
  }
}
