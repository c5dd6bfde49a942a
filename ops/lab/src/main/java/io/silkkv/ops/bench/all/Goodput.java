package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.page.Unit;
import java.util.List;
import java.util.Optional;

/**
 * What the pages show of the steps of an overload. A step whose generator fell behind is shown at
 * the rate that was really sent, and is marked.
 */
record Goodput(List<Row> steps) {
  private static final String TITLE = "Goodput against offered load";
  private static final int LEFT = 70;
  private static final int RIGHT = 680;
  private static final int TOP = 70;
  private static final int BOTTOM = 310;
  private static final int ROWS = 4;

  /** Leaves out a system that gave a wrong answer. */
  static Goodput of(Loads loads) {
    return new Goodput(
        loads.rows().stream()
            .filter(row -> row.figure(Metric.GOODPUT_PER_S).isKnown())
            .filter(row -> !(row.figure(Metric.ORACLE_MISMATCHES).value() > 0))
            .toList());
  }

  /** Empty without steps. */
  Optional<Sheet> table() {
    Sheet sheet =
        new Sheet(
            "System",
            "Load, in capacities",
            "Sent/s",
            "Goodput/s",
            "Failed/s",
            "Of these unknown, %",
            "Successes after the overload, %");
    for (Row step : steps) {
      sheet.row(
          Sheet.name(step.system()),
          factor(value(step, Metric.LOAD_FACTOR)) + (step.valid() ? "" : ", not reached"),
          Cell.count(value(step, Metric.SENT_PER_S)),
          Cell.count(value(step, Metric.GOODPUT_PER_S)),
          Cell.count(value(step, Metric.FAILED_PER_S)),
          percent(value(step, Metric.UNKNOWN_PERCENT)),
          percent(value(step, Metric.RECOVERED_PERCENT)));
    }
    if (!steps.stream().allMatch(Row::valid)) {
      sheet.note("Where a load was not reached, the load generator fell behind and sent less.");
    }
    return steps.isEmpty() ? Optional.empty() : Optional.of(sheet);
  }

  /** The rising steps of each system; empty without any. */
  Optional<Plot> plot(String file) {
    List<Row> rising =
        steps.stream().filter(step -> !step.figure(Metric.RECOVERED_PERCENT).isKnown()).toList();
    if (rising.isEmpty()) {
      return Optional.empty();
    }
    double widest = highest(rising, Metric.LOAD_FACTOR);
    double tick = 100 * Math.ceil(Math.max(1, highest(rising, Metric.GOODPUT_PER_S)) / ROWS / 100);
    Canvas canvas = new Canvas(TITLE, BOTTOM + 56);
    axes(canvas, widest, tick);
    List<String> systems = rising.stream().map(Row::system).distinct().toList();
    for (int i = 0; i < systems.size(); i++) {
      String color = Canvas.COLORS.get(i % Canvas.COLORS.size());
      StringBuilder path = new StringBuilder("M" + LEFT + " " + BOTTOM);
      for (Row step : rising) {
        if (step.system().equals(systems.get(i))) {
          double sent = value(step, Metric.SENT_PER_S) / value(step, Metric.OFFERED_PER_S);
          int x = x(sent * value(step, Metric.LOAD_FACTOR) / widest);
          int y = y(value(step, Metric.GOODPUT_PER_S) / (ROWS * tick));
          path.append('L').append(x).append(' ').append(y);
          canvas.dot(x, y, color);
        }
      }
      canvas.curve(path.toString(), color);
      canvas.text(
          Sheet.name(systems.get(i)),
          RIGHT + 2 * Canvas.MARGIN,
          TOP + 20 * (i + 1),
          "start",
          color);
    }
    return Optional.of(new Plot(file, TITLE, canvas.svg()));
  }

  private static void axes(Canvas canvas, double widest, double tick) {
    canvas.text("Calls per second that succeed in time", LEFT, TOP - 12, "start", Canvas.FAINT);
    for (int row = 0; row <= ROWS; row++) {
      int y = y((double) row / ROWS);
      canvas.gridLine("M" + LEFT + " " + y + "H" + RIGHT);
      canvas.text(Unit.COUNT.text(row * tick), LEFT - 8, y + 4, "end", Canvas.FAINT);
    }
    for (int times = 0; times <= widest; times++) {
      canvas.text(factor(times), x(times / widest), BOTTOM + 20, "middle", Canvas.FAINT);
    }
    canvas.text(
        "Load that was sent, in multiples of each system's capacity",
        (LEFT + RIGHT) / 2,
        BOTTOM + 42,
        "middle",
        Canvas.FAINT);
  }

  private static int x(double share) {
    return LEFT + (int) Math.round((RIGHT - LEFT) * share);
  }

  private static int y(double share) {
    return BOTTOM - (int) Math.round((BOTTOM - TOP) * share);
  }

  private static double highest(List<Row> rows, Metric metric) {
    return rows.stream().mapToDouble(row -> value(row, metric)).max().orElse(0);
  }

  private static double value(Row step, Metric metric) {
    return step.figure(metric).value();
  }

  private static String factor(double times) {
    return String.valueOf(times).replaceFirst("\\.0$", "");
  }

  /** With three digits, since 99.4 and 100 differ here. */
  private static String percent(double value) {
    return Double.isNaN(value) ? Cell.NONE.text() : Unit.digits(value);
  }
}
