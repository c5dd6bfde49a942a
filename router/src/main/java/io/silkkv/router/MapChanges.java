package io.silkkv.router;

import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardMapChanges;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The caller's side of {@code GetShardMap}; {@link MapHistory} is the node's. */
public final class MapChanges {
  private MapChanges() {}

  /**
   * Asks for what is newer than a map, with one leader per group.
   *
   * @param known as a node gave it, not patched by {@link ShardMap#withCurrent}; null for none
   */
  public static GetShardMapRequest.Builder request(@Nullable ShardMap known) {
    GetShardMapRequest.Builder request = GetShardMapRequest.newBuilder().setLeadersByGroup(true);
    return known == null
        ? request
        : request.setKnownVersion(known.version()).setChangesOf(lineage(known));
  }

  static GetShardMapRequest.Lineage lineage(ShardMap map) {
    return GetShardMapRequest.Lineage.newBuilder()
        .setClusterId(UuidBytes.of(map.clusterId()))
        .setRecoveries(map.recoveries())
        .build();
  }

  /**
   * The map in a response; null if the caller's is current.
   *
   * @param known what the request was made for
   * @throws IllegalArgumentException when that is no valid map
   */
  public static @Nullable ShardMap read(@Nullable ShardMap known, GetShardMapResponse response) {
    if (response.hasMap()) {
      return ShardMap.fromProto(response.getMap());
    }
    if (!response.hasChanges()) {
      return null;
    }
    ShardMapChanges changes = response.getChanges();
    if (known == null || known.version() != changes.getFromVersion()) {
      throw new IllegalArgumentException(
          "the answer has the changes since version "
              + changes.getFromVersion()
              + " of the shard map, which were not asked for");
    }
    ManualPlacements holds =
        changes.hasHolds()
            ? ManualPlacements.fromProto(changes.getHolds())
            : known.grouping().holds();
    Grouping grouping = Grouping.fromProto(changes.getGrouping(), holds);
    Map<Long, Group> groups = new TreeMap<>();
    known.groups().forEach(group -> groups.put(group.number(), group));
    grouping.groups().forEach(group -> groups.put(group.number(), group));
    changes.getRemovedGroupsList().forEach(groups::remove);
    return known.edited(
        changes.getVersion(),
        changes.hasMembers() ? Members.fromProto(changes.getMembers()) : known.members(),
        grouping.withGroups(groups.values()),
        changes.getShardsList().stream().map(Shard::fromProto).toList(),
        changes.getRemovedShardIdsList());
  }
}
