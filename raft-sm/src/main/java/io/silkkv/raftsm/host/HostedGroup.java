package io.silkkv.raftsm.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.LogTail;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.group.StartingShardSet;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.prepare.Preparations;
import io.silkkv.raftsm.repair.CheckpointDownload;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import io.silkkv.raftsm.repair.IntactPeers;
import io.silkkv.raftsm.repair.Learners;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's replica above its Raft library, which makes it and tells it what happens. Thread-safe;
 * entries are applied by one thread at a time. A failure to apply is reported as fatal.
 */
public final class HostedGroup {
  /** Flushed log that is kept at most for the receiver of a checkpoint. */
  private static final long HELD_LOG_BYTES = 1L << 30;

  private final long number;
  private final VotingRight voting;
  private final BooleanSupplier mayPurge;
  private final ReplicaNotifier notifier;
  private final ReplayedLog replayed;
  private final ApplyLag lag;
  private final GroupEnvironment environment;
  private final GroupState state;
  private final IntactPeers peers;
  private final Learners learners;
  private final GroupRepair repair;
  private final CheckpointDownload download;
  private final Preparations preparations;

  /**
   * @param passed the entry after which the log goes on
   * @param mayPurge whether the library can do without its log so far; may block
   */
  public HostedGroup(
      StartingShardSet start,
      long passed,
      LogTail log,
      GroupMember member,
      VoteBan ban,
      BooleanSupplier mayPurge,
      GroupEnvironment environment)
      throws IOException {
    this.number = start.shardSet().group();
    this.notifier =
        new ReplicaNotifier(number, environment.listener(), environment.shardSetsChanged());
    this.state = new GroupState(start, passed, log, notifier, environment.stateSetup());
    this.replayed = new ReplayedLog(environment.loggedBytes());
    this.lag = new ApplyLag(member);
    this.voting =
        new VotingRight(
            number,
            ban,
            member,
            environment.listener(),
            environment.threads().apply(ReplicaThreads.Work.LOG_RECLAIM));
    this.mayPurge = mayPurge;
    this.environment = environment;
    this.peers = new IntactPeers(number, member, environment.copies(), lag);
    this.learners = new Learners(number, member, environment.copies());
    this.repair =
        new GroupRepair(
            state,
            member,
            lag,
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
            environment.later());
    this.preparations =
        new Preparations(
            state,
            environment.stores(),
            member,
            environment.copies(),
            environment.threads().apply(ReplicaThreads.Work.PREPARE),
            environment.nanoTime());
  }

  public GroupState state() {
    return state;
  }

  public Preparations preparations() {
    return preparations;
  }

  public GroupRepair repair() {
    return repair;
  }

  /** Never waits. */
  public ReplicaProgress progress() {
    long index = state.shardSet().index();
    return new ReplicaProgress(
        state.isIntact() ? index : -1,
        repair.status().phase() != RepairStatus.Phase.HEALTHY,
        state.shardSet().founded() && state.isCurrent() ? state.passed() : -1,
        preparations.prepared());
  }

  /** As {@link GroupMember#changeMembers}; new voters also need all shards. */
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return learners.change(expected, voters, state.shardSet().index());
  }

  /** See {@link IntactPeers#handOver}. */
  public CompletableFuture<Void> handOver(List<String> peerIds) {
    return peers.handOver(peerIds);
  }

  public ApplyLag lag() {
    return lag;
  }

  public ReplayedLog replayed() {
    return replayed;
  }

  /**
   * Applies the next committed entry.
   *
   * @param entry decodes it, if need be
   * @param bytes its size
   * @param committed the index of the last committed entry
   * @return as {@link GroupState#apply}
   */
  @CanIgnoreReturnValue
  public List<@Nullable CommandResult> apply(
      Supplier<LogEntry> entry, Position at, int bytes, LongSupplier committed) {
    try {
      LogEntry content = entry.get();
      state.readAhead(content, at.index(), committed);
      List<@Nullable CommandResult> results =
          state.apply(content, at, bytes, replayed.isReplayed(at.index()));
      lag.applied(bytes);
      return results;
    } catch (IOException failure) {
      cannotApply(at, failure);
      throw new UncheckedIOException(failure);
    } catch (RuntimeException | Error failure) {
      cannotApply(at, failure);
      throw failure;
    }
  }

  private void cannotApply(Position at, Throwable failure) {
    String what = this + " cannot apply log entry " + at.index() + " of term " + at.term();
    environment.listener().fatal(what, failure);
  }

  /** Another replica leads than before, or this one. */
  public void ledBy(String peerId) {
    lag.leaderChanged();
    notifier.ledBy(peerId);
    download.leaderIs(peerId);
  }

  /** This replica leads, and has applied the first entry of its term. */
  public void leaderReady() {
    environment.listener().serves();
  }

  /** A configuration is applied. */
  public void votersAre(long index, Stream<String> peerIds) {
    notifier.votersAre(index, peerIds);
  }

  /** For a replica that its leader cannot serve from the log. */
  public CheckpointDownload download() {
    return download;
  }

  /** The library goes on behind a received checkpoint. */
  public void installed(long index) {
    notifier.installed(index);
  }

  public VotingRight voting() {
    return voting;
  }

  /** Begins the background work that is due. Call it every 100 ms; never waits. */
  public void tick(long committedIndex, long appliedIndex) {
    lag.tick(committedIndex, appliedIndex, writeRates());
    state.tick(() -> !holdsLog() && mayPurge.getAsBoolean());
    voting.tick();
    repair.tick();
    learners.tick();
    preparations.tick();
  }

  /** By shard, those that are limited. */
  private Map<Long, Long> writeRates() {
    Map<Long, Long> limited = new TreeMap<>();
    for (ShardSetEntry listed : state.shardSet().entries()) {
      ReplicaStore store = state.stores().find(listed.shardId());
      long rate = store == null ? ApplyLag.UNLIMITED : store.engine().writeRate();
      if (rate != ApplyLag.UNLIMITED) {
        limited.put(listed.shardId(), rate);
      }
    }
    return limited;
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
            || state.shardSet().entries().stream()
                .mapToLong(ShardSetEntry::shardId)
                .anyMatch(served));
  }

  /** What was flushed before a stop is not replayed after it. */
  public void close() {
    download.close();
    preparations.close();
    if (!state.isClosed() && mayPurge.getAsBoolean()) {
      state.snapshot();
    }
    state.close();
  }

  @Override
  public String toString() {
    return "group " + number;
  }
}
