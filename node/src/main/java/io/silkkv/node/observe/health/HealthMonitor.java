package io.silkkv.node.observe.health;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.leader.LeaderEviction;
import io.silkkv.node.cluster.view.ClusterView;
import io.silkkv.node.cluster.view.Heard;
import io.silkkv.node.observe.sample.NodeSample;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds this node's {@link SlowNodeDetector} with samples, and with what the {@link ClusterView}
 * has heard. It publishes the verdicts, and works on the thread of the {@code NodeSampler}.
 * Thread-safe.
 */
public final class HealthMonitor extends PeerHealthGrpc.PeerHealthImplBase
    implements AutoCloseable {
  /** For so long after its last work, a node is still busy. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_NEIGHBOURS = 32;

  /**
   * What it works with once the node runs.
   *
   * @param thread that of the samples
   * @param calls counts the calls of clients
   * @param whenUnfit runs after each verdict by which leaderships should move; must not wait
   */
  public record Feed(
      Executor thread, HealthSampler sensors, LongSupplier calls, Runnable whenUnfit) {}

  private final String nodeId;
  private final ClusterView view;
  private final BiConsumer<String, Map<String, String>> events;
  private final LongSupplier nanoTime;
  private final RoundTrips roundTrips = new RoundTrips();

  /** Null before the start, and after the end. */
  private volatile @Nullable Feed feed;

  /** Written by the thread. */
  private volatile DelayReport report = DelayReport.getDefaultInstance();

  /** Written by the thread. */
  private volatile String problem = "";

  // Below: confined to the thread, once started.
  private final SlowNodeDetector judge;
  private @Nullable NodeSample last;
  private List<String> neighbours = List.of();

  private long activeUntil;
  private long lastCalls;
  private boolean busy;

  /**
   * @param events takes the kind and the details of each change of the verdict
   */
  public HealthMonitor(
      String nodeId,
      int floorMillis,
      ClusterView view,
      BiConsumer<String, Map<String, String>> events,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.judge = new SlowNodeDetector(nodeId, floorMillis);
    this.view = view;
    this.events = events;
    this.nanoTime = nanoTime;
    this.activeUntil = nanoTime.getAsLong();
  }

  /** From now on it judges the samples that it gets. */
  public void start(Feed given) {
    feed = given;
  }

  /** Whether the node has had work lately, or looks slow. For the thread of the samples. */
  public boolean isBusy() {
    return busy;
  }

  /** What the neighbours need for their verdicts. */
  public DelayReport report() {
    return report;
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
    listen();
    HealthStatus before = verdict();
    report = judge.judge(now, sample);
    problem = judge.problem();
    if (LeaderEviction.isDue(verdict())) {
      fed.whenUnfit.run();
    }
    announce(before, verdict());
    long called = fed.calls.getAsLong();
    if (called != lastCalls || sample.logSync() != HealthSample.NONE || judge.isSuspect()) {
      activeUntil = now + LINGER_NANOS;
    }
    lastCalls = called;
    busy = now - activeUntil < 0;
  }

  private void listen() {
    List<String> all = view.neighbours();
    List<String> compared = all.subList(0, Math.min(all.size(), MAX_NEIGHBOURS));
    if (!compared.equals(neighbours)) {
      neighbours = compared;
      judge.compareWith(compared);
    }
    for (String neighbour : compared) {
      Heard heard = view.heard(neighbour);
      if (heard != null) {
        roundTrips.add(neighbour, heard.roundTripNanos());
        judge.heard(neighbour, heard.delays(), HealthSampler.millis(heard.roundTripNanos()));
      } else if (!view.statuses().containsKey(neighbour)) {
        roundTrips.miss(neighbour);
        if (view.isSilent(neighbour)) {
          judge.silent(neighbour);
        }
      }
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
