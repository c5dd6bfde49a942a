package io.silkkv.ops.status;

import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Table;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Plural;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.RepairStatus;
import io.silkkv.v1.ReplicaStatus;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster's state as tables and notes. With more than {@value #MAX_SHARDS} data shards the text
 * is brief: it names only shards that need attention, and at most so many.
 */
public final class StatusText {
  /** Data shards that fit a screen. */
  public static final int MAX_SHARDS = 32;

  private final ClusterStatus status;
  private final ShardMap map;
  private final boolean brief;

  private StatusText(ClusterStatus status, boolean allShards) {
    this.status = status;
    this.map = status.map();
    this.brief = !allShards && map.shards().size() > MAX_SHARDS;
  }

  /**
   * The text, with a line break at its end. The lines of {@link PlacementText#attention} come first
   * among the notes.
   *
   * @param allShards never to be brief
   */
  public static String of(ClusterStatus status, boolean allShards, List<String> placement) {
    return new StatusText(status, allShards).text(placement);
  }

  private String text(List<String> placement) {
    List<Shard> wanted =
        brief ? map.all().stream().filter(this::needsAttention).toList() : map.all();
    List<Shard> shown = brief ? wanted.stream().limit(MAX_SHARDS).toList() : wanted;
    String notes =
        Stream.of(
                placement,
                stalls(),
                fullDisks(),
                HealthText.notes(status),
                garbage(),
                regrowth(),
                upgrade(),
                groupChanges(),
                shardChanges(shown),
                new ChangeWaits(status).notes(),
                outdated(),
                lacking(),
                damage(shown))
            .flatMap(List::stream)
            .map(line -> line + "\n")
            .collect(Collectors.joining());
    return Stream.of(
            head(),
            nodes(),
            VolumeTable.text(status),
            groups(),
            shards(shown),
            brief ? totals(wanted.size()) : "",
            notes)
        .filter(block -> !block.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  /** What all shards of a group have in common is said of the group. */
  private boolean needsAttention(Shard shard) {
    return !ShardText.operations(map, shard).isEmpty()
        || !shard.replicas().equals(map.groupOf(shard).replicas())
        || (shard.changing() && map.shardsOf(shard.groupNumber()).size() == 1)
        || status.replicas(shard).values().stream()
            .anyMatch(replica -> !replica.getRepair().getDamage().isEmpty());
  }

  private List<String> stalls() {
    return map.groups().stream()
        .map(Group::number)
        .filter(group -> status.stalledMillis(group) > 0)
        .map(group ->
            "group "
                + group
                + " is stalled: its leader "
                + status.leader(group)
                + " has had writes to commit for "
                + upTime(status.stalledMillis(group))
                + " and has committed none; check the disks of its replicas, and that large"
                + " packets pass between them")
        .toList();
  }

  private List<String> fullDisks() {
    return status.full().stream()
        .map(node ->
            "the shards on "
                + node.getNodeId()
                + " take only deletes: its disk is full, with "
                + ByteSize.rounded(node.getDisk().getFreeBytes())
                + " free and a reserve of "
                + ByteSize.rounded(node.getDisk().getReservedBytes())
                + "; see 'silkkv placement explain'")
        .toList();
  }

  /** One line for all nodes whose blob files hold dead values. */
  private List<String> garbage() {
    String nodes =
        status.nodes().values().stream()
            .map(StatusOrFailure::status)
            .filter(Objects::nonNull)
            .filter(node -> garbageBytes(node) > 0)
            .map(node -> ByteSize.rounded(garbageBytes(node)) + " on " + node.getNodeId())
            .collect(Collectors.joining(", "));
    return nodes.isEmpty() ? List.of() : List.of("garbage in blob files: " + nodes);
  }

  private static long garbageBytes(NodeStatus node) {
    return node.getReplicasList().stream().mapToLong(ReplicaStatus::getBlobGarbageBytes).sum();
  }

  private List<String> regrowth() {
    return map.regrowTo() == 0
        ? List.of()
        : List.of(
            "recovered: groups grow back to "
                + Plural.of(map.regrowTo(), "replica")
                + " as nodes join");
  }

  private String head() {
    return "cluster "
        + map.clusterId()
        + "  shard map "
        + map.version()
        + "  feature level "
        + map.featureLevel()
        + "\n"
        + BackupAge.of(status).stream().map(StatusText::backup).collect(Collectors.joining());
  }

  private static String backup(BackupAge last) {
    return "last "
        + last.kind()
        + " "
        + upTime(last.age().toMillis())
        + " ago, at "
        + last.taken().truncatedTo(ChronoUnit.SECONDS)
        + "\n";
  }

  private String nodes() {
    Table table = new Table("NODE", "ADDRESS", "HTTP", "STATE", "UP", "LEADS", "VERSION");
    for (Map.Entry<NodeInfo, StatusOrFailure> entry : status.nodes().entrySet()) {
      NodeInfo node = entry.getKey();
      NodeStatus answer = entry.getValue().status();
      table.row(
          node.nodeId(),
          node.address(),
          node.httpAddress(),
          ClusterStatus.state(entry.getValue())
              + (answer == null ? "" : HealthText.marks(answer))
              + (node.draining() ? ", draining" : ""),
          answer == null ? "-" : upTime(answer.getUptimeMillis()),
          map.all().stream()
              .filter(shard -> status.leader(shard.groupNumber()).equals(node.nodeId()))
              .count(),
          answer == null ? "-" : answer.getVersion());
    }
    return table.toString();
  }

  private String groups() {
    Table table =
        new Table(
            "GROUP",
            "SHARDS",
            "LEADER",
            "TERM",
            "APPLIED",
            "LAG",
            "MEMTABLES",
            "FILES",
            "REPLICAS");
    for (Group group : map.groups()) {
      String leader = status.leader(group.number());
      Map<String, GroupStatus> members = status.members(group.number());
      GroupStatus lead = members.get(leader);
      List<Shard> shards = map.shardsOf(group.number());
      table.row(
          ShardText.group(group.number()),
          group.number() == map.meta().groupNumber() ? "(meta)" : shards.size(),
          lead == null ? "none" : leader + (lead.getStalledMillis() > 0 ? ", stalled" : ""),
          lead == null ? "-" : lead.getTerm(),
          lead == null ? "-" : lead.getAppliedIndex(),
          lags(members, leader, member -> status.lag(member) + late(member)),
          lead == null ? "-" : sum(shards, ReplicaStatus::getMemtableBytes),
          lead == null ? "-" : sum(shards, StatusText::fileBytes),
          ShardText.replicas(group.replicas()));
    }
    return table.toString();
  }

  private String shards(List<Shard> shown) {
    Table table =
        new Table(
            "SHARD",
            "FROM",
            "TO",
            "LEADER",
            "TERM",
            "APPLIED",
            "LAG",
            "MEMTABLE",
            "LEVELS",
            "GROUP");
    for (Shard shard : shown) {
      String leader = status.leader(shard.groupNumber());
      ReplicaStatus lead = status.atLeader(shard);
      table.row(
          shard.shardId(),
          ShardText.from(shard),
          ShardText.to(shard),
          leader.isEmpty() ? "none" : leader,
          lead == null ? "-" : lead.getTerm(),
          lead == null ? "-" : lead.getAppliedIndex(),
          lags(status.replicas(shard), leader, replica -> Long.toString(status.lag(replica))),
          lead == null ? "-" : ByteSize.rounded(lead.getMemtableBytes()),
          lead == null ? "-" : levels(lead.getLevelsList()),
          ShardText.group(shard.groupNumber()));
    }
    return shown.isEmpty() ? "" : table.toString();
  }

  private String totals(int needAttention) {
    return Plural.of(map.shards().size(), "data shard")
        + ": "
        + sum(map.shards(), ReplicaStatus::getMemtableBytes)
        + " in memtables, "
        + sum(map.shards(), StatusText::fileBytes)
        + " in files, "
        + needAttention
        + " changing or damaged; --all lists every shard\n";
  }

  private List<String> groupChanges() {
    return map.groups().stream()
        .filter(group -> group.changing() && map.shardsOf(group.number()).size() != 1)
        .map(group ->
            "pending in group " + group.number() + ": " + ShardText.replicas(group.replicas()))
        .toList();
  }

  private List<String> shardChanges(List<Shard> shown) {
    return shown.stream()
        .filter(shard -> !map.atRest(shard.shardId()))
        .map(shard -> "pending in " + ShardText.describe(map, shard))
        .toList();
  }

  private List<String> upgrade() {
    Map<String, NodeStatus> answers = new HashMap<>();
    status.nodes().values().stream()
        .map(StatusOrFailure::status)
        .filter(Objects::nonNull)
        .forEach(node -> answers.put(node.getNodeId(), node));
    List<String> awaited = FeatureLevel.awaited(map, answers);
    return FeatureLevel.isCurrent(map) || awaited.isEmpty()
        ? List.of()
        : List.of(
            "the upgrade ends once this release runs on "
                + String.join(", ", awaited)
                + " (docs/operate/upgrade.md#feature-levels)");
  }

  private List<String> outdated() {
    return status.outdated().stream()
        .map(node ->
            "node "
                + node.getNodeId()
                + " runs a release before "
                + ReleaseVersion.OLDEST_PEER
                + "; upgrade it (docs/operate/upgrade.md)")
        .toList();
  }

  private List<String> lacking() {
    List<String> lines = new ArrayList<>();
    for (Group group : map.groups()) {
      for (Map.Entry<String, GroupStatus> member : status.members(group.number()).entrySet()) {
        List<Long> ids = ClusterStatus.lacking(member.getValue());
        if (!ids.isEmpty()) {
          lines.add(
              "group "
                  + group.number()
                  + " on "
                  + member.getKey()
                  + " lacks data of shards "
                  + (brief ? ShardText.ids(ids) : ids));
        }
      }
    }
    return lines;
  }

  /** One line per replica with damaged files. */
  private List<String> damage(List<Shard> shown) {
    List<String> lines = new ArrayList<>();
    for (Shard shard : shown) {
      for (Map.Entry<String, ReplicaStatus> replica : status.replicas(shard).entrySet()) {
        RepairStatus repair = replica.getValue().getRepair();
        if (!repair.getDamage().isEmpty()) {
          lines.add(
              String.format(
                  Locale.ROOT,
                  "shard %d on %s is being repaired (%s %s): %s",
                  shard.shardId(),
                  replica.getKey(),
                  repair.getPhase(),
                  repair.getDetail(),
                  repair.getDamage()));
        }
      }
    }
    return lines;
  }

  /** Bytes at the leaders. */
  private String sum(List<Shard> shards, ToLongFunction<ReplicaStatus> bytes) {
    return ByteSize.rounded(
        shards.stream().map(status::atLeader).filter(Objects::nonNull).mapToLong(bytes).sum());
  }

  private static long fileBytes(ReplicaStatus replica) {
    return replica.getLevelsList().stream().mapToLong(LevelStatus::getBytes).sum();
  }

  private static String late(GroupStatus member) {
    long millis = member.getApplyLagMillis();
    return millis == 0 ? "" : String.format(Locale.ROOT, "(%.1fs)", (double) millis / 1e3);
  }

  private static <T> String lags(Map<String, T> byNode, String leader, Function<T, String> lag) {
    String lags =
        byNode.entrySet().stream()
            .filter(node -> !node.getKey().equals(leader))
            .map(node -> node.getKey() + ":" + lag.apply(node.getValue()))
            .collect(Collectors.joining(" "));
    return lags.isEmpty() ? "-" : lags;
  }

  private static String levels(List<LevelStatus> levels) {
    List<String> texts = new ArrayList<>();
    for (LevelStatus level : levels) {
      if (level.getFiles() > 0) {
        texts.add(
            "L"
                + level.getLevel()
                + ":"
                + level.getFiles()
                + "/"
                + ByteSize.rounded(level.getBytes()));
      }
    }
    return texts.isEmpty() ? "-" : String.join(" ", texts);
  }

  private static String upTime(long millis) {
    long seconds = millis / 1000;
    if (seconds < 60) {
      return seconds + "s";
    }
    long minutes = seconds / 60;
    return minutes < 60
        ? minutes + "m" + seconds % 60 + "s"
        : minutes / 60 + "h" + minutes % 60 + "m";
  }
}
