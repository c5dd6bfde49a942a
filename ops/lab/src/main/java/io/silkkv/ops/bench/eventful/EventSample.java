package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.page.Statistic;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one event did to the load, once. Latencies are those of puts or of gets, whichever are
 * higher.
 *
 * @param earlier how often the event had happened on this cluster before
 * @param seconds that the event took
 * @param worstP99Millis the highest of any ten seconds
 * @param failed calls, and reads that returned what they must not
 * @param invalid why the statistics must not be quoted
 * @param p99Micros of each second
 */
public record EventSample(
    String system,
    String event,
    int round,
    int earlier,
    double seconds,
    double worstP99Millis,
    double slowestMillis,
    long failed,
    List<String> invalid,
    List<Double> p99Micros) {

  public boolean isValid() {
    return invalid.isEmpty();
  }

  static EventSample of(Measurement measured, int earlier) {
    LoadResult load = measured.load();
    SortedMap<Integer, Double> p99 = new TreeMap<>();
    load.perSecond().stream()
        .filter(second -> second.count() > 0)
        .forEach(second -> p99.merge(second.second(), second.p99() / 1e3, Math::max));
    return new EventSample(
        measured.system(),
        measured.workload(),
        measured.round(),
        earlier,
        measured.statistic(Metric.EVENT_S),
        load.worstMillis(OpStatistics::worstP99),
        load.worstMillis(OpStatistics::max),
        load.failed() + load.oracle().mismatches(),
        load.invalidBecause(),
        List.copyOf(p99.values()));
  }

  /** The p99 of each second between two, counted from the start of a fault, in milliseconds. */
  Statistic p99Millis(int from, int to) {
    return Statistic.median(
        p99Micros.stream()
            .limit((long) EventCluster.FAULT_LEAD_SECONDS + to)
            .skip((long) EventCluster.FAULT_LEAD_SECONDS + from)
            .map(micros -> micros / 1e3)
            .toList());
  }
}
