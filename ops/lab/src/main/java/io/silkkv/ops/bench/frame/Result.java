package io.silkkv.ops.bench.frame;

import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Document;
import java.util.function.Supplier;

/**
 * What a benchmark found.
 *
 * @param document for people: it becomes the text, the Markdown with its plots, and the page
 * @param json for programs
 * @param met whether every target and limit was kept, and every read was right
 */
public record Result(Document document, Supplier<String> json, boolean met) {
  /** Of rounds of load, which have no targets. */
  public static Result of(RunReport report, Document document) {
    return new Result(document, () -> ReportJson.encode(report), !report.hasWrongReads());
  }

  /** Of figures whose record is their JSON format. */
  public static Result of(Record figures, Document document, boolean met) {
    return new Result(document, () -> Wire.GSON.toJson(figures) + "\n", met);
  }
}
