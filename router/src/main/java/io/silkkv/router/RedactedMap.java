package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.v1.GetShardMapResponse;
import java.util.Locale;

/**
 * The shard map without its boundaries, for a user who may access no key: {@code (hidden 0001)} and
 * so on stand in their place. The protocol calls it an outline. Programs of any release take it for
 * a map.
 */
public final class RedactedMap {
  /** The lowest, so that a client replaces its outline once its user has been granted keys. */
  public static final long VERSION = 1;

  private RedactedMap() {}

  /** The answer with an outline for its map. */
  public static GetShardMapResponse of(GetShardMapResponse answer) {
    GetShardMapResponse.Builder outline = answer.toBuilder().clearChanges();
    if (answer.hasMap()) {
      int cuts = 0;
      ByteString start = ByteString.EMPTY;
      for (var shard : outline.getMapBuilder().setVersion(VERSION).getShardsBuilderList()) {
        shard.setStart(start);
        if (shard.hasSplit()) {
          shard.getSplitBuilder().setAt(placeholder(++cuts));
        }
        start = shard.getEnd().isEmpty() ? ByteString.EMPTY : placeholder(++cuts);
        shard.setEnd(start);
      }
      outline.setOutlinedVersion(answer.getMap().getVersion());
    }
    return outline.build();
  }

  /** Four digits keep twice {@link ShardMap#MAX_SHARDS} in order. */
  private static ByteString placeholder(int cut) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "(hidden %04d)", cut));
  }

  /** The map of an answer, to be shown: an outline has the version that it was made of. */
  public static ShardMap shown(GetShardMapResponse answer) {
    long version = Math.max(answer.getMap().getVersion(), answer.getOutlinedVersion());
    return ShardMap.fromProto(answer.getMap().toBuilder().setVersion(version).build());
  }
}
