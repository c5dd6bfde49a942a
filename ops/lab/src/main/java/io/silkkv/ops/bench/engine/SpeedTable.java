package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.report.TextTable;
import io.silkkv.ops.bench.report.TextTable.Column;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Locale;

/** What {@code bench speed} prints at its end. */
final class SpeedTable {
  private SpeedTable() {}

  /**
   * The table and the count of targets.
   *
   * @param width characters per line, when that is possible
   */
  static String text(List<SpeedFigures.Verdict> verdicts, int width) {
    TextTable table =
        new TextTable(
            1,
            List.of(
                new Column("step", true),
                new Column("silkkv/s", false),
                new Column("rocksdb/s", false),
                new Column("ratio", false),
                new Column("rounds", false),
                new Column("target", false),
                new Column("", true),
                new Column("cpu us/op", false),
                new Column("rocksdb", false)));
    for (SpeedFigures.Verdict verdict : verdicts) {
      table.row(
          List.of(
              verdict.step().label(),
              String.format(Locale.ROOT, "%,.0f", verdict.ours().perSecond()),
              String.format(Locale.ROOT, "%,.0f", verdict.theirs().perSecond()),
              String.format(Locale.ROOT, "%.2f", verdict.ratio()),
              String.format(Locale.ROOT, "%.2f-%.2f", verdict.least(), verdict.most()),
              String.format(Locale.ROOT, ">= %.2f", verdict.step().target()),
              verdict.met() ? "met" : "MISSED",
              String.format(Locale.ROOT, "%.2f", verdict.ours().cpuMicros()),
              String.format(Locale.ROOT, "%.2f", verdict.theirs().cpuMicros())));
    }
    long met = verdicts.stream().filter(SpeedFigures.Verdict::met).count();
    return table.text(width)
        + "\n"
        + met
        + " of "
        + Plural.of(verdicts.size(), "target")
        + " met\n";
  }
}
