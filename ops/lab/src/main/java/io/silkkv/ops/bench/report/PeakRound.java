package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A round of a cluster under peaks.
 *
 * @param leaderChanges terms that began in it; NaN for a system that does not tell
 * @param catchUpSeconds from the return of a follower until it had caught up; NaN without one
 */
public record PeakRound(
    Measurement measurement, Backlog backlog, double leaderChanges, double catchUpSeconds) {
  /** What the round adds to the figures of its measurement. */
  Map<Metric, Double> figures() {
    int peak = backlog.peakSeconds();
    return Map.of(
        Metric.DEBT_BYTES_PEAK, Backlog.largest(backlog.debt(), peak),
        Metric.DEBT_BYTES_END, Backlog.largest(backlog.debt(), backlog.seconds()),
        Metric.LEVEL0_BYTES_PEAK, Backlog.largest(backlog.levelZero(), peak),
        Metric.LEVEL0_BYTES_END, Backlog.largest(backlog.levelZero(), backlog.seconds()),
        Metric.BACKGROUND_BYTES_PER_S, background(),
        Metric.LEADER_CHANGES, leaderChanges,
        Metric.CATCH_UP_S, catchUpSeconds);
  }

  /** NaN for a system that does not tell. */
  private double background() {
    return backlog.isKnown()
        ? Stream.of("flush", "l0", "deep")
                .flatMap(
                    name -> measurement.ioBytesPerSecond().getOrDefault(name, List.of()).stream())
                .mapToDouble(Double::doubleValue)
                .sum()
            / backlog.seconds()
        : Double.NaN;
  }

  /** One line for people. */
  public String text() {
    List<String> parts = new ArrayList<>();
    long failed = 0;
    for (OpFigures op : measurement.load().operations()) {
      failed += op.errors() + op.unanswered();
      parts.add(
          op.op().jsonName()
              + " "
              + Stream.of(op.p50(), op.p99(), op.p999())
                  .map(nanos -> Unit.digits(nanos / 1e6))
                  .collect(Collectors.joining(" / "))
              + " ms");
    }
    parts.add(failed + " failed");
    if (backlog.isKnown()) {
      parts.add("debt " + ends(backlog.debt()));
      parts.add("level 0 " + ends(backlog.levelZero()));
      parts.add("background " + Unit.BYTES_PER_SECOND.text(background()));
      parts.add("leader changes " + Unit.COUNT.text(leaderChanges));
    }
    if (!Double.isNaN(catchUpSeconds)) {
      parts.add("caught up in " + Unit.SECONDS.text(catchUpSeconds));
    }
    return measurement.system()
        + " "
        + measurement.workload()
        + " "
        + measurement.round()
        + ": "
        + String.join(", ", parts);
  }

  private String ends(Map<String, List<Double>> nodes) {
    String peak = Unit.BYTES.text(Backlog.largest(nodes, backlog.peakSeconds()));
    return backlog.seconds() == backlog.peakSeconds()
        ? peak
        : peak + " > " + Unit.BYTES.text(Backlog.largest(nodes, backlog.seconds()));
  }
}
