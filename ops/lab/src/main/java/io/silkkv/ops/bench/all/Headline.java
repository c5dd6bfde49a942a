package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.peaks.Curve;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.page.Cell;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * A row of the README's table, which repeats one figure of a section for each of four systems.
 *
 * @param label ends the row as a comment; the first cell is written by hand
 * @param figure of a section's report and a system
 */
record Headline(String label, Section section, BiFunction<Path, String, String> figure) {
  static final List<Headline> ALL =
      List.of(
          new Headline(
              "highest-peak",
              Section.CURVE,
              (file, system) ->
                  Curve.of(ReportJson.read(file), "")
                      .highest(system.replace("etcd", "etcd-uncompacted"))),
          rate("lone-puts", "put", 1),
          rate("puts", "put", 64),
          rate("gets", "get", 64));

  /** The systems of the table's columns. */
  private static final List<String> SYSTEMS = List.of("silkkv", "silkkv-none", "rheakv", "etcd");

  private static Headline rate(String label, String op, int calls) {
    return new Headline(
        label,
        Section.THROUGHPUT,
        (file, system) ->
            Cell.of(Section.loads(file).inFlight(calls, system, op).rate().value(), List.of())
                .inWords());
  }

  String marker() {
    return "<!-- bench all: " + label + " --> |";
  }

  /** The row with the figures of a report. */
  String filled(String row, Path report) {
    return row.substring(0, row.indexOf('|', 1))
        + SYSTEMS.stream()
            .map(system -> "| " + figure.apply(report, system) + " ")
            .collect(Collectors.joining())
        + marker();
  }
}
