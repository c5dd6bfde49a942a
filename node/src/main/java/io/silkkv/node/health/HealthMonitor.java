package io.silkkv.node.health;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.latency.Pauses;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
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
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Feeds this node's {@link Judge}, and publishes its verdicts. It asks the neighbours only while
 * one of them or this node has work, or looks slow.
 *
 * <p>It has its own thread, because it measures how late that thread wakes, and must go on while a
 * disk holds up the others. Thread-safe.
 */
public final class HealthMonitor extends PeerHealthGrpc.PeerHealthImplBase
    implements AutoCloseable {
  /** Meets all phases of a CPU quota, whose period is usually 100 ms. */
  private static final long TICK_NANOS = Judge.PERIOD.toNanos() / 8;

  /** Longer than it takes to find a cut link, which may be why the work has stopped. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MOST_NEIGHBOURS = 32;

  private final String nodeId;
  private final ShardMapHolder maps;
  private final PeerClient peers;
  private final BiConsumer<String, Map<String, String>> events;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService thread;
  private final RoundTrips roundTrips = new RoundTrips();
  private final Runnable tick = new PeriodicTask("the health monitor", this::tick);

  /** Written by the thread. */
  private volatile DelayReport report = DelayReport.getDefaultInstance();

  /** Written by the thread. */
  private volatile String problem = "";

  /** Until when a neighbour wants this node's round trips; written by event loops. */
  private volatile long wantedUntil;

  // Below: confined to the thread, once started.
  private final Judge judge;
  private final Sensors sensors;
  private LongSupplier calls = () -> 0;
  private Runnable whenUnfit = () -> {};
  private Pauses pauses = new Pauses(now -> 0);
  private List<String> neighbours = List.of();
  private long mapVersion = -1;
  private long tickDue;
  private long sampledAt;
  private long activeUntil;
  private long lastCalls;
  private boolean asked;

  /**
   * @param events takes the kind and the details of each change of the verdict
   */
  public HealthMonitor(
      String nodeId,
      int floorMillis,
      Sensors sensors,
      ShardMapHolder maps,
      PeerClient peers,
      BiConsumer<String, Map<String, String>> events,
      Platform platform) {
    this.nodeId = nodeId;
    this.judge = new Judge(nodeId, floorMillis);
    this.sensors = sensors;
    this.maps = maps;
    this.peers = peers;
    this.events = events;
    this.nanoTime = platform.nanoTime();
    this.thread = platform.timer("silkkv-health");
    this.wantedUntil = nanoTime.getAsLong();
  }

  /** From its {@link #start} on, it compares which writes these replicas refuse. */
  public void watch(ReplicaDirectory replicas) {
    sensors.watch(replicas::replicas);
  }

  /**
   * Begins to judge.
   *
   * @param calls counts the calls of clients
   * @param whenUnfit runs after each verdict by which leads should move; must not wait
   * @param pauses gets the ticks of this monitor's timer
   */
  public void start(LongSupplier calls, Runnable whenUnfit, Pauses pauses) {
    this.pauses = pauses;
    this.calls = calls;
    this.whenUnfit = whenUnfit;
    tickDue = nanoTime.getAsLong();
    sampledAt = tickDue;
    activeUntil = tickDue;
    thread.execute(tick);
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

  /** A leader here gave up because its log stalled. Returns at once. */
  public void abdicated() {
    thread.execute(() -> judge.abdicated(nanoTime.getAsLong()));
  }

  @Override
  public void getDelays(GetDelaysRequest request, StreamObserver<DelayReport> out) {
    if (request.getMeasureLinks()) {
      wantedUntil = nanoTime.getAsLong() + LINGER_NANOS;
    }
    out.onNext(report);
    out.onCompleted();
  }

  private void tick() {
    long now = nanoTime.getAsLong();
    // Each tick that a pause has swallowed counts, like each call that came meanwhile.
    do {
      sensors.ticked(Math.max(0, now - tickDue));
      tickDue += TICK_NANOS;
    } while (now - tickDue >= 0);
    var unused = thread.schedule(tick, tickDue - now, TimeUnit.NANOSECONDS);
    pauses.ticked(now, tickDue);
    long length = now - sampledAt;
    if (length > Judge.PERIOD.toNanos() - TICK_NANOS / 2) {
      sampledAt = now;
      round(now, sensors.sample(length, asked));
    }
  }

  private void round(long now, Sample sample) {
    followMap();
    HealthStatus before = verdict();
    report = judge.judge(now, sample, asked);
    problem = judge.problem();
    if (Evacuation.isDue(verdict())) {
      whenUnfit.run();
    }
    announce(before, verdict());
    long called = calls.getAsLong();
    if (called != lastCalls || sample.logSync() != Sample.NONE || judge.isSuspect()) {
      activeUntil = now + LINGER_NANOS;
    }
    lastCalls = called;
    boolean active = now - activeUntil < 0;
    asked = active || now - wantedUntil < 0;
    if (asked) {
      GetDelaysRequest request = GetDelaysRequest.newBuilder().setMeasureLinks(active).build();
      neighbours.forEach(neighbour -> ask(neighbour, request));
    }
  }

  /** The call's deadline bounds how many are under way. A failure counts as silence. */
  private void ask(String neighbour, GetDelaysRequest request) {
    long sent = nanoTime.getAsLong();
    var unused =
        peers
            .delays(neighbour, request)
            .whenComplete(
                (answer, failure) ->
                    roundTrips.add(neighbour, nanoTime.getAsLong() - sent, failure == null))
            .thenAcceptAsync(
                answer ->
                    judge.heard(neighbour, answer, Sensors.millis(nanoTime.getAsLong() - sent)),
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
              .limit(MOST_NEIGHBOURS)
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
    thread.shutdownNow();
  }
}
