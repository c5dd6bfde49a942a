package io.silkkv.node.observe.health;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.leader.LeaderEviction;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.GetDelaysRequest;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.PeerHealthGrpc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds this node's {@link SlowNodeDetector} with samples, and publishes its verdicts. It asks the
 * neighbours only while one of them or this node has work, looks slow, or reaches no leader. It
 * works on the thread of the {@code NodeSampler}. Thread-safe.
 */
public final class HealthMonitor extends PeerHealthGrpc.PeerHealthImplBase
    implements AutoCloseable {
  /** Longer than it takes to find a cut link, which may be why the work has stopped. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_NEIGHBOURS = 32;

  /**
   * What it works with once the node runs.
   *
   * @param thread that of the samples
   * @param calls counts the calls of clients
   * @param alone whether the node reaches no leader
   * @param whenUnfit runs after each verdict by which leaderships should move; must not wait
   */
  public record Feed(
      Executor thread,
      HealthSampler sensors,
      LongSupplier calls,
      BooleanSupplier alone,
      Runnable whenUnfit) {}

  private final String nodeId;
  private final ShardMapHolder maps;
  private final PeerClient peers;
  private final BiConsumer<String, Map<String, String>> events;
  private final LongSupplier nanoTime;
  private final RoundTrips roundTrips = new RoundTrips();

  /** Null before the start, and after the end. */
  private volatile @Nullable Feed feed;

  /** Written by the thread. */
  private volatile DelayReport report = DelayReport.getDefaultInstance();

  /** Written by the thread. */
  private volatile String problem = "";

  /** Until when a neighbour wants this node's round trips; written by event loops. */
  private volatile long wantedUntil;

  // Below: confined to the thread, once started.
  private final SlowNodeDetector judge;
  private @Nullable NodeSample last;
  private List<String> neighbours = List.of();
  private long mapVersion = -1;
  private long activeUntil;
  private long lastCalls;
  private boolean asked;

  /**
   * @param events takes the kind and the details of each change of the verdict
   */
  public HealthMonitor(
      String nodeId,
      int floorMillis,
      ShardMapHolder maps,
      PeerClient peers,
      BiConsumer<String, Map<String, String>> events,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.judge = new SlowNodeDetector(nodeId, floorMillis);
    this.maps = maps;
    this.peers = peers;
    this.events = events;
    this.nanoTime = nanoTime;
    this.wantedUntil = nanoTime.getAsLong();
    this.activeUntil = wantedUntil;
  }

  /** From now on it judges the samples that it gets. */
  public void start(Feed given) {
    feed = given;
  }

  /** Whether it compares this node with others at present. For the thread of the samples. */
  public boolean isComparing() {
    return asked;
  }

  /** The latest verdict. */
  public HealthStatus verdict() {
    return report.getHealth();
  }

  /** A fault of its own disks or engines that keeps this node from serving; else empty. */
  public String problem() {
    return problem;
  }

  public RoundTrips roundTrips() {
    return roundTrips;
  }

  /** A leader here stepped down because its log stalled. Returns at once. */
  public void abdicated() {
    Feed fed = feed;
    if (fed != null) {
      fed.thread.execute(() -> judge.abdicated(nanoTime.getAsLong()));
    }
  }

  @Override
  public void getDelays(GetDelaysRequest request, StreamObserver<DelayReport> out) {
    if (request.getMeasureLinks()) {
      wantedUntil = nanoTime.getAsLong() + LINGER_NANOS;
    }
    out.onNext(report);
    out.onCompleted();
  }

  /** Judges the time since the sample before. */
  public void read(NodeSample sample) {
    Feed fed = feed;
    NodeSample before = last;
    last = sample;
    if (fed != null && before != null) {
      round(fed, sample.nanos(), fed.sensors.between(before, sample));
    }
  }

  private void round(Feed fed, long now, HealthSample sample) {
    followMap();
    HealthStatus before = verdict();
    report = judge.judge(now, sample, asked);
    problem = judge.problem();
    if (LeaderEviction.isDue(verdict())) {
      fed.whenUnfit.run();
    }
    announce(before, verdict());
    long called = fed.calls.getAsLong();
    if (called != lastCalls
        || sample.logSync() != HealthSample.NONE
        || judge.isSuspect()
        || fed.alone.getAsBoolean()) {
      activeUntil = now + LINGER_NANOS;
    }
    lastCalls = called;
    boolean active = now - activeUntil < 0;
    asked = active || now - wantedUntil < 0;
    if (asked) {
      GetDelaysRequest request = GetDelaysRequest.newBuilder().setMeasureLinks(active).build();
      neighbours.forEach(neighbour -> ask(neighbour, request, fed.thread));
    }
  }

  /** The call's deadline bounds how many are under way. A failure counts as silence. */
  private void ask(String neighbour, GetDelaysRequest request, Executor thread) {
    long sent = nanoTime.getAsLong();
    var _ =
        peers
            .delays(neighbour, request)
            .whenComplete((answer, failure) ->
                roundTrips.add(neighbour, nanoTime.getAsLong() - sent, failure == null))
            .thenAcceptAsync(
                answer ->
                    judge.heard(
                        neighbour, answer, HealthSampler.millis(nanoTime.getAsLong() - sent)),
                thread);
  }

  private void followMap() {
    ShardMap map = maps.map();
    if (maps.confirmed() && map.version() != mapVersion) {
      mapVersion = map.version();
      neighbours =
          map.groups().stream()
              .filter(group -> group.replicaOn(nodeId) != null)
              .flatMap(group -> group.replicas().stream().map(ReplicaRef::nodeId))
              .filter(other -> !other.equals(nodeId))
              .distinct()
              .limit(MAX_NEIGHBOURS)
              .toList();
      judge.compareWith(neighbours);
    }
  }

  private void announce(HealthStatus before, HealthStatus after) {
    if (!before.getSlow().equals(after.getSlow())) {
      boolean slow = !after.getSlow().isEmpty();
      Map<String, String> details = new LinkedHashMap<>();
      details.put("node", nodeId);
      details.put("reason", (slow ? after : before).getSlow());
      if (slow) {
        details.put("detail", after.getDetail());
      }
      events.accept(slow ? "node_slow" : "node_slow_ended", details);
    }
    announceLinks("link_cut", after, before);
    announceLinks("link_cut_ended", before, after);
  }

  private void announceLinks(String kind, HealthStatus with, HealthStatus without) {
    for (String other : with.getCutOffFromList()) {
      if (!without.getCutOffFromList().contains(other)) {
        events.accept(kind, new TreeMap<>(Map.of("node", nodeId, "to", other)));
      }
    }
  }

  @Override
  public void close() {
    feed = null;
  }
}
