package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;

/**
 * The shard gives a part of its keys to a new shard. Every replica makes the new shard's replica of
 * its own, as it is right before the entry that says so.
 *
 * @param newShardId the new shard
 * @param at its first key
 * @param end behind its last key, and the last key of this shard so far
 */
public record Split(long newShardId, Slice at, Slice end) {
  /**
   * @throws IllegalArgumentException when the new shard would have no keys
   */
  public Split {
    if (at.compareTo(end) >= 0) {
      throw new IllegalArgumentException("shard " + newShardId + " would not begin before its end");
    }
  }
}
