package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows how soon and how far latency recovers while a fault lasts, from each second's p99. */
public final class FaultRows {
  static final List<String> TITLES =
      List.of(
          "FAULT",
          "SYSTEM",
          "P99 BEFORE",
          "SLOWEST",
          "P99 AT 3-5 S",
          "P99 FROM 5 S",
          "WORST FROM 5 S",
          "FAILED",
          "INVALID");

  /** By then the clients' first attempts have timed out. */
  private static final int EARLY = 3;

  private static final int SETTLED = 5;

  private FaultRows() {}

  /** The latencies of a row, in milliseconds, in the order of the titles. */
  public static List<Double> millis(Samples own) {
    return Stream.<Function<Sample, Double>>of(
            one -> p99(one, -Faults.LEAD_SECONDS, 0).value(),
            Sample::slowestMillis,
            one -> p99(one, EARLY, SETTLED).max(),
            one -> settled(one).value(),
            one -> settled(one).max())
        .map(figure -> own.median(figure).value())
        .toList();
  }

  static List<String> row(String system, Event fault, Samples own) {
    List<String> cells = new ArrayList<>(List.of(fault.optionName(), system));
    millis(own).forEach(millis -> cells.add(Unit.MILLIS.text(millis)));
    cells.add(Long.toString(own.failed()));
    cells.add(Integer.toString(own.all().size() - own.valid().size()));
    return cells;
  }

  private static Figure settled(Sample sample) {
    return p99(sample, SETTLED, (int) sample.seconds());
  }

  /** In milliseconds, of the calls that were due between two seconds after the fault's start. */
  private static Figure p99(Sample sample, int from, int to) {
    return Figure.median(
        sample.p99Micros().stream()
            .limit((long) Faults.LEAD_SECONDS + to)
            .skip((long) Faults.LEAD_SECONDS + from)
            .map(micros -> micros / 1e3)
            .toList());
  }
}
