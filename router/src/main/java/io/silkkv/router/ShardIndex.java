package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a map by key, by id and by group, without gaps or overlaps. Immutable. A change
 * copies two arrays of references, and looks only at the shards that it touches.
 */
final class ShardIndex {
  private static final Comparator<Shard> BY_KEY =
      Comparator.comparing(Shard::start, KeyOrder::compare);
  private static final Comparator<Shard> BY_ID = Comparator.comparingLong(Shard::shardId);

  private final Shard meta;

  // Below: the data shards.
  private final List<Shard> byKey;
  private final List<Shard> byId;
  private final Map<Long, List<Shard>> byGroup;
  private final List<Shard> splitting;

  private ShardIndex(
      Shard meta,
      List<Shard> byKey,
      List<Shard> byId,
      Map<Long, List<Shard>> byGroup,
      List<Shard> splitting) {
    this.meta = meta;
    this.byKey = byKey;
    this.byId = byId;
    this.byGroup = byGroup;
    this.splitting = splitting;
  }

  /**
   * An index of the given shards.
   *
   * @param shards the data shards in key order
   * @throws IllegalArgumentException naming the first fault
   */
  static ShardIndex of(Shard meta, List<Shard> shards) {
    if (meta.shardId() != ShardMap.META_SHARD_ID) {
      throw new IllegalArgumentException(
          "the meta shard must be shard "
              + ShardMap.META_SHARD_ID
              + " but is shard "
              + meta.shardId());
    }
    List<Shard> byId = shards.stream().sorted(BY_ID).toList();
    Shard before = meta;
    for (Shard shard : byId) {
      if (shard.shardId() == before.shardId()) {
        throw new IllegalArgumentException(
            "shard id " + shard.shardId() + " is used twice: " + before + " and " + shard);
      }
      before = shard;
    }
    ShardIndex index =
        new ShardIndex(
            meta,
            List.copyOf(shards),
            byId,
            shards.stream()
                .collect(
                    Collectors.groupingBy(Shard::groupNumber, Collectors.toUnmodifiableList())),
            pendingSplits(shards));
    index.checkCoverage(0, shards.size());
    return index;
  }

  /**
   * This index after a change.
   *
   * @param changed new shards, and those that replace the one with their id
   * @param removed ids; unknown ones are ignored
   * @throws IllegalArgumentException when that leaves a gap or an overlap
   */
  ShardIndex with(Collection<Shard> changed, Collection<Long> removed) {
    List<Shard> come = changed.stream().filter(ShardIndex::isData).toList();
    List<Shard> gone =
        Stream.concat(come.stream().map(Shard::shardId), removed.stream())
            .distinct()
            .map(this::byId)
            .filter(Objects::nonNull)
            .filter(ShardIndex::isData)
            .toList();
    List<Shard> touched = Stream.concat(come.stream(), gone.stream()).toList();
    Map<Long, List<Shard>> groups = new HashMap<>(byGroup);
    for (long group : new HashSet<>(touched.stream().map(Shard::groupNumber).toList())) {
      List<Shard> before = groups.getOrDefault(group, List.of());
      groups.put(group, edited(before, BY_KEY, inGroup(gone, group), inGroup(come, group)));
      groups.remove(group, List.of());
    }
    ShardIndex next =
        new ShardIndex(
            changed.stream().filter(shard -> !isData(shard)).findFirst().orElse(meta),
            edited(byKey, BY_KEY, gone, come),
            edited(byId, BY_ID, gone, come),
            groups,
            edited(splitting, BY_KEY, pendingSplits(gone), pendingSplits(come)));
    for (Shard shard : touched) {
      int at = next.indexOf(shard.start());
      next.checkCoverage(at - 1, at + 2);
    }
    return next;
  }

  private static boolean isData(Shard shard) {
    return shard.shardId() != ShardMap.META_SHARD_ID;
  }

  private static List<Shard> inGroup(List<Shard> shards, long group) {
    return shards.stream().filter(shard -> shard.groupNumber() == group).toList();
  }

  private static List<Shard> pendingSplits(List<Shard> shards) {
    return shards.stream().filter(shard -> shard.split() != null).toList();
  }

  /** Most shards that come take the place of one that goes, which shifts nothing. */
  private static List<Shard> edited(
      List<Shard> sorted, Comparator<Shard> order, List<Shard> gone, List<Shard> come) {
    if (gone.isEmpty() && come.isEmpty()) {
      return sorted;
    }
    List<Shard> result = new ArrayList<>(sorted);
    Set<Shard> vacant = new TreeSet<>(order);
    vacant.addAll(gone);
    for (Shard shard : come) {
      int at = Collections.binarySearch(result, shard, order);
      if (at < 0) {
        result.add(-at - 1, shard);
      } else if (vacant.remove(shard)) {
        result.set(at, shard);
      } else {
        throw new IllegalArgumentException(shard + " collides with " + result.get(at));
      }
    }
    vacant.forEach(shard -> result.remove(Collections.binarySearch(result, shard, order)));
    return Collections.unmodifiableList(result);
  }

  Shard meta() {
    return meta;
  }

  /** The data shards in key order. */
  List<Shard> data() {
    return byKey;
  }

  List<Shard> all() {
    List<Shard> all = new ArrayList<>();
    all.add(meta);
    all.addAll(byKey);
    return all;
  }

  List<Shard> splitting() {
    return splitting;
  }

  List<Shard> ofGroup(long group) {
    List<Shard> data = byGroup.getOrDefault(group, List.of());
    return group == meta.groupNumber()
        ? Stream.concat(Stream.of(meta), data.stream()).toList()
        : data;
  }

  @Nullable Shard byId(long shardId) {
    int low = 0;
    int high = byId.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Shard shard = byId.get(middle);
      if (shard.shardId() == shardId) {
        return shard;
      } else if (shard.shardId() < shardId) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return shardId == meta.shardId() ? meta : null;
  }

  /** Index of the last data shard whose start is not after the key. */
  int indexOf(ByteString key) {
    int low = 0;
    int high = byKey.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (KeyOrder.compare(byKey.get(middle).start(), key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Checks both ends of the key space, and that the shards {@code [from, to)} adjoin. */
  private void checkCoverage(int from, int to) {
    if (byKey.isEmpty()) {
      throw new IllegalArgumentException("a shard map needs at least one data shard");
    }
    Shard first = byKey.get(0);
    if (!first.start().isEmpty()) {
      throw new IllegalArgumentException(
          "no shard holds the keys before "
              + LoggedKeys.show(first.start())
              + ", the first "
              + first);
    }
    for (int i = Math.max(0, from) + 1; i < Math.min(to, byKey.size()); i++) {
      Shard left = byKey.get(i - 1);
      Shard right = byKey.get(i);
      ByteString leftEnd = left.end();
      if (leftEnd == null || KeyOrder.compare(leftEnd, right.start()) > 0) {
        throw new IllegalArgumentException(left + " overlaps or follows " + right);
      }
      if (!leftEnd.equals(right.start())) {
        throw new IllegalArgumentException(
            "no shard holds the keys between " + left + " and " + right);
      }
    }
    Shard last = byKey.getLast();
    if (last.end() != null) {
      throw new IllegalArgumentException("no shard holds the keys behind the last " + last);
    }
  }
}
