package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.failover.FailoverTables;
import io.silkkv.ops.bench.peaks.SliceRates;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * A row of the README's table, which repeats one statistic of the manual for each of four systems.
 *
 * @param label ends the row as a comment; the first cell is written by hand
 * @param section the one that measures a system
 * @param statistic of that section's report and the system
 */
record Headline(
    String label, UnaryOperator<String> section, BiFunction<RunReport, String, String> statistic) {
  static final List<Headline> ALL =
      List.of(
          slice("steady-rate", SliceRates::highestSteady),
          slice("burst", SliceRates::highestBurst),
          failover("killed", FailoverTables::killed),
          failover("silent", FailoverTables::silent),
          rate("lone-puts", "put", 1),
          rate("puts", "put", 64),
          rate("gets", "get", 64));

  /** The systems of the table's columns. */
  private static final List<String> SYSTEMS = List.of("silkkv", "silkkv-none", "rheakv", "etcd");

  private static Headline slice(String label, BiFunction<SliceRates, String, String> rate) {
    return new Headline(
        label,
        system -> SilkVariants.isSilkKv(system) ? "slice" : "slice-peers",
        (report, system) -> rate.apply(SliceRates.of(report), system));
  }

  private static Headline failover(
      String label, BiFunction<FailoverTables, String, String> slowest) {
    return new Headline(
        label,
        system -> "failover",
        (report, system) -> slowest.apply(new FailoverTables(report), system));
  }

  private static Headline rate(String label, String op, int calls) {
    return new Headline(
        label,
        system -> "throughput",
        (report, system) ->
            Cell.of(Loads.of(report).inFlight(calls, system, op).rate().value(), List.of())
                .inWords());
  }

  String marker() {
    return "<!-- bench all: " + label + " --> |";
  }

  /**
   * The row with new statistics. A cell whose section has no results keeps its text.
   *
   * @param row up to its marker
   */
  String filled(String row, Path results) {
    List<String> old = List.of(row.substring(1).split("\\|", -1));
    StringJoiner cells = new StringJoiner(" | ", "| ", " ").add(old.get(0).strip());
    for (int i = 0; i < SYSTEMS.size(); i++) {
      String system = SYSTEMS.get(i);
      cells.add(
          Optional.of(results.resolve(section.apply(system)).resolve(Pages.REPORT))
              .filter(Files::exists)
              .map(ReportJson::read)
              .map(report -> statistic.apply(report, system))
              .orElse(i + 1 < old.size() ? old.get(i + 1).strip() : Cell.NONE.text()));
    }
    return cells.toString();
  }
}
