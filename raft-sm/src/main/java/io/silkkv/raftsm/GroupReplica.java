package io.silkkv.raftsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ApplyWatchdog;
import io.silkkv.raftsm.propose.HoldingSink;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.propose.ProposalBatcher;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.propose.ProposalSink;
import io.silkkv.raftsm.propose.ProposalThreads;
import io.silkkv.raftsm.propose.TermClock;
import io.silkkv.raftsm.propose.TimedOutcome;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.propose.WriteRate;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.WaitMeter;
import io.silkkv.raftsm.queue.Waits;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.ReplicaState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of a Raft group: one log, one lease and two proposal lanes for all the shards
 * that it carries. Thread-safe; nothing here blocks.
 */
public final class GroupReplica implements LocalGroup {

  private final RaftGroup raft;
  private final GroupState state;

  private final ReadGate gate;
  private final GroupRefusals refusals;
  private final ProposalThreads threads;
  private final InstantSource clock;
  private final HoldingSink holds;
  private final ProposalBatcher batcher;

  /**
   * Shards of which keys were proposed to go to another group, and how often. That group may serve
   * them before this leader has applied the entry. If the proposal fails, the entry never reached
   * the log or this replica's term as leader is over.
   */
  private final ConcurrentMap<Long, Integer> leaving = new ConcurrentHashMap<>();

  /** Waits of {@link #readBarrier}, however they ended; its monitor is a leaf. */
  @GuardedBy("barriers")
  private final WaitMeter barriers;

  GroupReplica(
      RaftGroup raft, ProposalOptions options, InstantSource wall, ProposalThreads threads) {
    this.raft = raft;
    this.state = raft.hosted().state();
    this.gate = raft.gate();
    this.refusals = new GroupRefusals(raft, state, options, wall);
    this.threads = threads;
    this.clock = new TermClock(raft::term, wall, threads::now);
    this.barriers = new WaitMeter(threads.now());
    gate.watchedWhile(state.stores()::anyWatched);
    ProposalSink watched =
        new ApplyWatchdog(raft, raft::committedIndex, state::passed, clock, threads);

    this.holds = new HoldingSink(watched, threads);
    this.batcher = new ProposalBatcher(number(), options, refusals, holds, clock, threads);
  }

  @Override
  public long number() {
    return state.shardSet().group();
  }

  /** Whether it is past {@link ShardSetChange.Found}, and so may carry any shards. */
  @Override
  public boolean founded() {
    return state.shardSet().founded();
  }

  /** The shards that it carries and has not released, by id. */
  @Override
  public List<Long> shards() {
    return served().map(ShardSetEntry::shardId).sorted().toList();
  }

  /** Of those, the ones that are up to date here and need no log but this group's. */
  @Override
  public List<Long> held() {
    return served().filter(this::isHeld).map(ShardSetEntry::shardId).sorted().toList();
  }

  private Stream<ShardSetEntry> served() {
    return state.shardSet().entries().stream().filter(listed -> !listed.released());
  }

  private boolean isHeld(ShardSetEntry listed) {
    ReplicaStore store = state.stores().find(listed.shardId());
    return store != null && state.serves(listed.shardId()) && store.hasFlushed(listed.since());
  }

  /** Whether this replica has all data up to its applied index, and knows of no damage. */
  @Override
  public boolean intact() {
    return state.isIntact();
  }

  /** The shards that it has released and not dropped. */
  @Override
  public List<ReleasedShard> released() {
    return state.shardSet().entries().stream()
        .filter(ShardSetEntry::released)
        .map(GroupReplica::released)
        .toList();
  }

  private static ReleasedShard released(ShardSetEntry listed) {
    return new ReleasedShard(
        listed.shardId(),
        listed.handoverId(),
        new ShardSetChange.Adopt(listed.shardId(), listed.last().term(), listed.last().index()));
  }

  @Override
  public boolean prepare(ShardSetChange change, Runnable askAgain) {
    return hosted().preparations().prepare(change, askAgain);
  }

  /**
   * Changes the shards that the group carries, at its leader. {@link #prepare} a split or merge
   * first, or calls wait for that work too. May be repeated.
   *
   * @param mapVersion of the shard map that asks for it
   * @return false for a repeat, and when the group has made a change of a newer map. Fails with a
   *     {@link ProposalException}
   */
  @Override
  public CompletableFuture<Boolean> change(long mapVersion, ShardSetChange change) {
    String harm = refusals.harm(change);
    if (harm != null) {
      return CompletableFuture.failedFuture(
          ProposalException.of(Reason.NOT_READY, name() + ": " + harm));
    }
    var entry = new LogEntry.Change(now(), sessionBytes(), mapVersion, change);
    byte[] bytes = EntryCodec.entry(entry);
    CompletableFuture<CommandResult> result =
        change instanceof ShardSetChange.Release release
            ? giveAway(release.shardId(), entry, bytes)
            : append(entry, bytes);
    return result.thenApply(outcome -> {
      tellCommitted();
      return outcome instanceof CommandResult.Applied;
    });
  }

  long sessionBytes() {
    return threads.sessionBytes().getAsLong();
  }

  /** The last entry in this replica's log, committed or not. */
  long lastLogIndex() {
    return raft.lastIndex();
  }

  long now() {
    return Math.max(0, clock.millis());
  }

  private CompletableFuture<CommandResult> giveAway(long shardId, LogEntry entry, byte[] bytes) {
    leaving.merge(shardId, 1, Integer::sum);
    CompletableFuture<CommandResult> result =
        append(entry, bytes)
            .whenComplete((done, failure) ->
                leaving.computeIfPresent(shardId, (id, count) -> count == 1 ? null : count - 1));
    // A caller's timeout must not keep that from running.
    return result.copy();
  }

  CompletableFuture<CommandResult> append(LogEntry entry, byte[] bytes) {
    ProposalException refusal = refusals.notLeading(name());
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    TimedOutcome result = new TimedOutcome();
    holds.append(new Proposal(bytes, entry, List.of(result), () -> {}));
    return result;
  }

  CompletableFuture<CommandResult> propose(
      long shardId, Command command, @Nullable Object sender, @Nullable Caller caller) {
    return batcher.propose(shardId, command, sender, caller);
  }

  /**
   * Makes new writes and shard set changes wait, at the leader. Entries in flight and reads go on.
   *
   * @param limit after which the hold ends by itself
   * @throws ProposalException unless this replica leads and has applied all earlier terms
   */
  public Hold hold(Duration limit) {
    // The term first: of a later one nobody has said that it is ready.
    long term = raft.term();
    if (!raft.leaderReady()) {
      throw refusals.notLeader(name());
    }
    return new Hold(term, holds.hold(limit));
  }

  /** See {@link #hold}. What it says counts only once {@link #release} has confirmed it. */
  public final class Hold implements AutoCloseable {
    private final long term;
    private final HoldingSink.Lease lease;

    private Hold(long term, HoldingSink.Lease lease) {
      this.term = term;
      this.lease = lease;
    }

    /**
     * A shard position that covers all its acknowledged writes. No other group takes writes to the
     * shard before the hold ends.
     *
     * @throws ProposalException when the group does not serve the shard, is giving it away, or has
     *     yet to count its downtime
     */
    public long mark(long shardId) {
      ReplicaStore store = state.stores().find(shardId);
      if (store == null || !serves(shardId) || refusals.doubtsClock(store)) {
        throw GroupRefusals.notServed(shardId);
      }
      return store.applied().index();
    }

    /**
     * Lets writes go on at once.
     *
     * @return false when the limit had ended the hold. Fails with a {@link ProposalException} when
     *     another replica may have led meanwhile
     */
    public CompletableFuture<Boolean> release() {
      boolean inForce = lease.end();
      return readBarrier()
          .thenApply(confirmed -> {
            if (raft.term() != term) {
              throw ProposalException.of(Reason.NOT_READY, name() + " has held an election");
            }
            return inForce;
          });
    }

    /** Lets writes go on, and confirms nothing. */
    @Override
    public void close() {
      lease.end();
    }
  }

  /** Whether a leader's proof holds for a shard's store; to be asked after the proof. */
  boolean serves(long shardId) {
    return !leaving.containsKey(shardId) && state.serves(shardId);
  }

  boolean leaderReady() {
    return raft.leaderReady();
  }

  /** Whether this replica believes to lead; cheap, and only a hint: propose and read decide. */
  @Override
  public boolean leads() {
    return raft.role() == ReplicaState.Role.LEADER;
  }

  /** Who leads, as far as this replica knows; null when it knows nobody. Cheap. */
  @Override
  public @Nullable String leaderPeerId() {
    return raft.leaderPeerId();
  }

  /** The Raft term that this replica is in. Takes no lock. */
  @Override
  public long term() {
    return raft.term();
  }

  /**
   * Completes when a majority has confirmed, after this call, that this replica leads. Fails with a
   * {@link ProposalException}. Concurrent callers share a round. May complete on a network thread.
   */
  @Override
  public CompletableFuture<Void> readBarrier() {
    return readBarrier(name(), Runnable::run);
  }

  CompletableFuture<Void> readBarrier(String name, Executor thread) {
    long start = threads.now();
    return gate.confirm(thread)
        .thenCompose(outcome -> {
          long now = threads.now();
          synchronized (barriers) {
            barriers.add(now - start, now);
          }
          ProposalException refusal = refusals.ofRead(name, outcome);
          return refusal == null
              ? CompletableFuture.completedFuture(null)
              : CompletableFuture.failedFuture(refusal);
        });
  }

  /** At the leader: lets the others know how far the log is committed, if they do not. */
  public void tellCommitted() {
    gate.tellCommitted();
  }

  /** How commands wait for the log here. */
  @Override
  public WriteLanes lanes() {
    return batcher.lanes();
  }

  @Override
  public WriteRate writeRate(long shardId) {
    return batcher.rateInForce(shardId);
  }

  @Override
  public Duration applyLag() {
    return Duration.ofMillis(hosted().lag().own().lagMillis());
  }

  @Override
  public Duration stalled() {
    return raft.stalled();
  }

  @Override
  public boolean hasJustFailedToReplicate() {
    return raft.hasJustFailedToReplicate();
  }

  /** What the replica knows of itself. Sequence and sessions belong to shards, and are 0. */
  @Override
  public ReplicaState state() {
    return state(
        state.shardSet().index(),
        state.snapshots().durable().index(),
        0,
        0,
        batcher.counts().commands(),
        raft.hosted().repair().status());
  }

  ReplicaState state(
      long applied, long flushed, long sequence, int sessions, long commands, RepairStatus repair) {

    Waits barrierWaits;
    long now = threads.now();
    synchronized (barriers) {
      barrierWaits = barriers.statistics(now);
    }
    return new ReplicaState(
        raft.role(),
        leads() && raft.leaderReady(),
        raft.term(),
        leaderPeerId(),
        raft.committedIndex(),
        applied,
        flushed,
        raft.firstIndex(),
        state.snapshots().unflushedBytes(),
        sequence,
        sessions,
        hosted().replayed().replayedEntries(),
        state.installs(),
        commands,
        batcher.counts().entries(),
        barrierWaits,
        repair);
  }

  /**
   * Asks another replica to lead. New commands are refused meanwhile. Fails with a {@link
   * ProposalException} when it is fetching shards, is far behind, or did not take over in some
   * seconds; this replica then still leads, or somebody else does.
   */
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return handOver(List.of(peerId));
  }

  @Override
  public CompletableFuture<Void> handOver(List<String> peerIds) {
    return hosted().handOver(peerIds);
  }

  /**
   * Peers that can take over the leadership now, the best first; empty at a replica that follows.
   */
  @Override
  public List<String> successors() {
    return raft.member().successors();
  }

  /** Who votes, as far as this replica knows. */
  @Override
  public GroupMembers members() {
    return raft.member().members();
  }

  /**
   * Makes the group consist of other voters; at the leader. See {@link
   * io.silkkv.raftsm.group.GroupMember#changeMembers}.
   */
  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return hosted().changeMembers(expected, voters);
  }

  @Override
  public void caughtUp() {
    hosted().voting().caughtUp(hosted().state().shardSet().index());
  }

  @Override
  public @Nullable String voteBan() {
    return hosted().voting().ban();
  }

  HostedGroup hosted() {
    return raft.hosted();
  }

  GroupRefusals refusals() {
    return refusals;
  }

  ReadGate gate() {
    return gate;
  }

  boolean missesVoters() {
    return raft.member().missesVoters();
  }

  /** Refuses new commands and those that have not left; the Raft server ends the rest. */
  void close() {
    batcher.close();
    holds.close();
  }

  private String name() {
    return hosted().toString();
  }
}
