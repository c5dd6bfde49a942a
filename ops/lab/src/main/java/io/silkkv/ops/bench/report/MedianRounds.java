package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.page.Statistic;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Joins measurements: the rounds of one system under one workload become one row per operation,
 * with the median round and the range of all. Faults are added up, and one invalid round makes its
 * rows invalid.
 */
public final class MedianRounds {
  private static final double NANOS_PER_MICRO = 1e3;

  private MedianRounds() {}

  /** What the rounds of one row share. */
  private record Key(String system, String workload, String op) {}

  /** All measurements of one call, in the order in which they were taken. */
  public static RunReport report(
      String command, String started, MachineFacts machine, List<Measurement> measurements) {
    Map<String, SystemFacts> systems = new LinkedHashMap<>();
    Map<Key, List<Measurement>> groups = new LinkedHashMap<>();
    List<RoundSeries> series = new ArrayList<>();
    for (Measurement one : measurements) {
      systems.putIfAbsent(one.system(), new SystemFacts(one.system(), one.options()));
      for (OpStatistics op : one.load().operations()) {
        groups
            .computeIfAbsent(
                new Key(one.system(), one.workload(), op.op().jsonName()), key -> new ArrayList<>())
            .add(one);
      }
      series.add(RoundSeries.of(one));
    }
    List<Row> rows = new ArrayList<>();
    groups.forEach((key, rounds) -> rows.add(row(key, rounds)));
    return new RunReport(command, started, machine, List.copyOf(systems.values()), rows, series);
  }

  private static Row row(Key key, List<Measurement> rounds) {
    Map<Metric, List<Double>> values = new EnumMap<>(Metric.class);
    Set<String> invalid = new LinkedHashSet<>();
    for (Measurement round : rounds) {
      invalid.addAll(round.load().invalidBecause());
      statistics(round, key.op())
          .forEach(
              (metric, value) -> values.computeIfAbsent(metric, _ -> new ArrayList<>()).add(value));
    }
    Map<Metric, Statistic> statistics = new EnumMap<>(Metric.class);
    values.forEach((metric, list) -> statistics.put(metric, metric.join(list)));
    return new Row(
        key.system(), key.workload(), key.op(), rounds.size(), List.copyOf(invalid), statistics);
  }

  private static Map<Metric, Double> statistics(Measurement round, String opName) {
    Map<Metric, Double> statistics = new EnumMap<>(Metric.class);
    OpStatistics op =
        round.load().operations().stream()
            .filter(each -> each.op().jsonName().equals(opName))
            .findAny()
            .orElseThrow();
    statistics.put(Metric.OFFERED_PER_S, round.load().open() ? op.offeredPerSecond() : Double.NaN);
    statistics.put(Metric.OPS_PER_S, op.opsPerSecond());
    statistics.put(Metric.P50_US, op.p50() / NANOS_PER_MICRO);
    statistics.put(Metric.P99_US, op.p99() / NANOS_PER_MICRO);
    statistics.put(Metric.WORST_P99_US, op.worstP99() / NANOS_PER_MICRO);
    statistics.put(Metric.P999_US, op.p999() / NANOS_PER_MICRO);
    statistics.put(Metric.MAX_US, op.max() / NANOS_PER_MICRO);
    statistics.put(Metric.ERRORS, (double) op.errors());
    statistics.put(Metric.UNANSWERED, (double) op.unanswered());
    statistics.put(Metric.ORACLE_MISMATCHES, (double) round.load().oracle().mismatches());
    statistics.putAll(round.statistics());
    return statistics;
  }
}
