package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One system under one workload, measured once.
 *
 * @param system name as on the command line, e.g. {@code silkkv-silk}
 * @param workload name as on the command line, e.g. {@code burst}
 * @param round from 1; systems that take turns are measured several times
 * @param figures beyond those of the load and the process; absent or NaN is unknown
 * @param effectiveOptions what the system really ran with, for people
 * @param seconds what was watched beside the load
 */
public record Measurement(
    String system,
    String workload,
    int round,
    LoadResult load,
    ProcessFigures process,
    Map<Metric, Double> figures,
    SortedMap<String, String> effectiveOptions,
    Watched seconds) {

  /**
   * One value per second from the start of the measured phase; empty where nobody watched.
   *
   * @param io bytes by class of traffic (client, log, replication, flush, l0, deep, read...)
   * @param standstills longest time for which a processor of the machine ran nothing at all, in
   *     nanoseconds
   */
  public record Watched(
      SortedMap<String, List<Double>> io, List<Long> standstills, Backlog backlog) {
    public static Watched of(SortedMap<String, List<Double>> io) {
      return new Watched(io, List.of(), Backlog.UNKNOWN);
    }
  }

  public Measurement with(Map<Metric, Double> more) {
    Map<Metric, Double> all = new EnumMap<>(Metric.class);
    all.putAll(figures);
    all.putAll(more);
    return new Measurement(system, workload, round, load, process, all, effectiveOptions, seconds);
  }

  public Measurement with(LoadResult other) {
    return new Measurement(
        system, workload, round, other, process, figures, effectiveOptions, seconds);
  }

  public Measurement with(Watched seen) {
    return new Measurement(system, workload, round, load, process, figures, effectiveOptions, seen);
  }

  public Measurement withWorkload(String name) {
    return new Measurement(system, name, round, load, process, figures, effectiveOptions, seconds);
  }

  public Measurement withOption(String name, Object value) {
    SortedMap<String, String> options = new TreeMap<>(effectiveOptions);
    options.put(name, value.toString());
    return new Measurement(system, workload, round, load, process, figures, options, seconds);
  }

  public Measurement withStandstills(List<Long> seen) {
    return with(new Watched(seconds.io(), seen, seconds.backlog()));
  }

  /** With more reasons why it must not be quoted. */
  public Measurement doubted(List<String> reasons) {
    return with(load.doubted(reasons));
  }

  /** NaN when it is unknown. */
  public double figure(Metric metric) {
    return figures.getOrDefault(metric, Double.NaN);
  }
}
