package io.silkkv.raftsm;

import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.transfer.GroupSource;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import org.jspecify.annotations.Nullable;

/** Gives peers the shard sets and the progress of this node's open groups. */
record OpenGroupSource(OpenReplicas open) implements GroupSource {
  @Override
  public byte @Nullable [] offer(long number, long minIndex) {
    GroupReplica group = open.group(number);
    ShardSet shardSet = group == null ? null : group.hosted().state().offer(minIndex);
    return shardSet == null ? null : shardSet.encode();
  }

  @Override
  public ReplicaProgress progress(long number) {
    GroupReplica group = open.group(number);
    return group == null ? ReplicaProgress.NONE : group.hosted().progress();
  }
}
