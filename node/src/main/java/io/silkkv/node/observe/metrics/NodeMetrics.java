package io.silkkv.node.observe.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The node's metrics in Prometheus' text format. A scrape takes one snapshot for each {@link
 * MetricFamilies}, so that its values describe the same moment. Thread-safe: scrapes take turns.
 */
public final class NodeMetrics implements AutoCloseable {
  private static final String TEXT = "text/plain; version=0.0.4";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final List<MetricFamilies<?>> families = new CopyOnWriteArrayList<>();

  /**
   * @param replicas whose statistics are shown
   */
  public NodeMetrics(ReplicaDirectory replicas) {
    EngineMeters.add(this, replicas);
    ReplicaMeters.add(this, replicas);
    families.add(RaftMeters.of(RaftMetrics::read));
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gc.bindTo(registry);
    of(() -> ReleaseVersion.RUNNING)
        .with("version", ReleaseVersion.RUNNING.release())
        .with("build", ReleaseVersion.RUNNING.build())
        .flag("build_info", running -> true);
  }

  /** Where libraries and small parts register their own meters. */
  public MeterRegistry registry() {
    return registry;
  }

  /** Declares metrics of the node as a whole. */
  public <T> MetricFamilies<T> of(Supplier<T> snapshot) {
    return by("", () -> Map.of("", snapshot.get()));
  }

  /** Declares metrics that each of several owners has, whom a label names. */
  public <T> MetricFamilies<T> by(String label, Supplier<Map<?, T>> snapshots) {
    MetricFamilies<T> added = new MetricFamilies<>(label, snapshots);
    families.add(added);
    return added;
  }

  /**
   * Metrics as of now.
   *
   * @param names of those that are wanted, as the {@code # TYPE} lines have them; all when there is
   *     none
   */
  public synchronized Scrape scrape(Set<String> names) {
    String ofNode = registered(names);
    List<Scrape> parts = families.stream().map(each -> each.scrape(names)).toList();
    return out -> {
      out.write(ofNode);
      for (Scrape part : parts) {
        part.writeTo(out);
      }
    };
  }

  private String registered(Set<String> names) {
    if (names.isEmpty()) {
      return registry.scrape();
    }
    // The registry knows counters and info metrics without their ending.
    Set<String> known = new HashSet<>(names);
    names.forEach(name -> known.add(name.replaceFirst("_(total|info)$", "")));
    return registry.scrape(TEXT, known);
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
