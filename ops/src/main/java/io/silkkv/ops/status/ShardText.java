package io.silkkv.ops.status;

import com.google.protobuf.ByteString;
import io.silkkv.router.Handover;
import io.silkkv.router.KeyText;
import io.silkkv.router.Merge;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats shards, groups and their pending operations for all commands. */
public final class ShardText {
  private static final int MAX_IDS = 10;

  private ShardText() {}

  /** A group in a table; the prefix tells it from the shard with the same number. */
  public static String group(long number) {
    return "g" + number;
  }

  /** Nodes, with the roles of those that come or go. */
  public static String replicas(List<ReplicaRef> replicas) {
    return replicas.stream().map(ReplicaRef::describe).collect(Collectors.joining(", "));
  }

  /** A shard with its replicas and pending operations. */
  public static String describe(ShardMap map, Shard shard) {
    return "shard "
        + shard.shardId()
        + ": "
        + replicas(shard.replicas())
        + operations(map, shard).stream().map(each -> "; " + each).collect(Collectors.joining());
  }

  /** The pending handover, split and merge of a shard, in the order in which they run. */
  public static List<String> operations(ShardMap map, Shard shard) {
    return operations(map, shard, KeyText::format);
  }

  static List<String> operations(ShardMap map, Shard shard, Function<ByteString, String> keys) {
    List<String> pending = new ArrayList<>();
    Handover handover = map.handover(shard.shardId());
    if (handover != null) {
      pending.add("moves to group " + handover.to());
    }
    Shard.Split split = shard.split();
    if (split != null) {
      pending.add("splits at " + keys.apply(split.at()) + " into shard " + split.newShardId());
    }
    Merge merge = map.merge(shard.shardId());
    if (merge != null) {
      long other = merge.left() == shard.shardId() ? merge.right() : merge.left();
      pending.add("merges with shard " + other + " into shard " + merge.newShardId());
    }
    return pending;
  }

  /** The first key of a shard, for a table. */
  public static String from(Shard shard) {
    return shard.shardId() == ShardMap.META_SHARD_ID ? "(meta)" : bound(shard.start());
  }

  /** The end of a shard, for a table. */
  public static String to(Shard shard) {
    return shard.shardId() == ShardMap.META_SHARD_ID ? "" : bound(shard.end());
  }

  private static String bound(@Nullable ByteString key) {
    return key == null || key.isEmpty() ? "-" : KeyText.format(key);
  }

  /** A list that fits a line: the first {@value #MAX_IDS} ids, and how many follow. */
  public static String ids(List<Long> ids) {
    return ids.size() <= MAX_IDS
        ? ids.toString()
        : ids.subList(0, MAX_IDS) + " (+" + (ids.size() - MAX_IDS) + " more)";
  }
}
