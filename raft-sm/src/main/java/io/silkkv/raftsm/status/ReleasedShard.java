package io.silkkv.raftsm.status;

import io.silkkv.raftsm.command.ShardSetChange;

/**
 * A shard that its group has released and not dropped yet.
 *
 * @param adoption what the group that it is handed to must propose
 */
public record ReleasedShard(long shardId, long handoverId, ShardSetChange.Adopt adoption) {}
