package io.silkkv.ops.bench.bulk;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Table;
import java.util.Locale;

/** What {@link BulkBench} measured. */
public record BulkResult(Phase puts, Phase alone, Phase ingest, Phase backup) {
  /**
   * @param commandRss peak of the command; 0 for none
   * @param nodeRss highest peak of a node since its start
   */
  record Phase(long bytes, double seconds, LiveLoad.Tail live, long commandRss, long nodeRss) {
    double rate() {
      return bytes / seconds;
    }
  }

  public String text() {
    Table table =
        new Table(
            "PHASE",
            "DATA",
            "SECONDS",
            "PER SECOND",
            "GET P99",
            "PUT P99",
            "FAILED",
            "COMMAND RSS",
            "NODE RSS");
    addRow(table, "puts", puts);
    addRow(table, "alone", alone);
    addRow(table, "ingest", ingest);
    addRow(table, "backup", backup);
    return table
        + String.format(
            Locale.ROOT, "%ningest is %.1f times as fast as puts%n", ingest.rate() / puts.rate());
  }

  private void addRow(Table table, String name, Phase phase) {
    table.row(
        name,
        size(phase.bytes()),
        String.format(Locale.ROOT, "%.1f", phase.seconds()),
        size((long) phase.rate()),
        latency(phase.live().getMillis(), alone.live().getMillis()),
        latency(phase.live().putMillis(), alone.live().putMillis()),
        phase.live().failed(),
        size(phase.commandRss()),
        size(phase.nodeRss()));
  }

  private static String latency(double millis, double aloneMillis) {
    return String.format(Locale.ROOT, "%.1f ms (%.1fx)", millis, millis / aloneMillis);
  }

  private static String size(long bytes) {
    return bytes == 0 ? "-" : ByteSize.rounded(bytes);
  }
}
