package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Statistic;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * One system under one workload, seen through one operation.
 *
 * @param op lower-case name of the operation
 * @param rounds how many rounds the statistics stand for, from 1 on
 * @param invalid why the statistics must not be quoted; empty when they may be
 * @param statistics what was measured; absent is unknown
 */
public record Row(
    String system,
    String workload,
    String op,
    int rounds,
    List<String> invalid,
    Map<Metric, Statistic> statistics) {

  public Row {
    invalid = List.copyOf(invalid);
    // An EnumMap keeps the order of the file.
    Map<Metric, Statistic> ordered = new EnumMap<>(Metric.class);
    ordered.putAll(statistics);
    statistics = Collections.unmodifiableMap(ordered);
  }

  public boolean valid() {
    return invalid.isEmpty();
  }

  /** The statistic, or {@link Statistic#UNKNOWN}. */
  public Statistic statistic(Metric metric) {
    return statistics.getOrDefault(metric, Statistic.UNKNOWN);
  }

  /** The statistic with its unit. */
  public Cell cell(Metric metric) {
    return Cell.of(metric.unit(), statistic(metric).value(), invalid);
  }
}
