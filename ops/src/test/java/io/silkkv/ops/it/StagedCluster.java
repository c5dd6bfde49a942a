package io.silkkv.ops.it;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.silkkv.node.observe.console.ClusterConsole;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Recording;
import io.silkkv.v1.Sighting;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What three nodes with 4,000 shards would tell a console, with markup wherever text can be. */
final class StagedCluster implements ClusterConsole.Sources {
  static final String MARKUP = "<img src=x onerror=alert(1)>";
  static final String ODD_NODE = "<b>n3</b>";
  static final int SHARDS = 4_000;

  private static final List<String> NODES = List.of("n1", "n2", ODD_NODE);

  private static final String STATUS =
      """
      ready: true uptime_millis: 7300000 problems: 'MARKUP' io {policy: 'fixed:200000000'}
      disk {total_bytes: 900000000000 free_bytes: 500000000000}
      """;

  private static final String LATELY =
      """
      events {kind: 'leader_changed' shard_id: 2 details {name: 'leader' value: 'MARKUP'}}
      slow_calls {line: 'call=write key="MARKUP" outcome=ok total_ms=180.0 log_sync_ms=170.0 other_ms=10.0'}
      """;

  private static final String PLAN =
      """
      coordinator_node_id: 'n1'
      under_way {action: 'move shard 17 from n1 to n2' reason: 'n1 is fuller' bytes: 400000000}
      planned {action: 'split shard 9 at "MARKUP"' reason: 'it is too large'}
      notes {text: 'shard 12 cannot be split: MARKUP' important: true}
      recent {action: 'merge shards 4 and 5' reason: 'both are small' unix_millis: 1700000000000}
      """;

  private static final String CALM =
      """
      uptime_millis: 7000000 reads: 900 writes: 100 write_p99: 0.004 fsync: 0.001
      cpu_used: 0.6 cpu_limit: 4 cpu_wait: 0 gc: 0.004 longest_gc: 0.006
      """;

  private static final String SLOW =
      """
      write_p99: 0.4 fsync: 0.2 slow_calls: 100 slowest: 0.5
      slow_seconds {key: 'log_sync' value: 60} busiest {key: 'MARKUP' count: 500}
      """;

  private static final String MARKED =
      """
      kind: 'node_slow' details {name: 'node' value: 'n1'} details {name: 'reason' value: 'disk'}
      details {name: 'detail' value: 'log syncs take 200 ms'}
      """;

  private final long incidentMillis = InstantSource.system().millis() - 600_000;

  final Set<String> down = ConcurrentHashMap.newKeySet();

  final ShardMap map =
      ShardMap.initial(
          new UUID(0x6f1c2a4e00004000L, 1),
          IntStream.range(0, NODES.size())
              .mapToObj(i ->
                  new NodeInfo(
                      NODES.get(i), "127.0.0.1:1" + i, "127.0.0.1:2" + i, "127.0.0.1:3" + i))
              .toList(),
          Stream.concat(
                  Stream.of(MARKUP),
                  IntStream.range(2, SHARDS).mapToObj(i -> "customer/%05d/".formatted(i)))
              .map(ByteString::copyFromUtf8)
              .toList(),
          3);

  private static void read(String text, Message.Builder into) {
    try {
      TextFormat.merge(text.replace("MARKUP", MARKUP), into);
    } catch (TextFormat.ParseException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public CompletableFuture<NodeStatus> status(String nodeId) {
    NodeStatus.Builder status = NodeStatus.newBuilder();
    read(STATUS, status);
    if (nodeId.equals("n1")) {
      long taken = InstantSource.system().millis() - Duration.ofMinutes(330).toMillis();
      status.getBackupsBuilder().setVersion(1).setBackupUnixMillis(taken);
      map.groups()
          .forEach(group ->
              status.addGroupsBuilder().setNumber(group.number()).setRole("LEADER").setWhole(true));
    }
    return answer(nodeId, status.build());
  }

  private <T> CompletableFuture<T> answer(String nodeId, T answer) {
    return down.contains(nodeId)
        ? CompletableFuture.failedFuture(
            Status.UNAVAILABLE.withDescription("Connection refused").asException())
        : CompletableFuture.completedFuture(answer);
  }

  @Override
  public CompletableFuture<Recording> recent(String nodeId, GetRecordingRequest request) {
    Recording.Builder recent = recording(nodeId, request).clearEvents();
    read(LATELY, recent);
    recent.getEventsBuilder(0).setUnixMillis(incidentMillis + 590_000);
    recent.getSlowCallsBuilder(0).setUnixMillis(incidentMillis + 590_000);
    return answer(nodeId, recent.build());
  }

  @Override
  public List<Sighting> sightings() {
    return List.of();
  }

  @Override
  public Inquiry.Source recordings() {
    return (node, request) -> {
      Recording found = recording(node, request).build();
      return CompletableFuture.completedFuture(new Inquiry.Answer(found, found.getNowMillis()));
    };
  }

  /** Ten minutes ago, n1's disk was slow for 20 s, and a key was busy. */
  private Recording.Builder recording(String node, GetRecordingRequest request) {
    long now = InstantSource.system().millis();
    Recording.Builder recording = Recording.newBuilder().setNowMillis(now).setKeysShown(true);
    long step = Math.max(2_000, request.getFromMillisAgo() / 1_000);
    long from = (now - request.getFromMillisAgo()) / step * step;
    for (long end = from; end <= now - Math.max(0, request.getToMillisAgo()); end += step) {
      Interval.Builder interval = recording.addIntervalsBuilder().setEndMillis(end).setMillis(step);
      read(CALM, interval);
      if (node.equals("n1") && Math.abs(end - incidentMillis) <= 10_000) {
        read(SLOW, interval);
      }
    }
    if (node.equals("n1")) {
      read(MARKED, recording.addEventsBuilder().setUnixMillis(incidentMillis));
    }
    return recording;
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    PlacementReport.Builder report = PlacementReport.newBuilder();
    read(PLAN, report);
    if (!down.isEmpty()) {
      report.addAlarms("too many nodes are silent: " + down);
    }
    Random random = new Random(1);
    for (Shard shard : withShards ? map.shards() : List.<Shard>of()) {
      report
          .addShardsBuilder()
          .setShardId(shard.shardId())
          .setStart(shard.start())
          .addAllNodeIds(NODES)
          .setLeaderNodeId("n1")
          .setMeasured(true)
          .setBytes((100L + random.nextInt(200) + shard.shardId() / 20) << 20)
          .setReadsPerSecond(shard.shardId() == 2_500 ? 2_000 : random.nextInt(20));
    }
    return CompletableFuture.completedFuture(report.build());
  }
}
