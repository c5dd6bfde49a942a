package io.silkkv.raftsm;

import io.silkkv.raftsm.command.RosterChange;

/**
 * A shard that its group has released and not dropped yet.
 *
 * @param adoption what the group that it is handed to must propose
 */
public record ReleasedShard(long shardId, long handoverId, RosterChange.Adopt adoption) {}
