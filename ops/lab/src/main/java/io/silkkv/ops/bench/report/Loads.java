package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Sheet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The measured rounds of a {@link RunReport}, and the short tables that the manual shows of them.
 */
public record Loads(List<Row> rows) {
  /** Ends the name of a workload for the first half minute after SilkKV's nodes are ready. */
  public static final String START = "-start";

  /** Ends the name of a workload for the rest of the warm-up. */
  public static final String WARM_UP = "-warm-up";

  /** Ends the name of a workload for the rounds that were run again. */
  public static final String DROPPED = "-dropped";

  /** Ends the name of a workload for the idle periods in which a system recovers from a rate. */
  public static final String REST = "-rest";

  private static final List<String> OPS = List.of("put", "get");
  private static final List<Metric> TAIL = List.of(Metric.P50_US, Metric.P99_US, Metric.P999_US);

  public static Loads of(RunReport report) {
    return new Loads(report.rows().stream().filter(row -> isMeasured(row.workload())).toList());
  }

  /** False for the workloads that come before or between the rounds. */
  public static boolean isMeasured(String workload) {
    return Stream.of(START, WARM_UP, DROPPED, REST).noneMatch(workload::endsWith);
  }

  public Loads only(String system, String workload) {
    return where(row -> row.system().equals(system) && row.workload().equals(workload));
  }

  public Loads where(Predicate<Row> wanted) {
    return new Loads(rows.stream().filter(wanted).toList());
  }

  private Loads of(String system, String op) {
    return where(row -> row.system().equals(system) && row.op().equals(op));
  }

  private List<String> systems() {
    return rows.stream().map(Row::system).distinct().toList();
  }

  /** A latency in milliseconds, of the row in which it is highest. */
  public Cell millis(Metric latency) {
    return rows.stream()
        .map(row -> Cell.of(row.statistic(latency).value() / 1e3, row.invalid()))
        .filter(cell -> !cell.equals(Cell.NONE))
        .max(Comparator.comparingDouble(Cell::value))
        .orElse(Cell.NONE);
  }

  /** The calls per second of the first row, with their range. */
  public Cell rate() {
    return rows.stream()
        .findFirst()
        .map(row -> Cell.range(row.statistic(Metric.OPS_PER_S), row.invalid()))
        .orElse(Cell.NONE);
  }

  public Cell failed() {
    return Cell.count(
        rows.stream()
            .mapToDouble(row ->
                row.statistic(Metric.ERRORS).value() + row.statistic(Metric.UNANSWERED).value())
            .sum());
  }

  /** The table of one load of puts and gets. */
  public Document tails() {
    Sheet sheet =
        new Sheet(
            2,
            "System",
            "Call",
            "p50, ms",
            "p99",
            "p99.9",
            "Worst window",
            "Failed",
            "Compaction backlog at the end, MiB");
    for (String system : systems()) {
      for (String op : OPS) {
        Loads own = of(system, op);
        own.rows.forEach(row ->
            sheet.row(
                SystemFacts.title(system),
                op,
                TAIL.stream().map(own::millis).toList(),
                own.millis(Metric.WORST_P99_US),
                own.failed(),
                Cell.count(row.statistic(Metric.DEBT_BYTES_END).max() / (1 << 20))));
      }
    }
    return new Document().table(sheet);
  }

  /** The percentiles of {@link #tails} as a plot. */
  public Plot tailPlot(String file, String title) {
    return Plot.latencies(
        file,
        title,
        systems().stream().map(SystemFacts::title).toList(),
        OPS.stream()
            .flatMap(op -> TAIL.stream().map(latency -> op + " " + latency.title()))
            .toList(),
        (system, line) ->
            of(systems().get(system), OPS.get(line / TAIL.size()))
                .millis(TAIL.get(line % TAIL.size())));
  }

  /** The table of closed loops, with two columns for each number of calls in flight. */
  public Document throughput(List<Integer> inFlight) {
    int most = Collections.max(inFlight);
    List<String> titles = new ArrayList<>(List.of("Call", "System"));
    inFlight.forEach(calls -> titles.addAll(List.of(calls + " in flight: calls/s", "p99, ms")));
    titles.addAll(List.of("Rate to SilkKV's, with " + most, "Failed"));
    Sheet sheet = new Sheet(2, titles.stream());
    for (String op : OPS) {
      for (String system : where(row -> row.op().equals(op)).systems()) {
        sheet.row(
            op,
            SystemFacts.title(system),
            inFlight.stream()
                .map(calls -> inFlight(calls, system, op))
                .flatMap(own -> Stream.of(own.rate(), own.millis(Metric.P99_US)))
                .toList(),
            Cell.number(
                inFlight(most, system, op).rate().value()
                    / inFlight(most, "silkkv", op).rate().value()),
            of(system, op).failed());
      }
    }
    return new Document().table(sheet);
  }

  /** The closed loop with so many calls in flight. */
  public Loads inFlight(int calls, String system, String op) {
    return of(system, op).where(row -> row.workload().contains("-inflight" + calls + "-"));
  }

  /** A statistic of the first row; NaN without one. */
  public double statistic(Metric metric) {
    return rows.isEmpty() ? Double.NaN : rows.get(0).statistic(metric).value();
  }
}
