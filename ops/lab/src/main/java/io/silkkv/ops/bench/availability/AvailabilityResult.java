package io.silkkv.ops.bench.availability;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.TextTable;
import io.silkkv.ops.bench.report.TextTable.Column;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * What was found, as text, JSON and a page.
 *
 * @param command what was typed
 * @param firstErrors what the first calls that failed said
 */
record AvailabilityResult(
    String command, MachineFacts machine, List<Finding> findings, List<String> firstErrors) {
  private static final List<Column> COLUMNS =
      List.of(
          new Column("step", true),
          new Column("figure", true),
          new Column("times", false),
          new Column("value", false),
          new Column("limit", false),
          new Column("", true),
          new Column("all", true));

  private static final Gson GSON =
      new GsonBuilder()
          .setPrettyPrinting()
          .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
          .serializeSpecialFloatingPointValues()
          .create();

  /** The table and the count of limits. */
  String text(int width) {
    TextTable table = new TextTable(2, COLUMNS);
    findings.forEach(finding -> table.row(cells(finding)));
    StringBuilder text = new StringBuilder(table.text(width)).append('\n').append(count());
    firstErrors.forEach(error -> text.append("\na call failed: ").append(error));
    return text.append('\n').toString();
  }

  private String count() {
    long limits = findings.stream().filter(Finding::limited).count();
    long kept = findings.stream().filter(finding -> finding.limited() && finding.met()).count();
    return kept + " of " + Plural.of(limits, "limit") + " kept";
  }

  private static List<String> cells(Finding finding) {
    return List.of(
        finding.step(),
        finding.figure(),
        String.valueOf(finding.all().size()),
        number(finding.value()),
        finding.limited() ? (finding.strict() ? "< " : "<= ") + number(finding.limit()) : "",
        finding.limited() ? (finding.met() ? "kept" : "MISSED") : "",
        finding.all().stream().map(AvailabilityResult::number).collect(Collectors.joining(" ")));
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value < 10 && value != Math.rint(value) ? "%.2f" : "%,.0f", value);
  }

  String json() {
    return GSON.toJson(this) + "\n";
  }

  String page() {
    Markup page = PageFrame.begin("Availability").element("h1", "Availability under write load");
    page.element("p", count() + ". ").element("pre", command);
    page.table(
        2,
        COLUMNS.stream().map(Column::title).toList(),
        findings.stream().map(AvailabilityResult::cells).toList());
    firstErrors.forEach(error -> page.element("p", "a call failed: " + error));
    return PageFrame.end(page);
  }
}
