package io.silkkv.ops.status;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Table;
import io.silkkv.router.KeyText;
import io.silkkv.v1.PlacedNode;
import io.silkkv.v1.PlacedShard;
import io.silkkv.v1.PlacementNote;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The coordinator's report as tables and lists. */
public final class PlacementText {
  private static final int MAX_RECENT = 10;

  private PlacementText() {}

  /** All of it, with a line break at its end. */
  public static String of(PlacementReport report, boolean withShards) {
    List<PlacementStep> recent = report.getRecentList();
    List<Long> byHand =
        report.getShardsList().stream()
            .filter(PlacedShard::getByHand)
            .map(PlacedShard::getShardId)
            .toList();
    return Stream.of(
            head(report),
            list("ALARMS", report.getAlarmsList().stream()),
            nodes(report.getNodesList()),
            withShards ? shards(report.getShardsList()) : "",
            steps("under way", report.getUnderWayList()),
            steps("would come next", report.getPlannedList()),
            list("notes", report.getNotesList().stream().map(PlacementNote::getText)),
            byHand.isEmpty()
                ? ""
                : "placed or split by hand, by cluster.shards or by a restore, until 'silkkv placement release': shards "
                    + ShardText.ids(byHand)
                    + "\n",
            steps(
                "last steps",
                recent.subList(Math.max(0, recent.size() - MAX_RECENT), recent.size())),
            list(
                "settings",
                new TreeMap<>(report.getSettingsMap())
                    .entrySet().stream().map(each -> each.getKey() + ": " + each.getValue())))
        .filter(block -> !block.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  /** What {@code status} shows: alarms, a pause, and the notes that may need a person. */
  public static List<String> attention(PlacementReport report) {
    List<String> lines = new ArrayList<>();
    report.getAlarmsList().forEach(alarm -> lines.add("ALARM: " + alarm));
    if (report.getPaused()) {
      lines.add("automatic placement is paused; 'silkkv placement resume' ends that");
    }
    report.getNotesList().stream()
        .filter(PlacementNote::getImportant)
        .limit(StatusText.MAX_SHARDS)
        .forEach(note -> lines.add(note.getText()));
    return lines;
  }

  private static String head(PlacementReport report) {
    String state;
    if (report.getPaused()) {
      state = "paused";
    } else if (report.getWatchingMillis() > 0) {
      state = "new, only watches for " + (report.getWatchingMillis() + 999) / 1000 + " s more";
    } else {
      state = report.getUnderWayCount() == 0 ? "nothing under way" : "at work";
    }
    return "coordinator "
        + report.getCoordinatorNodeId()
        + " ("
        + state
        + ")  shard map "
        + report.getShardMapVersion()
        + "\n";
  }

  private static String nodes(List<PlacedNode> nodes) {
    Table table =
        new Table(
            "NODE", "ZONE", "STATE", "REPLICAS", "LEADS", "SIZE", "READS/S", "WRITES/S", "FREE");
    for (PlacedNode node : nodes) {
      table.row(
          node.getNodeId(),
          node.getZone().isEmpty() ? "-" : node.getZone(),
          (node.getAnswers() ? "up" : silence(node)) + (node.getDraining() ? ", draining" : ""),
          node.getReplicas(),
          node.getLeads(),
          ByteSize.rounded(node.getBytes()),
          node.getAnswers() ? Math.round(node.getReadsPerSecond()) : "-",
          node.getAnswers() ? Math.round(node.getWritesPerSecond()) : "-",
          node.getDiskTotalBytes() == 0 ? "-" : ByteSize.rounded(node.getDiskFreeBytes()));
    }
    return table.toString();
  }

  private static String silence(PlacedNode node) {
    String seconds = node.getSilentMillis() / 1000 + " s";
    return node.getLastHeardBy().isEmpty()
        ? "silent for at least " + seconds
        : "silent for " + seconds + ", last heard by " + node.getLastHeardBy();
  }

  private static String shards(List<PlacedShard> shards) {
    Table table = new Table("SHARD", "FROM", "SIZE", "READS/S", "WRITES/S", "GROUP", "REPLICAS");
    for (PlacedShard shard : shards) {
      table.row(
          shard.getShardId(),
          shard.getStart().isEmpty() ? "-" : KeyText.show(shard.getStart()),
          shard.getMeasured() ? ByteSize.rounded(shard.getBytes()) : "-",
          Math.round(shard.getReadsPerSecond()),
          Math.round(shard.getWritesPerSecond()),
          ShardText.group(shard.getGroup()),
          String.join(" ", shard.getNodeIdsList()));
    }
    return table.toString();
  }

  private static String steps(String title, List<PlacementStep> steps) {
    return list(title, steps.stream().map(PlacementText::step));
  }

  private static String step(PlacementStep step) {
    String since =
        step.getUnixMillis() == 0
            ? ""
            : Instant.ofEpochMilli(step.getUnixMillis()).truncatedTo(ChronoUnit.SECONDS) + "  ";
    return since + step.getAction() + ": " + step.getReason();
  }

  private static String list(String title, Stream<String> lines) {
    String text = lines.map(line -> "  " + line + "\n").collect(Collectors.joining());
    return text.isEmpty() ? "" : title + ":\n" + text;
  }
}
