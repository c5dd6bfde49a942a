package io.silkkv.raftsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.ProposalException.Reason;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.read.FollowerReads;
import io.silkkv.raftsm.transport.ReadGate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one shard: what the rest of the node uses. Thread-safe; nothing here
 * blocks except {@link #flush}, which waits for the entry that is being applied.
 */
public final class ShardReplica implements AutoCloseable {
  private static final long RETRY_MILLIS = 10;

  /** A replica that is further behind than this does not answer in the leader's place. */
  private static final Duration READ_WAIT = Duration.ofMillis(500);

  private final long shardId;
  private final KvStateMachine machine;
  private final RaftServer.Division division;
  private final ReadGate gate;
  private final FollowerReads reads;
  private final ProposalOptions options;
  private final ProposalBatcher batcher;
  private final GroupMember member;
  private final LongSupplier nanoTime;
  private final ProposalSink log;
  private final InstantSource clock;
  private final LongSupplier sessionBytes;

  /**
   * First key that was proposed to be given away here, until the outcome is known. Others may have
   * applied the split and serve its keys while this leader has not.
   */
  private volatile @Nullable Slice leaving;

  /** Waits of {@link #readBarrier}, however they ended; its monitor is a leaf. */
  @GuardedBy("barriers")
  private final WaitMeter barriers;

  ShardReplica(
      long shardId,
      KvStateMachine machine,
      RaftServer.Division division,
      ReadGate gate,
      ProposalOptions options,
      InstantSource clock,
      ProposalThreads threads) {
    this.shardId = shardId;
    this.machine = machine;
    this.member = machine.member();
    this.division = division;
    this.gate = gate;
    this.nanoTime = threads.nanoTime();
    this.barriers = new WaitMeter(threads.now());
    this.reads = new FollowerReads(this::appliedIndex, READ_WAIT, threads.nanoTime());
    machine.tellApplied(reads::applied);
    this.options = options;
    this.clock = clock;
    this.sessionBytes = threads.sessionBytes();
    this.log =
        new ApplyWatchdog(
            new RaftLogSink(name(), division),
            () -> division.getRaftLog().getLastCommittedIndex(),
            this::appliedIndex,
            clock,
            threads);
    this.batcher = new ProposalBatcher(name(), options, this::overloaded, log, clock, threads);
  }

  public long shardId() {
    return shardId;
  }

  /**
   * Puts a command into the shard's log.
   *
   * @return completes when the command is applied here, on the thread that applies: continue
   *     elsewhere with anything that takes long or blocks. Fails with a {@link ProposalException}
   */
  public CompletableFuture<CommandResult> propose(Command command) {
    ProposalException refusal = notServing();
    if (refusal == null && command.comparesVersions() && !engine().keepsVersions()) {
      refusal =
          ProposalException.of(
              ProposalException.Reason.NO_VERSIONS,
              name() + " keeps no versions of keys; compare values instead");
    }
    return refusal == null ? batcher.propose(command) : CompletableFuture.failedFuture(refusal);
  }

  /**
   * Gives keys to a new shard: from the entry on that says so, this shard refuses them, and every
   * replica has made that of the new shard beside its own ({@link ReplicaListener#event}). Reads
   * here wait until it is applied. Flush before, or writes wait for it too. Completes and fails
   * like {@link #propose}; may be repeated.
   */
  public CompletableFuture<CommandResult> split(Split split) {
    ProposalException refusal = notServing();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    leaving = split.at();
    long now = Math.max(0, clock.millis());
    long bytes = sessionBytes.getAsLong();
    byte[] encoded = EntryCodec.split(now, bytes, split);
    Proposal.Waiting caller =
        new Proposal.Waiting(Command.of(new WriteBatch()), encoded, nanoTime.getAsLong());
    log.append(new Proposal(encoded, new LogEntry(now, bytes, split), List.of(caller), () -> {}));
    return caller
        .future()
        .whenComplete(
            (done, failure) -> {
              if (failure instanceof ProposalException refused && !refused.maybeApplied()) {
                leaving = null;
              }
            });
  }

  /** Whether a split was proposed here that may be in force elsewhere and is not yet here. */
  private boolean isSplitting() {
    Slice first = leaving;
    Slice end = end();
    return first != null && (end == null || end.compareTo(first) > 0);
  }

  /**
   * The first key that this shard has given to another one; null when it never did. To be asked
   * after a read: what was found from here on counts for nothing.
   */
  public @Nullable Slice end() {
    return machine.store().end();
  }

  /** Whether this replica believes to lead; cheap, and only a hint: propose and read decide. */
  public boolean leads() {
    DivisionInfo info = division.getInfo();
    return info.isAlive() && info.isLeader();
  }

  /** Who leads, as far as this replica knows; null when it knows nobody. Cheap. */
  public @Nullable String leaderPeerId() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null ? null : leader.toString();
  }

  /**
   * Whether a read of {@link #engine()} that starts now is linearizable. True only at a leader
   * whose lease is held; when false, {@link #readBarrier} may still succeed.
   */
  public boolean canReadNow() {
    return gate.leaseHeld() && !isSplitting();
  }

  /**
   * Completes when a read of {@link #engine()} is linearizable: a majority has confirmed, after
   * this call, that this replica leads. Fails with a {@link ProposalException}, also at a replica
   * that does not lead. Concurrent callers share a round. May complete on a network thread.
   */
  public CompletableFuture<Void> readBarrier() {
    if (isSplitting()) {
      return CompletableFuture.failedFuture(
          ProposalException.retryAfter(Reason.NOT_READY, RETRY_MILLIS, name() + " is being split"));
    }
    long start = nanoTime.getAsLong();
    return gate.confirm()
        .thenCompose(
            outcome -> {
              barrierEnded(start);
              return answer(outcome);
            });
  }

  private void barrierEnded(long start) {
    long now = nanoTime.getAsLong();
    synchronized (barriers) {
      barriers.add(now - start, now);
    }
  }

  private Waits barrierWaits() {
    long now = nanoTime.getAsLong();
    synchronized (barriers) {
      return barriers.figures(now);
    }
  }

  /** How far readers of {@link #engine()} see the log. */
  public long appliedIndex() {
    return machine.store().applied().index();
  }

  /** Bytes of entries that were written to the log here since the start, and applied. */
  public long loggedBytes() {
    return machine.replayed().loggedBytes();
  }

  /** At the leader: lets the others know how far the log is committed, if they do not. */
  public void tellCommitted() {
    gate.tellCommitted();
  }

  /** For reads here that the leader does not answer itself. */
  public FollowerReads reads() {
    return reads;
  }

  /**
   * Whether the engine shows now all that was acknowledged anywhere before {@code maxAge} ago.
   * Knows it from the lease or the last round of the leader, or from what the leader told.
   */
  public boolean fresherThan(Duration maxAge) {
    long nanos = maxAge.toNanos();
    boolean known =
        gate.leaseHeld()
            || gate.ageNanos() <= nanos
            || gate.unlessSuspended(reads.ageNanos()) <= nanos;
    return known && !isSplitting();
  }

  /**
   * The engine, for reads; the same object for the life of the replica. While a checkpoint replaces
   * its content, and after the replica is closed, its methods throw {@link EngineClosedException}.
   */
  public StorageEngine engine() {
    return machine.store().engine();
  }

  /** How commands wait for the log here. */
  public WriteLanes lanes() {
    return batcher.lanes();
  }

  /** What the replica knows of itself. */
  public ReplicaState state() {
    DivisionInfo info = division.getInfo();
    ProposalBatcher.Counts counts = batcher.counts();
    LogPosition applied = machine.store().applied();
    RaftLog log = division.getRaftLog();
    return new ReplicaState(
        role(info),
        info.isAlive() && info.isLeader() && info.isLeaderReady(),
        info.getCurrentTerm(),
        leaderPeerId(),
        log.getLastCommittedIndex(),
        applied.index(),
        machine.positions().durable().index(),
        log.getStartIndex(),
        machine.positions().unreportedBytes(),
        applied.sequence(),
        machine.store().sessionCount(),
        machine.replayed().replayedEntries(),
        machine.installedCheckpoints(),
        counts.commands(),
        counts.entries(),
        barrierWaits(),
        machine.repair().status());
  }

  /**
   * Asks another replica to lead. New commands are refused meanwhile. Fails with a {@link
   * ProposalException} when it did not take over in some seconds; this replica then still leads, or
   * somebody else does.
   */
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return member.transferLeadership(peerId);
  }

  /** Peers that can take over the lead now, the best first; empty at a replica that follows. */
  public List<String> successors() {
    return member.successors();
  }

  /** Who votes in the shard's group, as far as this replica knows. */
  public GroupMembers members() {
    return member.members();
  }

  /**
   * Makes the group consist of other voters; at the leader. See {@link GroupMember#changeMembers}.
   */
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return member.changeMembers(expected, voters);
  }

  /** The replica has applied all that a leader had committed after this process started. */
  public void caughtUp() {
    machine.caughtUp();
  }

  /** A read met damaged data: the replica is to be healed. */
  public void damaged(CorruptionException cause) {
    machine.repair().damaged(String.valueOf(cause.getMessage()));
  }

  /** Makes everything that is applied now durable in files; completes with its position. */
  public CompletableFuture<LogPosition> flush() {
    return machine.flush();
  }

  /** Gives up reads that have waited too long. Call every 100 ms or so. */
  void tick() {
    reads.tick();
  }

  /** Refuses new commands and those that have not left; the Raft server ends the rest. */
  @Override
  public void close() {
    batcher.close();
  }

  private @Nullable ProposalException notServing() {
    DivisionInfo info = division.getInfo();
    if (!info.isAlive()) {
      return ProposalException.of(Reason.CLOSED, name() + " is closed on this node");
    }
    return info.isLeader() ? null : notLeader(info);
  }

  private @Nullable ProposalException overloaded() {
    try {
      return engine().acceptsWrites()
          ? null
          : ProposalException.retryAfter(
              Reason.OVERLOADED,
              options.retryMillis(),
              name() + ": flushes or compactions are behind; retry later");
    } catch (EngineClosedException replaced) {
      return ProposalException.retryAfter(
          Reason.NOT_READY, RETRY_MILLIS, name() + " is being replaced");
    }
  }

  private CompletableFuture<Void> answer(ReadGate.Outcome outcome) {
    return switch (outcome) {
      case CONFIRMED -> CompletableFuture.completedFuture(null);
      case NOT_LEADER -> CompletableFuture.failedFuture(notLeader(division.getInfo()));
      case NOT_READY ->
          CompletableFuture.failedFuture(
              ProposalException.retryAfter(
                  Reason.NOT_READY, RETRY_MILLIS, name() + ": the new leader is not ready yet"));
      case TIMED_OUT ->
          CompletableFuture.failedFuture(
              ProposalException.retryAfter(
                  Reason.NO_LEADER,
                  options.retryMillis(),
                  name() + ": no majority confirms that this replica still leads"));
      case OVERLOADED ->
          CompletableFuture.failedFuture(
              ProposalException.retryAfter(
                  Reason.OVERLOADED,
                  options.retryMillis(),
                  name() + ": too many reads wait for a majority"));
    };
  }

  private ProposalException notLeader(DivisionInfo info) {
    RaftPeerId leader = info.getLeaderId();
    boolean known = leader != null && !leader.equals(division.getId());
    return ProposalException.notLeader(name(), known ? leader.toString() : null);
  }

  private static ReplicaState.Role role(DivisionInfo info) {
    if (!info.isAlive()) {
      return ReplicaState.Role.STOPPED;
    }
    return switch (info.getCurrentRole()) {
      case LEADER -> ReplicaState.Role.LEADER;
      case FOLLOWER -> ReplicaState.Role.FOLLOWER;
      case CANDIDATE -> ReplicaState.Role.CANDIDATE;
      case LISTENER -> ReplicaState.Role.LISTENER;
      default -> ReplicaState.Role.STOPPED;
    };
  }

  private String name() {
    return "shard " + shardId;
  }
}
