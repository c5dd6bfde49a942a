package io.silkkv.raftsm.replica;

import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.propose.WriteRate;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.raftsm.status.ReplicaState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's member of a Raft group: one log, leader and lease for all shards on the group's shard
 * set. Futures may complete on the thread that applies log entries, so what hangs on them must be
 * short. Thread-safe.
 */
public interface LocalGroup {
  long number();

  /** Whether this member believes to lead. A hint: proposals and barriers decide. */
  boolean leads();

  /** Raft peer that leads, as far as this member knows; null when it knows none. */
  @Nullable String leaderPeerId();

  /** The Raft term that this replica is in. */
  default long term() {
    return state().term();
  }

  /** Statistics of this moment; indexes are those of the group's log. */
  ReplicaState state();

  /**
   * At the leader: for how long entries have waited while nothing was committed. Zero until that is
   * three election timeouts.
   */
  default Duration stalled() {
    return Duration.ZERO;
  }

  /** How long the oldest committed entry has waited to be applied here, in steps of 100 ms. */
  default Duration applyLag() {
    return Duration.ZERO;
  }

  /**
   * Whether this member gave up the leadership some seconds ago, because its entries reached
   * nobody.
   */
  default boolean hasJustFailedToReplicate() {
    return false;
  }

  /** How commands wait for the log here. */
  WriteLanes lanes();

  /** The rate that has held writes to a shard back within the last second, at its leader. */
  default WriteRate writeRate(long shardId) {
    return WriteRate.UNLIMITED;
  }

  /**
   * At the leader: completes when all that was committed before is applied; fails with {@link
   * io.silkkv.raftsm.propose.ProposalException}.
   */
  CompletableFuture<Void> readBarrier();

  /** Makes the first of these peers lead that has all shards, is not far behind, and takes over. */
  CompletableFuture<Void> handOver(List<String> peerIds);

  /** Peers that can take over the leadership now, the best first; empty at a follower. */
  List<String> successors();

  /** Who votes, as far as this member knows. */
  GroupMembers members();

  /**
   * Makes the group consist of other voters, at its leader; new ones are brought up to date first.
   * Completes when that is committed. Cancelling the future gives the change up, unless it is in
   * the log already; {@link #members} is not settled until it has ended either way.
   *
   * @param expected peer ids of the voters now; with others nothing is changed
   */
  CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters);

  /**
   * This member has applied all that another one, as the leader, had committed after this node
   * started and after its {@linkplain #voteBan vote ban} began. That ends the ban.
   */
  void caughtUp();

  /** Why this member takes no part in elections; null if it does. */
  default @Nullable String voteBan() {
    return null;
  }

  /**
   * Whether it has a shard set. Until then it carries the shard with its own number, and no other.
   */
  boolean founded();

  /** The shards that it carries and has not released. */
  List<Long> shards();

  /** Those of {@link #shards} that are durable here as they came to the group, and up to date. */
  List<Long> held();

  /** Whether this member lacks nothing up to its applied index. */
  boolean intact();

  /** The shards that it has given up in handovers, and not dropped yet. */
  List<ReleasedShard> released();

  /**
   * Starts the disk work of a split or merge, so that calls need not wait for it. Call it at every
   * replica, every second or so. Never waits. The id of a new shard must never be used for another
   * change.
   *
   * @param askAgain runs when the answer may have changed; it should repeat the call some
   *     milliseconds later
   * @return at the leader, whether to propose the change now
   */
  boolean prepare(ShardSetChange change, Runnable askAgain);

  /**
   * Changes the shard set, at the leader. Completes with false for a repeat or a refusal; fails
   * with {@link io.silkkv.raftsm.propose.ProposalException}.
   *
   * @param mapVersion of the shard map that asks for the change
   */
  CompletableFuture<Boolean> change(long mapVersion, ShardSetChange change);
}
