package io.silkkv.node.observe.console;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.silkkv.node.observe.console.Polled.Reading;
import io.silkkv.node.observe.diagnosis.ClusterMembers;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.node.observe.http.ConsoleData;
import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ConsoleHistory;
import io.silkkv.v1.ConsoleShards;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacedShard;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Recording;
import io.silkkv.v1.Sighting;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The whole cluster, for the pages that are open on this node. They share all answers, and a larger
 * cluster is asked less often. Thread-safe.
 */
public final class ClusterConsole implements ConsoleData {
  /** Nodes that are asked in a period, at most. */
  private static final int NODES_PER_PERIOD = 25;

  /** The key space is asked for every two periods, and a period later for each so many shards. */
  private static final int SHARDS_PER_PERIOD = 750;

  /** Nodes have this much of their recording in memory. */
  static final Duration LIVE = Duration.ofMinutes(5);

  /** At a time. Each holds an HTTP thread, and a part of every node's recording. */
  private static final int MAX_INQUIRIES = 2;

  /** Where the statistics come from. Each answer completes within seconds. */
  public interface Sources {
    CompletableFuture<NodeStatus> status(String nodeId);

    /** For the last minutes. */
    CompletableFuture<Recording> recent(String nodeId, GetRecordingRequest request);

    CompletableFuture<PlacementReport> placement(boolean withShards);

    /** What this node has learned from coordinators. */
    List<Sighting> sightings();

    /** For one inquiry. */
    Inquiry.Source recordings();
  }

  /** What a node is asked. It may answer while it cannot read its recording. */
  private record Member(Polled<NodeStatus> status, Polled<Inquiry.Answer> recent) {}

  /** The shards as JSON. */
  private record KeySpace(String withKeys, String withoutKeys) {}

  private final String self;
  private final Supplier<ShardMap> maps;
  private final Sources sources;
  private final InstantSource clock;
  private final LongSupplier nanoTime;

  /** One for each node of the map. */
  private final Map<String, Member> nodes = new ConcurrentHashMap<>();

  private final Polled<PlacementReport> plan;
  private final Polled<PlacementReport> measured;
  private final Polled<KeySpace> keySpace;
  private final Semaphore inquiries = new Semaphore(MAX_INQUIRIES);

  public ClusterConsole(
      String self,
      Supplier<ShardMap> maps,
      Sources sources,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.self = self;
    this.maps = maps;
    this.sources = sources;
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.plan = new Polled<>(() -> sources.placement(false), nanoTime);
    this.measured = new Polled<>(() -> sources.placement(true), nanoTime);
    this.keySpace = new Polled<>(() -> CompletableFuture.completedFuture(keySpace()), nanoTime);
  }

  @Override
  public String cluster(String chosenNode, boolean withKeys) {
    ShardMap map = maps.get();
    Duration interval =
        Intervals.PERIOD.multipliedBy(1 + (map.nodes().size() - 1) / NODES_PER_PERIOD);
    Map<String, Member> polled = new TreeMap<>();
    map.nodes()
        .forEach(
            node -> polled.put(node.nodeId(), nodes.computeIfAbsent(node.nodeId(), this::member)));
    nodes.keySet().retainAll(polled.keySet());
    List<CompletableFuture<Void>> answers = new ArrayList<>(List.of(plan.refresh(interval)));
    for (Member node : polled.values()) {
      answers.add(node.status.refresh(interval));
      answers.add(node.recent.refresh(interval));
    }
    answers.forEach(CompletableFuture::join);

    Map<String, Reading<NodeStatus>> statuses = new TreeMap<>();
    Map<String, Reading<Inquiry.Answer>> recordings = new TreeMap<>();
    polled.forEach((id, node) -> {
      statuses.put(id, node.status.reading(interval));
      recordings.put(id, node.recent.reading(interval));
    });
    Reading<PlacementReport> placement = plan.reading(interval);
    ConsoleView.Builder view =
        Overview.of(self, map, statuses, recordings, sources.sightings())
            .setUnixMillis(clock.millis())
            .setRefreshMillis((int) interval.toMillis())
            .setKeysShown(withKeys)
            .setPlacementProblem(placement.failure());
    if (placement.current()) {
      view.setPlacement(Objects.requireNonNull(placement.value()));
    }
    if (!withKeys) {
      KeyMask.mask(view);
    }
    return json(view.setRecent(recent(map, recordings, chosenNode, withKeys)));
  }

  private Member member(String nodeId) {
    return new Member(
        new Polled<>(() -> sources.status(nodeId), nanoTime),
        new Polled<>(() -> lastMinutes(nodeId), nanoTime));
  }

  /** Clocks count as equal unless the time of the call rules that out. */
  private CompletableFuture<Inquiry.Answer> lastMinutes(String nodeId) {
    long sent = clock.millis();
    return sources
        .recent(nodeId, ConsoleSeries.wanted().setFromMillisAgo(LIVE.toMillis()).build())
        .thenApply(found ->
            new Inquiry.Answer(
                found, Math.min(clock.millis(), Math.max(sent, found.getNowMillis()))));
  }

  /** A silent node's last answer still tells of the time before it. */
  private ConsoleHistory recent(
      ShardMap map,
      Map<String, Reading<Inquiry.Answer>> readings,
      String chosenNode,
      boolean withKeys) {
    Inquiry.Answer none = new Inquiry.Answer(Recording.getDefaultInstance(), 0);
    Inquiry.Source answers =
        (node, request) ->
            CompletableFuture.completedFuture(
                Objects.requireNonNullElse(
                    Objects.requireNonNull(readings.get(node)).value(), none));
    long now = clock.millis();
    long age =
        readings.values().stream()
            .filter(Reading::current)
            .mapToLong(reading -> reading.age().toMillis())
            .max()
            .orElse(0);
    ClusterMembers members = ClusterMembers.of(map);
    Inquiry inquiry = new Inquiry(members, answers, clock, withKeys);
    ConsoleSeries series = new ConsoleSeries(inquiry, members.nodes(), now - LIVE.toMillis(), now);
    ConsoleHistory.Builder recent = ConsoleHistory.newBuilder();
    series.addCurves(recent, chosenNode, now - age);
    series.addLogs(recent);
    return recent.build();
  }

  @Override
  public @Nullable String past(TimeRange timeRange, String chosenNode, boolean withKeys) {
    if (!inquiries.tryAcquire()) {
      return null;
    }
    try {
      long now = clock.millis();
      long to = Math.min(now, timeRange.untilMillis());
      long from = to - timeRange.millis();
      ClusterMembers members = ClusterMembers.of(maps.get());
      Inquiry inquiry = new Inquiry(members, sources.recordings(), clock, withKeys);
      ConsoleHistory.Builder history = ConsoleHistory.newBuilder();
      ConsoleSeries series = new ConsoleSeries(inquiry, members.nodes(), from, to);
      series.addCurves(history, chosenNode, now);
      Period period = timeRange.period();
      if (period != null) {
        series =
            new ConsoleSeries(inquiry, members.nodes(), period.fromMillis(), period.toMillis());
      }
      series.addLogs(history);
      return json(history.setReport(inquiry.why(from, to)));
    } finally {
      inquiries.release();
    }
  }

  @Override
  public String shards(boolean withKeys) {
    Duration interval = shardsInterval();
    measured.refresh(interval).join();
    // Pages that come together share the text, which may have a megabyte.
    keySpace.refresh(interval.dividedBy(2)).join();
    Reading<KeySpace> reading = keySpace.reading(interval);
    KeySpace texts = Objects.requireNonNull(reading.value(), reading.failure());
    return withKeys ? texts.withKeys : texts.withoutKeys;
  }

  private Duration shardsInterval() {
    return Intervals.PERIOD.multipliedBy(2 + maps.get().shards().size() / SHARDS_PER_PERIOD);
  }

  /** Without the coordinator's statistics, the map still says where each shard is. */
  private KeySpace keySpace() {
    Duration interval = shardsInterval();
    Reading<PlacementReport> reading = measured.reading(interval);
    PlacementReport report = reading.value();
    ShardMap map = maps.get();
    List<PlacedShard> shards =
        report != null && reading.current() && report.getShardsCount() > 0
            ? report.getShardsList()
            : map.shards().stream().map(ClusterConsole::unmeasured).toList();
    ConsoleShards.Builder all =
        ConsoleShards.newBuilder().setRefreshMillis((int) interval.toMillis());
    for (PlacedShard shard : shards) {
      // Each shard ends where the next starts. A cut by hand says nothing about its replicas.
      all.addShards(
          shard.toBuilder()
              .clearEnd()
              .setByHand(map.held(shard.getShardId()) || map.pinned(shard.getShardId())));
    }
    return new KeySpace(json(all), json(KeyMask.masked(all.build())));
  }

  private static PlacedShard unmeasured(Shard shard) {
    return PlacedShard.newBuilder()
        .setShardId(shard.shardId())
        .setStart(shard.start())
        .setGroup(shard.groupId().getLeastSignificantBits())
        .addAllNodeIds(shard.replicas().stream().map(ReplicaRef::nodeId).toList())
        .build();
  }

  private static String json(MessageOrBuilder message) {
    try {
      return JsonFormat.printer()
          .alwaysPrintFieldsWithNoPresence()
          .omittingInsignificantWhitespace()
          .print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a message without a JSON form", e);
    }
  }
}
