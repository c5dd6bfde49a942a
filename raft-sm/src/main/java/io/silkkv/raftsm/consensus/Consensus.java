package io.silkkv.raftsm.consensus;

import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.transport.ReplicationMeter;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The Raft library of a node: it keeps the logs, elects leaders and commits entries. For each group
 * it makes a {@link HostedGroup}, and tells that what happens. The product has one, on Ratis; a
 * simulation has a model. Its owner opens, expects and removes one group at a time.
 */
public interface Consensus extends AutoCloseable {
  /** Starts one, with the groups that are on the disk. */
  @FunctionalInterface
  interface Starter {
    /**
     * @param logSpace bytes of the logs' volume that may be kept for lagging members; must not wait
     */
    Consensus start(
        ReplicaServerOptions options,
        GroupEnvironment environment,
        ReplicationMeter meter,
        LongSupplier logSpace)
        throws IOException;
  }

  /** A group; an empty one with the given peers if it is not on this node yet. */
  RaftGroup open(GroupSpec spec) throws IOException;

  /**
   * A voter may have run here. If no file of it is left, it must not vote until it has caught up.
   */
  void expect(GroupSpec spec) throws IOException;

  /** Ends a group, and deletes all its files but those of its shards. May be repeated. */
  void remove(UUID groupId) throws IOException;

  /** The numbers of the groups that run, open or not. */
  Set<Long> running();

  /** The groups that have or had a log on this node. */
  Set<UUID> onDisk() throws IOException;

  /** Whether a group has files beside the shards, with or without a log. */
  boolean hasFiles(long number) throws IOException;

  /** The signal of life between this node and its peers. */
  Pulse pulse();

  /** Tells where peers are, whatever the logs say. */
  void introduce(List<PeerSpec> peers);

  /** From now on a follower waits with entries of so many bytes until its disk takes them. */
  void receiveOnlyIf(LongPredicate diskTakes);

  /** Runs a short task every 100 ms, on the thread that ticks the groups. */
  void everyTick(String name, Runnable task);

  /** From now on ticks are {@link Rest#TICK} apart while the node rests. Call it once. */
  void follow(Rest rest);

  /** Ends the ticks. From now on the end of a group is no surprise. */
  void beginClose();

  /** Ends all groups. The stores stay open. */
  @Override
  void close();
}
