package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.report.OpSeries;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.Series;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The p99 of each second of the valid runs, above the bandwidths that SilkKV scheduled by. */
final class TimePlot {
  private static final String TITLE =
      "The p99 of puts over time, and how the scheduler shares the disk";
  private static final int LEFT = 70;
  private static final int RIGHT = 590;
  private static final int PANEL = 160;
  private static final int UPPER = 70;
  private static final int LOWER = UPPER + PANEL + 70;
  private static final int STEPS = 4;

  private final Canvas canvas = new Canvas(TITLE, LOWER + PANEL + 36);
  private final int seconds;

  private TimePlot(int seconds) {
    this.seconds = seconds;
  }

  /** Empty without a valid run. */
  static Optional<Plot> of(RunReport report, String file) {
    Map<String, List<Double>> millis = new LinkedHashMap<>();
    Map<String, List<Double>> bandwidths = new LinkedHashMap<>();
    for (Row run : Loads.of(report).rows()) {
      List<Series> rounds = report.rounds(run);
      if (run.valid() && run.op().equals("put") && !rounds.isEmpty()) {
        millis.put(Sheet.name(run.system()), joined(rounds, TimePlot::putMicros, 1e3));
        if (run.system().equals(SilkVariants.DEFAULTS)) {
          for (String label :
              List.of(
                  "T: the disk's total",
                  "C: clients and replication",
                  "I: left for background work")) {
            bandwidths.put(
                label,
                joined(
                    rounds,
                    round -> round.io().getOrDefault(label.substring(0, 1), List.of()),
                    1e6));
          }
        }
      }
    }
    return millis.values().stream()
        .map(List::size)
        .max(Comparator.naturalOrder())
        .map(seconds -> new Plot(file, TITLE, new TimePlot(seconds).draw(millis, bandwidths)));
  }

  private static List<Double> putMicros(Series round) {
    OpSeries puts = round.ops().get("put");
    return puts == null ? List.of() : puts.p99();
  }

  /** Cuts or pads the values of each round to its length, so that all curves stay in step. */
  private static List<Double> joined(
      List<Series> rounds, Function<Series, List<Double>> figure, double unit) {
    List<Double> all = new ArrayList<>();
    for (Series round : rounds) {
      List<Double> values = figure.apply(round);
      for (int second = 0; second < round.offered().size(); second++) {
        all.add(second < values.size() ? values.get(second) / unit : Double.NaN);
      }
    }
    return all;
  }

  private String draw(Map<String, List<Double>> millis, Map<String, List<Double>> bandwidths) {
    int low = (int) Math.floor(Math.log10(positive(millis).min().orElse(1)));
    int high = 1 + (int) Math.floor(Math.log10(positive(millis).max().orElse(1)));
    panel(
        "Milliseconds",
        UPPER,
        millis,
        IntStream.rangeClosed(low, high).mapToDouble(power -> Math.pow(10, power)),
        value -> (Math.log10(value) - low) / (high - low));
    double step = Math.ceil(positive(bandwidths).max().orElse(1) / STEPS);
    panel(
        "MB/s of reads and writes; the mean of SilkKV's nodes",
        LOWER,
        bandwidths,
        IntStream.rangeClosed(0, STEPS).mapToDouble(i -> i * step),
        value -> value / (STEPS * step));
    return canvas.svg();
  }

  private static DoubleStream positive(Map<String, List<Double>> curves) {
    return curves.values().stream()
        .flatMap(List::stream)
        .mapToDouble(Double::doubleValue)
        .filter(value -> value > 0);
  }

  /**
   * @param scale gives a value's height, from 0 to 1
   */
  private void panel(
      String unit,
      int top,
      Map<String, List<Double>> curves,
      DoubleStream ticks,
      DoubleUnaryOperator scale) {
    DoubleUnaryOperator y = scale.andThen(height -> top + PANEL * (1 - height));
    canvas.text(unit, LEFT, top - 12, "start", Canvas.FAINT);
    ticks.forEach(
        tick -> {
          int at = (int) y.applyAsDouble(tick);
          canvas.gridLine("M" + LEFT + " " + at + "H" + RIGHT);
          canvas.text(Cell.number(tick), LEFT - 8, at + 4, "end", Canvas.FAINT);
        });
    for (int second = 0; second <= seconds; second += 30 * (1 + seconds / 300)) {
      canvas.text(second + " s", x(second), top + PANEL + 18, "middle", Canvas.FAINT);
    }
    int number = 0;
    for (Map.Entry<String, List<Double>> curve : curves.entrySet()) {
      String color = Canvas.COLORS.get(number++ % Canvas.COLORS.size());
      canvas.curve(path(curve.getValue(), y), color);
      canvas.text(curve.getKey(), RIGHT + Canvas.MARGIN, top + 20 * number, "start", color);
    }
  }

  /** Has a gap where a value is unknown. */
  private String path(List<Double> values, DoubleUnaryOperator y) {
    StringBuilder path = new StringBuilder();
    boolean drawing = false;
    for (int second = 0; second < values.size(); second++) {
      double at = y.applyAsDouble(values.get(second));
      if (Double.isFinite(at)) {
        path.append(drawing ? 'L' : 'M').append(x(second)).append(' ').append((int) at);
      }
      drawing = Double.isFinite(at);
    }
    return path.toString();
  }

  private int x(int second) {
    return LEFT + (RIGHT - LEFT) * second / Math.max(1, seconds);
  }
}
