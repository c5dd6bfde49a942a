package io.silkkv.ops.bench.system;

import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Metric;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What SilkKV's nodes said about their replicas of the data shards, a second apart.
 *
 * @param samples the first is from the beginning of a load; each by node, of those that answered
 */
public record ReplicaSamples(List<Map<String, Replica>> samples) {
  /** Of a system that does not tell. */
  public static final ReplicaSamples NONE = new ReplicaSamples(List.of());

  /**
   * One node's answer.
   *
   * @param debt bytes that compaction has yet to write
   * @param background bytes that flushes and compactions have moved since its start
   */
  public record Replica(long applied, long debt, long background, BacklogTrend.Point levels) {}

  /** These and later ones, whose first sample is as old as the last of these. */
  public ReplicaSamples then(ReplicaSamples later) {
    return new ReplicaSamples(
        Stream.concat(samples.stream(), later.samples.stream().skip(1)).toList());
  }

  /** Of the node that keeps up worst. */
  public BacklogTrend trend() {
    return byNode()
        .map(own -> BacklogTrend.of(own.stream().map(Replica::levels).toList()))
        .reduce(BacklogTrend::worse)
        .orElse(samples.isEmpty() ? BacklogTrend.UNKNOWN : BacklogTrend.of(List.of()));
  }

  /** Of a load that lasted so long. */
  public Map<Metric, Double> statistics(int seconds) {
    OptionalDouble debt = byNode().mapToDouble(own -> (double) last(own).debt()).max();
    OptionalDouble moved =
        byNode()
            .mapToDouble(own -> (double) (last(own).background() - own.get(0).background()))
            .average();
    OptionalDouble lag =
        samples.stream()
            .filter(sample -> sample.size() > 1)
            .map(sample -> sample.values().stream().mapToLong(Replica::applied).summaryStatistics())
            .mapToDouble(applied -> (double) (applied.getMax() - applied.getMin()))
            .max();
    return Map.of(
        Metric.DEBT_BYTES_END,
        debt.orElse(Double.NaN),
        Metric.BACKGROUND_BYTES_PER_S,
        moved.orElse(Double.NaN) / seconds,
        Metric.FOLLOWER_LAG,
        lag.orElse(Double.NaN));
  }

  private Stream<List<Replica>> byNode() {
    return samples.stream()
        .flatMap(sample -> sample.entrySet().stream())
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())))
        .values()
        .stream();
  }

  private static Replica last(List<Replica> own) {
    return own.getLast();
  }
}
