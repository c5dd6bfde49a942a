package io.silkkv.node.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.WriteLanes;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.read.FollowerReads;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of a shard, as the request path sees it: the border to Raft and the disk.
 * Futures may complete on the thread that applies log entries, so what hangs on them must be short.
 * Thread-safe.
 */
public interface Replica {
  long shardId();

  /** The group that carries the shard now, or has released it last. */
  Group group();

  /** Whether this replica believes to lead its shard. A hint: propose and read decide. */
  boolean leads();

  /** Raft peer that leads, as far as this replica knows; null when it knows none. */
  @Nullable String leaderPeerId();

  /** Whether a read of {@link #engine()} that starts now is linearizable. */
  boolean canReadNow();

  /**
   * Completes when a read of {@link #engine()} is linearizable; fails with {@link
   * io.silkkv.raftsm.ProposalException}.
   */
  CompletableFuture<Void> readBarrier();

  /** How far readers of {@link #engine()} see the log. */
  long appliedIndex();

  /** Bytes of log entries applied here since the start; only grows. */
  long loggedBytes();

  /** At the leader: lets the others know how far the log is committed, if they do not. */
  void tellCommitted();

  /** For reads here that the leader does not answer itself. */
  FollowerReads reads();

  /** Whether {@link #engine()} shows all that was acknowledged before {@code maxAge} ago. */
  boolean fresherThan(Duration maxAge);

  /**
   * Puts a command into the shard's log and completes with its result once it is applied; fails
   * with {@link io.silkkv.raftsm.ProposalException}.
   */
  CompletableFuture<CommandResult> propose(Command command);

  StorageEngine engine();

  /**
   * The first key that the shard has given to another one; null when it never did. To be asked
   * after a read of {@link #engine()}: what was found from here on counts for nothing.
   */
  @Nullable Slice end();

  /**
   * Gives keys to a new shard, at the leader; every replica makes that of the new shard on its own
   * node. Completes and fails like {@link #propose}; may be repeated.
   */
  CompletableFuture<CommandResult> split(Split split);

  /** How commands wait for the log here. */
  WriteLanes lanes();

  /** Figures of this moment. */
  ReplicaState state();

  CompletableFuture<Void> transferLeadership(String peerId);

  /** Peers that can take over the lead now, the best first; empty at a replica that follows. */
  List<String> successors();

  /** Who votes in the shard's Raft group, as far as this replica knows. */
  GroupMembers members();

  /**
   * Makes the group consist of other voters, at its leader; new ones are brought up to date first.
   * Completes when that is committed. Cancelling the future gives the change up, unless it is in
   * the log already; {@link #members} is not settled until it has ended either way.
   *
   * @param expected peer ids of the voters now; with others nothing is changed
   */
  CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters);

  /** The replica has applied all that a leader had committed after this node started. */
  void caughtUp();

  /** A read met data that cannot be read: the replica is to be healed. */
  void damaged(CorruptionException cause);

  /** Makes what is applied durable in files. */
  CompletableFuture<LogPosition> flush();
}
