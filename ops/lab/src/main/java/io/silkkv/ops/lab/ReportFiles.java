package io.silkkv.ops.lab;

import io.silkkv.ops.bench.report.HtmlPage;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where the report of one call of {@code bench cluster} goes.
 *
 * @param command what was typed
 * @param started when, as ISO 8601 in UTC
 * @param json where figures go; null is nowhere
 * @param html where the page goes; null is nowhere
 */
record ReportFiles(String command, String started, @Nullable Path json, @Nullable Path html) {
  @SuppressForbidden(reason = "the date of a report, for people")
  static ReportFiles startingNow(String command, @Nullable Path json, @Nullable Path html) {
    return new ReportFiles(
        command, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(), json, html);
  }

  void write(RunReport report) {
    try {
      if (json != null) {
        ReportJson.write(json, report);
      }
      if (html != null) {
        HtmlPage.write(html, report);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
