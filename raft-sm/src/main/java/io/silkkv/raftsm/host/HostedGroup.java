package io.silkkv.raftsm.host;

import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.RepairStatus;
import io.silkkv.raftsm.ReplicaEvent;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Seat;
import io.silkkv.raftsm.repair.CheckpointDownload;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import io.silkkv.raftsm.repair.Newcomers;
import io.silkkv.raftsm.repair.WholePeers;
import io.silkkv.raftsm.transfer.Progress;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a group's replica that exist once Ratis has handed over the directory of its log.
 * Thread-safe.
 */
public final class HostedGroup {
  private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);
  private static final long INSTALL_LIMIT_SECONDS = 60;

  /** Flushed log that is kept at most for the receiver of a checkpoint. */
  private static final long HELD_LOG_BYTES = 1L << 30;

  private final long number;
  private final ReplicaFiles own;
  private final GroupMember member;
  private final GroupEnvironment environment;
  private final GroupState state;
  private final WholePeers peers;
  private final Newcomers newcomers;
  private final GroupRepair repair;
  private final CheckpointDownload download;

  HostedGroup(
      GroupState state, ReplicaFiles own, GroupMember member, GroupEnvironment environment) {
    this.number = state.roster().group();
    this.state = state;
    this.own = own;
    this.member = member;
    this.environment = environment;
    this.peers = new WholePeers(number, member, environment.copies());
    this.newcomers = new Newcomers(number, member, environment.copies());
    this.repair =
        new GroupRepair(
            state,
            member,
            environment.copies(),
            environment.listener(),
            () -> environment.logLimits().allowHolding(state),
            environment.threads().apply(ReplicaThreads.Work.REPAIR));
    this.download =
        new CheckpointDownload(
            number,
            new GroupFetch(state, environment.copies(), peers::allowFollowing),
            environment.listener(),
            member::votes,
            environment.threads().apply(ReplicaThreads.Work.CHECKPOINT_INSTALL),
            CompletableFuture.delayedExecutor(INSTALL_LIMIT_SECONDS, TimeUnit.SECONDS));
  }

  public GroupState state() {
    return state;
  }

  public GroupRepair repair() {
    return repair;
  }

  /** Never waits. */
  public Progress progress() {
    long index = state.roster().index();
    return new Progress(
        state.isWhole() ? index : -1,
        repair.status().phase() != RepairStatus.Phase.HEALTHY,
        state.roster().founded() && state.isCurrent() ? state.passed() : -1);
  }

  /** As {@link GroupMember#changeMembers}; new voters also need all shards. */
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return newcomers.change(expected, voters, state.roster().index());
  }

  /** As {@link GroupMember#transferLeadership}, unless the peer could not serve all shards. */
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return peers.handOver(peerId);
  }

  CheckpointDownload download() {
    return download;
  }

  /** This replica has applied all that a leader had committed after it started. */
  public void caughtUp() {
    try {
      if (own.ban().inForce()) {
        own.ban().lift();
        member.mayVote(true);
        String index = Long.toString(state.roster().index());
        environment
            .listener()
            .event(ReplicaEvent.of(ReplicaEvent.Kind.VOTES_AGAIN, number, "index", index));
      }
    } catch (IOException e) {
      LOG.error("group {}: still does not vote, its ban cannot be deleted", number, e);
    }
  }

  void tick() {
    state.tick(() -> !holdsLog() && own.members().durable());
    repair.tick();
    newcomers.tick();
  }

  /**
   * Whether a checkpoint travels to another node, or its receiver has not asked yet for what comes
   * after it: under load it would need the next checkpoint otherwise, and so on.
   */
  private boolean holdsLog() {
    LongPredicate served = environment.served();
    return state.snapshots().unflushedBytes() < HELD_LOG_BYTES
        && environment.logLimits().allowHolding(state)
        && (served.test(number)
            || state.roster().seats().stream().mapToLong(Seat::shardId).anyMatch(served));
  }

  /** What was flushed before a stop is not replayed after it. */
  void close() {
    download.close();
    if (!state.isClosed() && own.members().durable()) {
      state.snapshot();
    }
    state.close();
  }
}
