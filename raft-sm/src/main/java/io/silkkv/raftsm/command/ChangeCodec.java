package io.silkkv.raftsm.command;

import io.silkkv.engine.api.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a {@link ShardSetChange} within a log entry; see {@link EntryCodec}.
 *
 * <pre>
 * change = 1:u8  count:varint  shard*                          (found)
 *        | 2:u8  shard  new:shard  at:key  end:key             (divide)
 *        | 3:u8  left:shard  right:shard  new:shard  start:key  at:key  end:key   (merge)
 *        | 4:u8  shard  handover:varint                        (release)
 *        | 5:u8  shard  term:varint  index:varint              (adopt)
 *        | 6:u8  shard                                         (drop)
 * </pre>
 */
final class ChangeCodec {
  private ChangeCodec() {}

  static void encode(ShardSetChange change, ByteWriter out) {
    switch (change) {
      case ShardSetChange.Found found -> {
        out.u8(1).varint(found.shardIds().size());
        found.shardIds().forEach(out::varint);
      }
      case ShardSetChange.SplitShard divide ->
          encode(divide.split(), out.u8(2).varint(divide.shardId()));
      case ShardSetChange.Merge merge -> {
        out.u8(3).varint(merge.left()).varint(merge.right()).varint(merge.newShardId());
        out.bytes(merge.start()).bytes(merge.at()).bytes(merge.end());
      }
      case ShardSetChange.Release release ->
          out.u8(4).varint(release.shardId()).varint(release.handoverId());
      case ShardSetChange.Adopt adopt ->
          out.u8(5).varint(adopt.shardId()).varint(adopt.term()).varint(adopt.index());
      case ShardSetChange.Drop drop -> out.u8(6).varint(drop.shardId());
    }
  }

  static void encode(Split split, ByteWriter out) {
    out.varint(split.newShardId()).bytes(split.at()).bytes(split.end());
  }

  static ShardSetChange decode(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> decodeFound(in);
      case 2 -> new ShardSetChange.SplitShard(in.varint(), decodeSplit(in));
      case 3 ->
          new ShardSetChange.Merge(
              in.varint(), in.varint(), in.varint(), in.bytes(), in.bytes(), in.bytes());
      case 4 -> decodeRelease(in);
      case 5 -> new ShardSetChange.Adopt(in.varint(), in.varint(), in.varint());
      case 6 -> new ShardSetChange.Drop(in.varint());
      default -> throw in.corrupt("unknown kind of change " + kind);
    };
  }

  static Split decodeSplit(ByteReader in) {
    long newShardId = in.varint();
    WriteBatch.DeleteRange keys = EntryCodec.decodeRange(in);
    return new Split(newShardId, keys.start(), keys.end());
  }

  private static ShardSetChange decodeFound(ByteReader in) {
    List<Long> shardIds = new ArrayList<>();
    for (int left = in.count(1); left > 0; left--) {
      shardIds.add(in.varint());
    }
    return new ShardSetChange.Found(shardIds);
  }

  private static ShardSetChange decodeRelease(ByteReader in) {
    long shardId = in.varint();
    long handoverId = in.varint();
    if (handoverId == 0) {
      throw in.corrupt("handover 0");
    }
    return new ShardSetChange.Release(shardId, handoverId);
  }
}
