package io.silkkv.router.placement;

import com.google.protobuf.ByteString;
import io.silkkv.router.Merge;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes and calls of a simulated cluster. A key is {@code t/<family>/<member>}, and stands at a
 * position from 0 to {@link #END}. Within a shard the bytes are spread evenly.
 */
final class SimulatedData {
  static final String RULE = "2:/";
  static final long END = 1L << 48;

  private static final int MEMBER_BITS = 16;
  private static final int KEYS = 21;

  /** Calls that are spread evenly over the positions {@code [from, to)}. */
  record Heat(long from, long to, double load) {
    double loadWithin(long start, long end) {
      return load * Math.max(0, Math.min(to, end) - Math.max(from, start)) / (to - from);
    }
  }

  private record Range(long from, long to, long bytes) {}

  private final Map<Long, Range> ranges = new HashMap<>();
  final List<Heat> heat = new ArrayList<>();

  SimulatedData(ShardMap map) {
    for (Shard shard : map.shards()) {
      ranges.put(shard.shardId(), new Range(position(shard.start()), end(shard.end()), 0));
    }
  }

  static ByteString key(long position) {
    return ByteString.copyFromUtf8(
        String.format(Locale.ROOT, "t/%08x/%04x", position >>> MEMBER_BITS, position & 0xFFFF));
  }

  private static long end(@Nullable ByteString key) {
    return key == null ? END : position(key);
  }

  /** Of a cut, which is the beginning of a key. */
  private static long position(ByteString cut) {
    if (cut.isEmpty()) {
      return 0;
    }
    String digits = cut.toStringUtf8().replace("/", "") + "0".repeat(12);
    return Long.parseLong(digits.substring(1, 13), 16);
  }

  private Range range(long shardId) {
    return Objects.requireNonNull(ranges.get(shardId));
  }

  long bytes(Shard shard) {
    return shard.shardId() == ShardMap.META_SHARD_ID ? 0 : range(shard.shardId()).bytes();
  }

  double load(Shard shard) {
    Range range = range(shard.shardId());
    double load = 0;
    for (Heat each : heat) {
      load += each.loadWithin(range.from(), range.to());
    }
    return load;
  }

  /** Whether a shard has the keys or the calls of about one family. */
  boolean isMostlyOneFamily(Shard shard) {
    Range range = range(shard.shardId());
    long family = 1L << MEMBER_BITS;
    return range.to() - range.from() < 2 * family
        || heat.stream()
            .anyMatch(each ->
                each.to() - each.from() <= family
                    && each.loadWithin(range.from(), range.to()) > 0.75 * load(shard));
  }

  void resize(Shard shard, long bytes) {
    Range range = range(shard.shardId());
    ranges.put(shard.shardId(), new Range(range.from(), range.to(), bytes));
  }

  void split(Shard shard) {
    Shard.Split split = Objects.requireNonNull(shard.split());
    Range range = range(shard.shardId());
    long at = position(split.at());
    long left = (long) ((double) range.bytes() * (at - range.from()) / (range.to() - range.from()));
    ranges.put(shard.shardId(), new Range(range.from(), at, left));
    ranges.put(split.newShardId(), new Range(at, range.to(), range.bytes() - left));
  }

  void merge(Merge merge) {
    Range left = range(merge.left());
    Range right = range(merge.right());
    ranges.put(
        merge.newShardId(), new Range(left.from(), right.to(), left.bytes() + right.bytes()));
  }

  ShardStatistics statistics(Shard shard, PlacementSettings settings) {
    Range range = range(shard.shardId());
    double load = load(shard);
    List<ByteString> called = new ArrayList<>();
    if (load > settings.splitLoad()) {
      for (Heat each : heat) {
        int share = (int) (KEYS * each.loadWithin(range.from(), range.to()) / load);
        called.addAll(
            keys(Math.max(each.from(), range.from()), Math.min(each.to(), range.to()), share));
      }
    }
    return new ShardStatistics(
        shard.epoch().rangeVersion(),
        range.bytes(),
        load,
        range.bytes() > settings.splitBytes() ? keys(range.from(), range.to(), KEYS) : List.of(),
        called);
  }

  private static List<ByteString> keys(long from, long to, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> key(from + (to - from) * i / (count + 1)))
        .toList();
  }
}
