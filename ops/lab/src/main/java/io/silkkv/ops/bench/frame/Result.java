package io.silkkv.ops.bench.frame;

import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Document;
import java.util.List;
import java.util.function.Supplier;

/**
 * What a benchmark found.
 *
 * @param document for people: it becomes the text, and the Markdown with its plots
 * @param json for programs
 * @param correct whether every answer was right
 */
public record Result(
    Document document, Supplier<String> json, List<SystemFacts> systems, boolean correct) {
  /** Of rounds of load. Its text has all their statistics before the document. */
  public static Result of(RunReport report, Document document) {
    return new Result(
        LoadReport.of(report).textOnly().append(document),
        () -> ReportJson.encode(report),
        report.systems(),
        !report.hasWrongReads());
  }

  /** Of statistics whose record is their JSON format. */
  public static Result of(
      Record statistics, Document document, List<SystemFacts> systems, boolean correct) {
    return new Result(document, () -> Wire.GSON.toJson(statistics) + "\n", systems, correct);
  }
}
