package io.silkkv.raftsm.status;

import io.silkkv.raftsm.member.IncarnationCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Receives the fatal errors, events and log statistics of a node's replicas. */
@FunctionalInterface
public interface ReplicaListener {
  /**
   * The disk, the log or the state of a replica can no longer be trusted. The receiver ends the
   * process; going on would answer wrongly or hang. Called from any thread, perhaps more than once.
   *
   * @param what which replica failed at what
   * @param cause the failure
   */
  void fatal(String what, Throwable cause);

  /**
   * Raft has closed the group of a shard because this replica is not a member any more. Asked again
   * while it is closed.
   *
   * @return whether that was to be expected; if not, it is fatal some seconds later
   */
  default boolean mayEnd(long shardId) {
    return false;
  }

  /** Which peers belong to this node's cluster. Asked once, before Raft starts. */
  default IncarnationCheck incarnation() {
    return IncarnationCheck.NONE;
  }

  /** Something happened that operators look for. Called from any thread; must return fast. */
  default void event(ReplicaEvent event) {}

  /**
   * A replica takes calls that it refused as not ready. Called from any thread; must return fast.
   */
  default void serves() {}

  /**
   * A leader that needs a repair is about to give up its leadership. Must return fast.
   *
   * @param peerIds the voters that answer it, those with most of the log first
   * @return those to try, in order
   */
  default CompletableFuture<List<String>> chooseSuccessors(long group, List<String> peerIds) {
    return CompletableFuture.completedFuture(peerIds);
  }

  /**
   * A Raft log, a leader's or a follower's, has written and synced entries. Called on that log's
   * thread before they are acknowledged; must not block.
   *
   * @param nanos how long the write and the sync took, without the wait for earlier ones
   */
  default void logSynced(long nanos) {}

  /**
   * Called like {@link #logSynced}.
   *
   * @param bytes an estimate of what the sync wrote to the device, which for small entries is many
   *     times their size
   * @param extended whether the fsync changed the length of a file, for which the file system
   *     writes metadata too
   */
  default void logWritten(long bytes, boolean extended) {}

  /** Called after that, with those of the bytes that are zeros ahead of the entries. */
  default void logPreallocated(long bytes) {}
}
