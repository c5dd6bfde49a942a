package io.silkkv.node.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.version.Version;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The node's metrics in Prometheus' text format. Figures of a replica are taken once per scrape, so
 * that all of them describe the same moment. Thread-safe: scrapes take turns.
 */
public final class NodeMetrics implements AutoCloseable {
  private static final String TEXT = "text/plain; version=0.0.4";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final List<Families<?>> families;

  /** What counters read. The registry lets go of it, and a counter that lost it stands still. */
  private final List<LongSupplier> counted = new CopyOnWriteArrayList<>();

  /**
   * @param replicas whose figures are shown
   */
  public NodeMetrics(ReplicaDirectory replicas) {
    families =
        List.of(
            EngineMeters.of(replicas),
            GroupMeters.of(replicas),
            RaftMeters.of(RaftMetrics::read),
            ReplicaMeters.of(replicas),
            GroupMeters.ofLogs(replicas));
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gc.bindTo(registry);
    Gauge.builder("silkkv.build.info", () -> 1)
        .description("The release and build that this node runs")
        .tags("version", Version.RUNNING.release(), "build", Version.RUNNING.build())
        .register(registry);
  }

  /** Where other parts register their own meters. */
  public MeterRegistry registry() {
    return registry;
  }

  /** Shows a figure that grows and shrinks. */
  public void gauge(String name, String description, LongSupplier value) {
    Gauge.builder(name, value::getAsLong).description(description).register(registry);
  }

  /** Shows a figure that only grows. */
  public void counter(String name, String description, LongSupplier value) {
    counted.add(value);
    FunctionCounter.builder(name, value, LongSupplier::getAsLong)
        .description(description)
        .register(registry);
  }

  /**
   * Shows times as buckets.
   *
   * @param name in Prometheus' form
   * @param bounds upper bounds of the buckets in seconds
   */
  public void histogram(
      String name, String description, List<Double> bounds, Supplier<List<Distribution>> values) {
    registry
        .getPrometheusRegistry()
        .register(
            () -> {
              HistogramSnapshot.Builder all =
                  HistogramSnapshot.builder().name(name).help(description);
              for (Distribution each : values.get()) {
                all.dataPoint(
                    HistogramSnapshot.HistogramDataPointSnapshot.builder()
                        .labels(labels(each))
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, each.counts()))
                        .sum(each.sumSeconds())
                        .build());
              }
              return all.build();
            });
  }

  private static Labels labels(Distribution times) {
    Labels.Builder labels = Labels.builder();
    times.labels().forEach(labels::label);
    return labels.build();
  }

  /**
   * Times of one series.
   *
   * @param counts in each bucket alone
   */
  public record Distribution(Map<String, String> labels, List<Long> counts, double sumSeconds) {}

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
