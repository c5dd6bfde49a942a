package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.report.Backlog;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.PeakReport;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.Series;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the pages show of a climb: each system's worst window against the rate of its peaks. */
record Curve(RunReport report, List<Step> steps) {
  private static final String TITLE = "The worst window against the rate of the peak";
  private static final Pattern LOAD = Pattern.compile("-(\\d+)/s-(\\d+)B(?:-batch(\\d+))?");
  private static final int LEFT = 70;
  private static final int RIGHT = 590;
  private static final int TOP = 70;
  private static final int BOTTOM = 310;

  /** The plot goes from 1 ms to 10 s. */
  private static final int DECADES = 4;

  /**
   * The rounds of one system at one rate.
   *
   * @param megabytes of values that a second of the peak puts
   * @param worst the worst window, in milliseconds
   * @param flaw why the rate is not held whatever its latency; empty if it is
   */
  record Step(Row run, double megabytes, Cell worst, String flaw) {
    boolean isHeld() {
      return flaw.isEmpty() && worst.value() <= PeakReport.LIMIT_MILLIS;
    }
  }

  static Curve read(Path file) {
    RunReport report = ReportJson.read(file);
    return new Curve(
        report,
        Loads.of(report).rows().stream()
            .filter(row -> row.op().equals("put"))
            .map(run -> step(report, run))
            .toList());
  }

  private static Step step(RunReport report, Row run) {
    Matcher load = LOAD.matcher(run.workload());
    double bytes =
        load.find()
            ? Double.parseDouble(load.group(1))
                / 2
                * Double.parseDouble(load.group(2))
                * Double.parseDouble(Objects.requireNonNullElse(load.group(3), "1"))
            : Double.NaN;
    Loads own = Loads.of(report).only(run.system(), run.workload());
    boolean failed = Loads.failed(own.rows().stream()).value() > 0;
    boolean rising = Backlog.isRising(report.rounds(run).stream().map(Series::backlog).toList());
    return new Step(
        run,
        bytes / 1e6,
        own.higher(run.system(), Metric.WORST_P99_US),
        failed ? ", calls failed" : rising ? ", backlog rising" : "");
  }

  private List<String> systems() {
    return steps.stream().map(step -> step.run().system()).distinct().toList();
  }

  private Stream<Step> of(String system) {
    return steps.stream().filter(step -> step.run().system().equals(system));
  }

  private Optional<Step> highestHeld(String system) {
    return of(system).filter(Step::isHeld).max(Comparator.comparingDouble(Step::megabytes));
  }

  String highest(String system) {
    return highestHeld(system).map(step -> Cell.number(step.megabytes())).orElse("none");
  }

  Sheet table() {
    Sheet sheet =
        new Sheet(
            Stream.concat(Stream.of("Peak, MB/s of puts"), systems().stream().map(Sheet::name))
                .toArray(String[]::new));
    for (double rate : steps.stream().map(Step::megabytes).distinct().sorted().toList()) {
      List<Object> cells = new ArrayList<>(List.of(Cell.number(rate)));
      for (String system : systems()) {
        cells.add(
            of(system)
                .filter(step -> step.megabytes() == rate)
                .findFirst()
                .map(step -> step.worst().with(step.flaw() + (isIdle(step) ? " ‡" : "")))
                .orElse(Cell.NONE));
      }
      sheet.row(cells.toArray());
    }
    sheet.row(
        Stream.concat(Stream.of("**Highest peak held**"), systems().stream().map(this::highest))
            .toArray());
    sheet.note("Figures are worst windows in ms, of puts or of gets, whichever are higher.");
    return steps.stream().anyMatch(this::isIdle) ? sheet.note("‡ " + PeakTable.IDLE_DISK) : sheet;
  }

  private boolean isIdle(Step step) {
    return PeakReport.saysNothingAboutScheduler(report, step.run());
  }

  /** The curve, and the rounds of SilkKV's highest peak over time. */
  List<Plot> plots(String name) {
    Optional<Plot> time =
        highestHeld(SilkVariants.DEFAULTS)
            .flatMap(step -> TimePlot.of(report.only(step.run().workload()), name + "-time.svg"));
    return Stream.concat(Stream.of(new Plot(name + ".svg", TITLE, svg())), time.stream()).toList();
  }

  private String svg() {
    double widest = Math.ceil(steps.stream().mapToDouble(Step::megabytes).max().orElse(1));
    Canvas canvas = new Canvas(TITLE, BOTTOM + 56);
    axes(canvas, widest);
    int number = 0;
    for (String system : systems()) {
      String color = Canvas.COLORS.get(number++ % Canvas.COLORS.size());
      List<String> points = new ArrayList<>();
      for (Step step : of(system).filter(step -> step.worst().isKnown()).toList()) {
        int x = x(step.megabytes() / widest);
        int y = y(step.worst().value());
        points.add(x + " " + y);
        canvas.dot(x, y, color);
      }
      if (points.size() > 1) {
        canvas.curve("M" + String.join("L", points), color);
      }
      canvas.text(Sheet.name(system), RIGHT + Canvas.MARGIN, TOP + 20 * number, "start", color);
    }
    return canvas.svg();
  }

  private static void axes(Canvas canvas, double widest) {
    canvas.text("The highest p99 of any ten seconds, ms", LEFT, TOP - 12, "start", Canvas.FAINT);
    for (int power = 0; power <= DECADES; power++) {
      double millis = Math.pow(10, power);
      canvas.gridLine("M" + LEFT + " " + y(millis) + "H" + RIGHT);
      canvas.text(Cell.count(millis).text(), LEFT - 8, y(millis) + 4, "end", Canvas.FAINT);
    }
    for (int rate = 0; rate <= widest; rate += 1 + (int) (widest / 12)) {
      canvas.text(String.valueOf(rate), x(rate / widest), BOTTOM + 20, "middle", Canvas.FAINT);
    }
    canvas.text("MB/s of puts in a peak", (LEFT + RIGHT) / 2, BOTTOM + 42, "middle", Canvas.FAINT);
  }

  private static int x(double share) {
    return LEFT + (int) Math.round((RIGHT - LEFT) * share);
  }

  private static int y(double millis) {
    double height = Math.max(0, Math.min(1, Math.log10(millis) / DECADES));
    return BOTTOM - (int) Math.round((BOTTOM - TOP) * height);
  }
}
