package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The report of a cluster under peaks, and its summary as text. */
public final class PeakReport {
  private static final List<Metric> TAIL = List.of(Metric.P50_US, Metric.P99_US, Metric.P999_US);

  private static final List<Metric> COSTS =
      List.of(
          Metric.CPU_PER_CALL_US,
          Metric.WRITE_AMP,
          Metric.SPACE_AMP,
          Metric.BACKGROUND_BYTES_PER_S);

  private PeakReport() {}

  /** Joins the rounds as {@link Rounds} does, with what the replicas told. */
  public static RunReport of(
      String command, String started, MachineFacts machine, List<PeakRound> rounds) {
    RunReport plain =
        Rounds.report(
            command, started, machine, rounds.stream().map(PeakRound::measurement).toList());
    return new RunReport(
        command,
        started,
        machine,
        plain.systems(),
        plain.rows().stream().map(row -> joined(row, rounds)).toList(),
        IntStream.range(0, rounds.size())
            .mapToObj(i -> plain.series().get(i).with(rounds.get(i).backlog()))
            .toList());
  }

  private static Row joined(Row row, List<PeakRound> rounds) {
    Map<Metric, List<Double>> values = new EnumMap<>(Metric.class);
    for (PeakRound round : rounds) {
      Measurement measured = round.measurement();
      if (measured.system().equals(row.system()) && measured.workload().equals(row.workload())) {
        round
            .figures()
            .forEach(
                (metric, value) ->
                    values.computeIfAbsent(metric, unused -> new ArrayList<>()).add(value));
      }
    }
    Map<Metric, Figure> figures = new EnumMap<>(row.figures());
    values.forEach((metric, list) -> figures.put(metric, metric.join(list)));
    return new Row(row.system(), row.workload(), row.op(), row.rounds(), row.invalid(), figures);
  }

  /**
   * The tails of one workload with their ranges, and the backlog round by round.
   *
   * @param width characters per line, when that is possible
   */
  public static String text(RunReport report, String workload, int width) {
    List<Row> rows = report.rows().stream().filter(row -> row.workload().equals(workload)).toList();
    List<Series> told =
        report.series().stream()
            .filter(one -> one.workload().equals(workload) && one.backlog().isKnown())
            .toList();
    return tails(rows, width)
        + "\n"
        + ResultTable.costs(COSTS, rows, width)
        + (told.isEmpty()
            ? ""
            : "\nThe largest replica at the end of each peak and each valley\n\n"
                + backlogs(told, width))
        + ResultTable.complaints(rows);
  }

  private static String tails(List<Row> rows, int width) {
    List<TextTable.Column> columns = new ArrayList<>();
    columns.add(new TextTable.Column("system", true));
    columns.add(new TextTable.Column("op", true));
    TAIL.forEach(metric -> columns.add(new TextTable.Column(metric.title() + " ms", false)));
    columns.add(new TextTable.Column("worst 10 s", false));
    columns.add(new TextTable.Column("failed", false));
    List<Metric> more =
        ResultTable.measured(List.of(Metric.LEADER_CHANGES, Metric.CATCH_UP_S), rows);
    more.forEach(metric -> columns.add(new TextTable.Column(metric.title(), false)));
    TextTable table = new TextTable(2, columns);
    for (Row row : rows) {
      List<String> cells = new ArrayList<>(List.of(ResultTable.name(row), row.op()));
      TAIL.forEach(metric -> cells.add(millis(row.figure(metric))));
      cells.add(Unit.digits(row.figure(Metric.WORST_P99_US).value() / 1e3));
      cells.add(
          Unit.COUNT.text(
              row.figure(Metric.ERRORS).value() + row.figure(Metric.UNANSWERED).value()));
      more.forEach(metric -> cells.add(metric.unit().text(row.figure(metric).value())));
      table.row(cells);
    }
    return table.text(width);
  }

  private static String millis(Figure micros) {
    String median = Unit.digits(micros.value() / 1e3);
    return micros.min() == micros.max()
        ? median
        : median
            + " ("
            + Unit.digits(micros.min() / 1e3)
            + "-"
            + Unit.digits(micros.max() / 1e3)
            + ")";
  }

  private static String backlogs(List<Series> rounds, int width) {
    List<TextTable.Column> columns = new ArrayList<>(List.of(new TextTable.Column("system", true)));
    Stream.of("round", "debt, peak", "debt, valley", "level 0, peak", "level 0, valley")
        .forEach(title -> columns.add(new TextTable.Column(title, false)));
    TextTable table = new TextTable(2, columns);
    for (Series round : rounds) {
      Backlog backlog = round.backlog();
      List<String> cells = new ArrayList<>(List.of(round.system(), String.valueOf(round.round())));
      boolean valley = backlog.seconds() > backlog.peakSeconds();
      for (Map<String, List<Double>> nodes : List.of(backlog.debt(), backlog.levelZero())) {
        cells.add(Unit.BYTES.text(Backlog.largest(nodes, backlog.peakSeconds())));
        cells.add(Unit.BYTES.text(valley ? Backlog.largest(nodes, backlog.seconds()) : Double.NaN));
      }
      table.row(cells);
    }
    return table.text(width);
  }
}
