package io.silkkv.router;

import io.silkkv.v1.GetShardMapResponse;

/**
 * The shard map without its boundaries, for a user who may access no key: {@code (hidden 0001)} and
 * so on stand in their place. The protocol calls it an outline. Programs of any release take it for
 * a map.
 */
public final class RedactedMap {
  /** The lowest, so that a client replaces its outline once its user has been granted keys. */
  public static final long VERSION = 1;

  private RedactedMap() {}

  /** The map of an answer, to be shown: an outline has the version that it was made of. */
  public static ShardMap shown(GetShardMapResponse answer) {
    long version = Math.max(answer.getMap().getVersion(), answer.getOutlinedVersion());
    return ShardMap.fromProto(answer.getMap().toBuilder().setVersion(version).build());
  }
}
