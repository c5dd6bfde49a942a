package io.silkkv.router;

import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardMapChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What changed between the last versions of a map that a node saw, so that it can answer {@code
 * GetShardMap} with the changes alone. It keeps ids, not old maps. Immutable.
 */
public final class MapHistory {
  /** Before the first map. */
  public static final MapHistory NONE = new MapHistory(null, List.of());

  /** Callers that are further behind get the whole map. */
  static final int MAX_VERSIONS = 512;

  private static final int MAX_IDS = 32_768;

  private final @Nullable ShardMap latest;

  /** Newest first. */
  private final List<Change> changes;

  /** What differs between a version and the next that was seen. */
  private record Change(
      long from, List<Long> shards, List<Long> groups, boolean members, boolean holds) {}

  private MapHistory(@Nullable ShardMap latest, List<Change> changes) {
    this.latest = latest;
    this.changes = List.copyOf(changes);
  }

  /** With a later version of the same cluster's map, as the meta shard has it. */
  public MapHistory with(ShardMap map) {
    if (latest == null) {
      return new MapHistory(map, List.of());
    }
    List<Change> all = new ArrayList<>(changes);
    all.add(
        0,
        new Change(
            latest.version(),
            differing(latest.all(), map.all(), Shard::shardId, latest::byId, map::byId),
            differing(latest.groups(), map.groups(), Group::number, latest::group, map::group),
            !latest.members().equals(map.members()),
            !latest.grouping().holds().equals(map.grouping().holds())));
    int kept = 0;
    int ids = 0;
    for (Change change : all) {
      ids += change.shards().size() + change.groups().size();
      if (kept == MAX_VERSIONS || ids > MAX_IDS) {
        break;
      }
      kept++;
    }
    return new MapHistory(map, all.subList(0, kept));
  }

  private static <T> List<Long> differing(
      List<T> before,
      List<T> after,
      ToLongFunction<T> id,
      LongFunction<@Nullable T> inBefore,
      LongFunction<@Nullable T> inAfter) {
    List<Long> ids = new ArrayList<>();
    for (T each : before) {
      if (!each.equals(inAfter.apply(id.applyAsLong(each)))) {
        ids.add(id.applyAsLong(each));
      }
    }
    for (T each : after) {
      if (inBefore.apply(id.applyAsLong(each)) == null) {
        ids.add(id.applyAsLong(each));
      }
    }
    return ids;
  }

  /**
   * An answer with nothing, the changes or the whole map, whichever the caller needs.
   *
   * @param map the latest one, perhaps with nodes at addresses that it does not record yet
   */
  public GetShardMapResponse.Builder answer(GetShardMapRequest request, ShardMap map) {
    GetShardMapResponse.Builder response = GetShardMapResponse.newBuilder();
    long known = request.getKnownVersion();
    boolean follows = request.getChangesOf().equals(MapChanges.lineage(map));
    if (known == map.version() || (follows && Long.compareUnsigned(known, map.version()) > 0)) {
      return response;
    }
    ShardMapChanges since = follows ? since(known, map) : null;
    return since == null ? response.setMap(map.toProto()) : response.setChanges(since);
  }

  /** Null for a version that was not seen: what came and went around it is unknown. */
  private @Nullable ShardMapChanges since(long version, ShardMap map) {
    if (latest == null || latest.version() != map.version()) {
      return null;
    }
    Set<Long> shards = new TreeSet<>();
    Set<Long> groups = new TreeSet<>();
    boolean members = !latest.members().equals(map.members());
    boolean holds = false;
    for (Change change : changes) {
      shards.addAll(change.shards());
      groups.addAll(change.groups());
      members |= change.members();
      holds |= change.holds();
      if (change.from() == version) {
        ShardMapChanges.Builder message = message(map, shards, groups).setFromVersion(version);
        if (members) {
          message.setMembers(map.members().toProto());
        }
        if (holds) {
          message.setHolds(map.grouping().holds().toProto());
        }
        return message.build();
      }
    }
    return null;
  }

  private static ShardMapChanges.Builder message(
      ShardMap map, Set<Long> shardIds, Set<Long> groupNumbers) {
    ShardMapChanges.Builder message = ShardMapChanges.newBuilder().setVersion(map.version());
    for (long shardId : shardIds) {
      Shard shard = map.byId(shardId);
      if (shard == null) {
        message.addRemovedShardIds(shardId);
      } else {
        message.addShards(shard.toProto());
      }
    }
    List<Group> groups = new ArrayList<>();
    for (long number : groupNumbers) {
      Group group = map.group(number);
      if (group == null) {
        message.addRemovedGroups(number);
      } else {
        groups.add(group);
      }
    }
    return message.setGrouping(map.grouping().withGroups(groups).toProto());
  }
}
