package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.status.ReplicaState;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the code above a Raft library relies on. It holds for Ratis and for the model. */
abstract class ConsensusContract {
  static final long GROUP = 2;
  static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
  static final RaftSettings SETTINGS = TestSettings.keepingNoLog();

  private static final List<String> FOUNDERS = NODES.subList(0, 3);

  private final Set<String> running = new TreeSet<>();
  private volatile boolean leases;

  /** Starts a node, and opens the group there with these members. */
  abstract void launch(String name, List<String> members, RaftSettings settings) throws IOException;

  abstract void kill(String name);

  abstract void stallDisk(String name, boolean stalled);

  abstract ReplicaServer server(String name);

  abstract List<PeerSpec> peers(List<String> names);

  /** Fails if that does not hold within a minute. */
  abstract void await(BooleanSupplier condition);

  @Test
  void oneLeaderCommitsAndAllApplyWhileTheOthersPointToIt() throws IOException {
    String leader = found();
    String follower = followers(leader).get(0);

    assertThat(end(put(leader, "a", 1))).isCompleted();
    assertThat(end(group(leader).readBarrier())).isCompleted();

    await(() -> running.stream().allMatch(name -> has(name, "a")));
    assertThat(refusal(put(follower, "b", 1)).reason()).isEqualTo(Reason.NOT_LEADER);
    assertThat(refusal(group(follower).readBarrier()).reason()).isEqualTo(Reason.NOT_LEADER);
    assertThat(group(follower).leaderPeerId()).isEqualTo(leader);
    assertThat(group(leader).successors()).containsExactlyInAnyOrderElementsOf(followers(leader));
    assertThat(group(leader).members()).isEqualTo(new GroupMembers(Set.copyOf(FOUNDERS), true));
  }

  @Test
  void aLeaderWithoutAMajorityStepsDownAndTheNextOneDropsItsEntry() throws IOException {
    leases = true;
    String old = found();
    long term = group(old).state().term();
    List<String> others = followers(old);
    others.forEach(this::stop);

    assertThat(refusal(put(old, "lost", 1)).reason()).isEqualTo(Reason.UNKNOWN_OUTCOME);
    assertThat(shard(old).holdsLease()).isFalse();
    stop(old);
    for (String name : others) {
      start(name, FOUNDERS);
    }
    String next = leader();
    assertThat(end(put(next, "kept", 1))).isCompleted();
    start(old, FOUNDERS);

    await(() -> has(old, "kept"));
    assertThat(has(old, "lost")).isFalse();
    assertThat(group(next).state().term()).isGreaterThan(term);
  }

  @Test
  void aTransferEndsTheLeaseFirstAndThenTheTerm() throws IOException {
    leases = true;
    String old = found();
    String next = followers(old).get(0);
    await(() -> shard(old).holdsLease());

    CompletableFuture<Void> transfer = group(old).transferLeadership(next);

    assertThat(end(transfer)).isCompleted();
    assertThat(shard(old).holdsLease()).isFalse();
    assertThat(leader()).isEqualTo(next);
  }

  @Test
  void afterATransferToADeadPeerTheLeaderServesAgain() throws IOException {
    String leader = found();
    String dead = followers(leader).get(0);
    stop(dead);

    assertThat(refusal(group(leader).transferLeadership(dead)).reason())
        .isEqualTo(Reason.NOT_READY);

    await(() -> !put(leader, "a", 1).isCompletedExceptionally() && has(leader, "a"));
    assertThat(end(group(leader).readBarrier())).isCompleted();
  }

  @Test
  void aHandOverGoesOnToTheNextCandidate() throws IOException {
    String old = found();
    start("n4", List.of());

    assertThat(end(group(old).handOver(List.of("n4", followers(old).get(1))))).isCompleted();

    assertThat(leader()).isEqualTo(followers(old).get(1));
  }

  @Test
  void writesGoOnWhileATransferWaitsForATargetThatIsBehind() throws IOException {
    String leader = found();
    String behind = followers(leader).get(0);
    stop(behind);
    assertThat(end(put(leader, "a", 1))).isCompleted();

    CompletableFuture<Void> transfer = group(leader).transferLeadership(behind);

    while (!transfer.isDone()) {
      assertThat(end(put(leader, "b", 1))).isCompleted();
    }
    assertThat(refusal(transfer).reason()).isEqualTo(Reason.NOT_READY);
  }

  @Test
  void aLeaderWhoseDiskStallsIsReplacedPointsToItsSuccessorAndLeadsAgainLater() throws IOException {
    leases = true;
    String old = found();
    long term = group(old).state().term();
    stallDisk(old, true);

    assertThat(refusal(put(old, "a", 1)).reason()).isEqualTo(Reason.UNKNOWN_OUTCOME);

    assertThat(shard(old).holdsLease()).isFalse();
    String next = leader();
    assertThat(group(next).state().term()).isEqualTo(term + 1);
    assertThat(end(put(next, "b", 1))).isCompleted();
    assertThat(has(next, "a")).isTrue();
    await(() -> next.equals(group(old).leaderPeerId()));

    stallDisk(old, false);
    await(() -> has(old, "b"));
    assertThat(end(group(next).transferLeadership(old))).isCompleted();
    await(() -> shard(old).holdsLease());
  }

  @Test
  void aTransferTakesOneElectionWithoutTheOldLeadersDisk() throws IOException {
    leases = true;
    String old = found();
    long term = group(old).state().term();
    String next = followers(old).get(0);
    stallDisk(old, true);

    var _ = group(old).transferLeadership(next);

    await(() -> group(next).state().ready());
    assertThat(shard(old).holdsLease()).isFalse();
    assertThat(group(next).state().term()).isEqualTo(term + 1);
    assertThat(end(put(next, "a", 1))).isCompleted();
  }

  /** A caller may ask for the next transfer in that answer, which needs the server's lock. */
  @Test
  void aTransferIsAnsweredUnderNoLock() throws IOException {
    String old = found();

    CompletableFuture<MonitorInfo[]> held =
        group(old).transferLeadership(followers(old).get(0)).thenApply(done -> heldMonitors());

    assertThat(end(held).join()).isEmpty();
  }

  private static MonitorInfo[] heldMonitors() {
    long[] thread = {Thread.currentThread().threadId()};
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(thread, true, false)[0]
        .getLockedMonitors();
  }

  @Test
  void aTransferAmongFourVotersTakesOneElection() throws IOException {
    leases = true;
    for (String name : NODES) {
      start(name, NODES);
    }
    String old = leader();
    await(() -> NODES.stream().allMatch(name -> group(name).state().appliedIndex() >= 0));
    long term = group(old).state().term();
    String next = followers(old).get(0);

    assertThat(end(group(old).transferLeadership(next))).isCompleted();

    assertThat(group(next).state().term()).isEqualTo(term + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followersOfALeaderThatHangsUpDoNotWaitForTheirTimers(boolean promised) throws IOException {
    leases = promised;
    RaftSettings patient =
        TestSettings.withElectionTimeouts(
            SETTINGS, SETTINGS.electionTimeoutMin(), Duration.ofDays(20));
    start("n1", FOUNDERS);
    start("n2", FOUNDERS, patient);
    start("n3", FOUNDERS, patient);
    assertThat(end(put(leader(), "a", 1))).isCompleted();
    await(() -> has("n2", "a") && has("n3", "a"));

    stop("n1");

    assertThat(end(put(leader(), "b", 1))).isCompleted();
  }

  @Test
  void aLeaderHearsHowFarItsFollowersHaveApplied() throws IOException {
    String leader = found();
    assertThat(end(put(leader, "a", 1))).isCompleted();
    long applied = group(leader).state().appliedIndex();

    for (String follower : followers(leader)) {
      await(() -> group(leader).hosted().lag().of(follower).appliedIndex() >= applied);
    }
  }

  @Test
  void aRestartAppliesWhatWasNotFlushedAgain() throws IOException {
    String leader = found();
    assertThat(end(put(leader, "a", 1))).isCompleted();
    FOUNDERS.forEach(this::stop);

    String next = found();

    assertThat(has(next, "a")).isTrue();
    assertThat(group(next).state().replayedEntries()).isPositive();
  }

  @Test
  void aFollowerBehindThePurgedLogGetsACheckpoint() throws IOException {
    String leader = found();
    String late = followers(leader).get(0);
    long reached = group(leader).state().committedIndex();
    stop(late);
    // More than a file of Ratis' log.
    for (int i = 0; i < 12; i++) {
      assertThat(end(put(leader, "large" + i, 1 << 20))).isCompleted();
    }
    assertThat(end(shard(leader).flush())).isCompleted();
    assertThat(end(put(leader, "last", 1))).isCompleted();
    await(() -> group(leader).state().logStartIndex() > reached + 2);

    start(late, FOUNDERS);

    await(() -> has(late, "last"));
    assertThat(has(late, "large0")).isTrue();
    assertThat(group(late).state().installedCheckpoints()).isEqualTo(1);
  }

  @Test
  void votersChangeByCompareAndSetAndOneThatWasRemovedClosesItself() throws IOException {
    String leader = found();
    assertThat(end(put(leader, "a", 1))).isCompleted();
    start("n4", List.of());
    assertThat(group("n4").members().voters()).isEmpty();

    assertThat(end(group(leader).changeMembers(Set.of(leader), peers(NODES))))
        .isCompletedExceptionally();
    assertThat(end(group(leader).changeMembers(Set.copyOf(FOUNDERS), peers(NODES)))).isCompleted();
    await(() -> has("n4", "a") && group(leader).members().settled());
    String leaving = followers(leader).get(0);
    List<String> rest = NODES.stream().filter(name -> !name.equals(leaving)).toList();
    assertThat(end(group(leader).changeMembers(Set.copyOf(NODES), peers(rest)))).isCompleted();

    await(() -> group(leaving).state().role() == ReplicaState.Role.STOPPED);
    assertThat(group(leader).members().voters()).containsExactlyInAnyOrderElementsOf(rest);

    // The node's periodic work asks for this until the replica is removed.
    GroupReplica closed = group(leaving);
    stop(leaving);
    assertThat(closed.lastLogIndex()).isPositive();
  }

  private String found() throws IOException {
    for (String name : FOUNDERS) {
      start(name, FOUNDERS);
    }
    String leader = leader();
    await(() -> running.stream().allMatch(name -> group(name).state().appliedIndex() >= 0));
    return leader;
  }

  private void start(String name, List<String> members) throws IOException {
    start(name, members, SETTINGS);
  }

  private void start(String name, List<String> members, RaftSettings settings) throws IOException {
    launch(name, members, settings);
    server(name).leaseWhile(() -> leases);
    running.add(name);
  }

  private void stop(String name) {
    running.remove(name);
    kill(name);
  }

  private String leader() {
    Predicate<String> leads = name -> group(name).state().ready();
    await(() -> running.stream().anyMatch(leads));
    return running.stream().filter(leads).findFirst().orElseThrow();
  }

  private List<String> followers(String leader) {
    return FOUNDERS.stream().filter(name -> !name.equals(leader)).toList();
  }

  private GroupReplica group(String name) {
    return server(name).group(GROUP);
  }

  private ShardReplica shard(String name) {
    return server(name).replica(GROUP);
  }

  private CompletableFuture<CommandResult> put(String name, String key, int bytes) {
    return shard(name)
        .propose(Command.of(new WriteBatch().put(Slice.utf8(key), Slice.wrap(new byte[bytes]))));
  }

  private boolean has(String name, String key) {
    try {
      return shard(name).engine().get(Slice.utf8(key)) != null;
    } catch (EngineClosedException beingReplaced) {
      return false;
    }
  }

  private <T> CompletableFuture<T> end(CompletableFuture<T> work) {
    await(work::isDone);
    return work;
  }

  private ProposalException refusal(CompletableFuture<?> work) {
    return (ProposalException)
        Throwables.getCausalChain(end(work).handle((done, failure) -> failure).join()).stream()
            .filter(ProposalException.class::isInstance)
            .findFirst()
            .orElseThrow();
  }
}
