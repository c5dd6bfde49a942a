package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.statistics.LoadResult;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * One system under one workload, measured once.
 *
 * @param round from 1; systems that take turns are measured several times
 * @param statistics beyond those of the load; absent or NaN is unknown
 * @param options what the system really ran with, for people
 */
public record Measurement(
    String system,
    String workload,
    int round,
    LoadResult load,
    Map<Metric, Double> statistics,
    Map<String, String> options) {
  public Measurement with(Map<Metric, Double> more) {
    Map<Metric, Double> all = new EnumMap<>(Metric.class);
    all.putAll(statistics);
    all.putAll(more);
    return new Measurement(system, workload, round, load, all, options);
  }

  public Measurement with(LoadResult other) {
    return new Measurement(system, workload, round, other, statistics, options);
  }

  public Measurement withWorkload(String name) {
    return new Measurement(system, name, round, load, statistics, options);
  }

  /** With more reasons why it must not be quoted. */
  public Measurement doubted(List<String> reasons) {
    return with(load.doubted(reasons));
  }

  /** NaN when it is unknown. */
  public double statistic(Metric metric) {
    return statistics.getOrDefault(metric, Double.NaN);
  }
}
