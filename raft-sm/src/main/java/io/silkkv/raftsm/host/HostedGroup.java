package io.silkkv.raftsm.host;

import io.silkkv.raftsm.ReplicaEvent;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Seat;
import io.silkkv.raftsm.repair.CheckpointDownload;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import java.io.IOException;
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
  private final GroupRepair repair;
  private final CheckpointDownload download;

  HostedGroup(
      GroupState state, ReplicaFiles own, GroupMember member, GroupEnvironment environment) {
    this.number = state.roster().group();
    this.state = state;
    this.own = own;
    this.member = member;
    this.environment = environment;
    this.repair =
        new GroupRepair(
            state,
            member,
            environment.copies(),
            environment.listener(),
            environment.threads().apply(ReplicaThreads.Work.REPAIR));
    this.download =
        new CheckpointDownload(
            number,
            new GroupFetch(state, environment.copies()),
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
  }

  /**
   * Whether a checkpoint travels to another node, or its receiver has not asked yet for what comes
   * after it: under load it would need the next checkpoint otherwise, and so on.
   */
  private boolean holdsLog() {
    LongPredicate served = environment.served();
    return state.snapshots().unflushedBytes() < HELD_LOG_BYTES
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
