package io.silkkv.node.console;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.silkkv.node.admin.ConsoleData;
import io.silkkv.node.console.Polled.Reading;
import io.silkkv.node.diagnosis.Inquiry;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.diagnosis.Members;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ConsoleShards;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.PlacedShard;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Vitals;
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

  private static final int KEY_BYTES = 128;

  /** At a time. Each holds an HTTP thread, and a part of every node's recording. */
  private static final int MOST_INQUIRIES = 2;

  /** Where the figures come from. Each answer completes within seconds. */
  public interface Sources {
    CompletableFuture<Vitals> vitals(String nodeId);

    CompletableFuture<PlacementReport> placement(boolean withShards);

    /** For one inquiry. */
    Inquiry.Source recordings();
  }

  private final String self;
  private final Supplier<ShardMap> maps;
  private final Sources sources;
  private final InstantSource clock;
  private final LongSupplier nanoTime;

  /** One for each node of the map. */
  private final Map<String, Polled<Vitals>> nodes = new ConcurrentHashMap<>();

  private final Polled<PlacementReport> plan;
  private final Polled<PlacementReport> measured;
  private final Polled<String> keySpace;
  private final Semaphore inquiries = new Semaphore(MOST_INQUIRIES);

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
    Map<String, Polled<Vitals>> polled = new TreeMap<>();
    for (NodeInfo node : map.nodes()) {
      polled.put(
          node.nodeId(),
          nodes.computeIfAbsent(
              node.nodeId(), id -> new Polled<>(() -> sources.vitals(id), nanoTime)));
    }
    nodes.keySet().retainAll(polled.keySet());
    List<CompletableFuture<Void>> answers = new ArrayList<>(List.of(plan.refresh(interval)));
    polled.values().forEach(node -> answers.add(node.refresh(interval)));
    answers.forEach(CompletableFuture::join);

    Map<String, Reading<Vitals>> readings = new TreeMap<>();
    polled.forEach((id, node) -> readings.put(id, node.reading(interval)));
    Reading<PlacementReport> placement = plan.reading(interval);
    ConsoleView.Builder view =
        Overview.of(map, readings, chosenNode)
            .setNodeId(self)
            .setUnixMillis(clock.millis())
            .setRefreshMillis((int) interval.toMillis())
            .setKeysShown(withKeys)
            .setPlacementProblem(placement.failure());
    if (placement.current()) {
      view.setPlacement(Objects.requireNonNull(placement.value()));
    }
    if (!withKeys) {
      Redaction.apply(view);
    }
    return json(view);
  }

  @Override
  public @Nullable String past(Stretch stretch, String chosenNode, boolean withKeys) {
    if (!inquiries.tryAcquire()) {
      return null;
    }
    try {
      long to = clock.millis() - stretch.agoMillis();
      Inquiry inquiry = new Inquiry(Members.of(maps.get()), sources.recordings(), clock, withKeys);
      return json(ConsolePast.of(inquiry, to - stretch.millis(), to, chosenNode));
    } finally {
      inquiries.release();
    }
  }

  @Override
  public String shards() {
    Duration interval = shardsInterval();
    measured.refresh(interval).join();
    // Pages that come together share the text, which may have a megabyte.
    keySpace.refresh(interval.dividedBy(2)).join();
    Reading<String> text = keySpace.reading(interval);
    return Objects.requireNonNull(text.value(), text.failure());
  }

  private Duration shardsInterval() {
    return Intervals.PERIOD.multipliedBy(2 + maps.get().shards().size() / SHARDS_PER_PERIOD);
  }

  /** Without the coordinator's figures, the map still says where each shard is. */
  private String keySpace() {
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
              .setStart(cut(shard.getStart()))
              .clearEnd()
              .setByHand(map.held(shard.getShardId()) || map.pinned(shard.getShardId())));
    }
    return json(all);
  }

  private static ByteString cut(ByteString key) {
    return key.substring(0, Math.min(key.size(), KEY_BYTES));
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
