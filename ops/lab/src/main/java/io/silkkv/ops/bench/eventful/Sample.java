package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Figure;
import java.util.Comparator;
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
 * @param stage where the slowest call waited; {@code client} when no node held it for half its
 *     time; empty when unknown
 * @param failed calls, and reads that returned what they must not
 * @param invalid why the figures must not be quoted
 * @param p99Micros of each second
 */
public record Sample(
    String system,
    String event,
    int round,
    int earlier,
    double seconds,
    double worstP99Millis,
    double slowestMillis,
    String stage,
    long failed,
    List<String> invalid,
    List<Double> p99Micros) {
  /** Below twice the nodes' threshold, a missing line says nothing. */
  private static final double SURELY_LOGGED_MILLIS = 40;

  public boolean isValid() {
    return invalid.isEmpty();
  }

  static Sample of(Measurement measured, int earlier, List<SlowLogs.Call> logged) {
    LoadResult load = measured.load();
    double slowest = load.worstMillis(OpFigures::max);
    boolean logs = SilkVariants.isSilkKv(measured.system());
    // A slower one is a hedged get that lost.
    String stage =
        logged.stream()
            .filter(call -> call.millis() <= slowest && 2 * call.millis() >= slowest)
            .max(Comparator.comparingDouble(SlowLogs.Call::millis))
            .map(SlowLogs.Call::stage)
            .orElse(logs && slowest >= SURELY_LOGGED_MILLIS ? "client" : "");
    SortedMap<Integer, Double> p99 = new TreeMap<>();
    load.perSecond().stream()
        .filter(second -> second.count() > 0)
        .forEach(second -> p99.merge(second.second(), second.p99() / 1e3, Math::max));
    return new Sample(
        measured.system(),
        measured.workload(),
        measured.round(),
        earlier,
        measured.figure(Metric.EVENT_S),
        load.worstMillis(OpFigures::worstP99),
        slowest,
        stage,
        load.failed() + load.oracle().mismatches(),
        load.invalidBecause(),
        List.copyOf(p99.values()));
  }

  /** The p99 of each second between two, counted from the start of a fault, in milliseconds. */
  Figure p99Millis(int from, int to) {
    return Figure.median(
        p99Micros.stream()
            .limit((long) LiveCluster.FAULT_LEAD_SECONDS + to)
            .skip((long) LiveCluster.FAULT_LEAD_SECONDS + from)
            .map(micros -> micros / 1e3)
            .toList());
  }
}
