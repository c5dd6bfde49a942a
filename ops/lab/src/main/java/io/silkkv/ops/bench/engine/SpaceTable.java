package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.report.TextTable;
import io.silkkv.ops.bench.report.TextTable.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What {@code bench space} prints at its end. */
final class SpaceTable {
  /** Most bytes on disk per byte of live data that overwriting may leave. */
  static final double OVERWRITE_TARGET = 1.15;

  private static final double MIB = 1 << 20;

  private SpaceTable() {}

  static boolean overwriteMet(SpaceBench.Report report) {
    Double ours = report.overwriteSpaceAmp().get(SpeedBench.OURS);
    return ours != null && ours <= OVERWRITE_TARGET;
  }

  /**
   * The tables and the count of targets.
   *
   * @param width characters per line, when that is possible
   */
  static String text(SpaceBench.Report report, int width) {
    StringBuilder text = new StringBuilder();
    text.append(sizes(report.sets(), width)).append('\n').append(savings(report.sets(), width));
    text.append('\n');
    report
        .overwriteSpaceAmp()
        .forEach(
            (system, amplification) ->
                text.append(
                    String.format(
                        Locale.ROOT,
                        "overwrite-space %-12s %.3f bytes on disk per live byte%s%n",
                        system,
                        amplification,
                        system.equals(SpeedBench.OURS)
                            ? verdict("<= " + OVERWRITE_TARGET, overwriteMet(report))
                            : "")));
    long met =
        report.sets().stream().filter(SpaceFigures::met).count() + (overwriteMet(report) ? 1 : 0);
    text.append(met).append(" of ").append(report.sets().size() + 1).append(" targets met\n");
    return text.toString();
  }

  private static String verdict(String target, boolean met) {
    return ", target " + target + (met ? ": met" : ": MISSED");
  }

  private static String sizes(List<SpaceFigures> sets, int width) {
    List<Column> columns = new ArrayList<>(List.of(new Column("MiB on disk", true)));
    sets.forEach(set -> columns.add(new Column(set.set(), false)));
    TextTable table = new TextTable(1, columns);
    List<String> live = new ArrayList<>(List.of("keys and values"));
    sets.forEach(set -> live.add(String.format(Locale.ROOT, "%.1f", set.liveBytes() / MIB)));
    table.row(live);
    for (SpaceVariant variant : SpaceVariant.values()) {
      List<String> cells = new ArrayList<>(List.of(variant.label()));
      sets.forEach(set -> cells.add(String.format(Locale.ROOT, "%.1f", set.bytes(variant) / MIB)));
      table.row(cells);
    }
    List<String> kept = new ArrayList<>(List.of("the same with versions kept"));
    List<String> ratios = new ArrayList<>(List.of("best silkkv / best rocksdb"));
    List<String> verdicts = new ArrayList<>(List.of("target <= " + SpaceFigures.TARGET));
    for (SpaceFigures set : sets) {
      ratios.add(String.format(Locale.ROOT, "%.3f", set.ratio()));
      kept.add(String.format(Locale.ROOT, "%.3f", set.ratioWithVersions()));
      verdicts.add(set.met() ? "met" : "MISSED");
    }
    table.row(ratios);
    table.row(verdicts);
    table.row(kept);
    return table.text(width);
  }

  private static String savings(List<SpaceFigures> sets, int width) {
    List<Column> columns = new ArrayList<>(List.of(new Column("saved by", true)));
    sets.forEach(set -> columns.add(new Column(set.set(), false)));
    TextTable table = new TextTable(1, columns);
    saved(table, sets, "dictionary", SpaceVariant.SILKKV_DICTIONARY, SpaceVariant.SILKKV);
    saved(
        table,
        sets,
        "forgetting versions",
        SpaceVariant.SILKKV_NO_VERSIONS,
        SpaceVariant.SILKKV_DICTIONARY);
    saved(
        table, sets, "prefix encoding, zstd", SpaceVariant.SILKKV, SpaceVariant.SILKKV_WHOLE_KEYS);
    saved(
        table,
        sets,
        "prefix encoding, uncompressed",
        SpaceVariant.SILKKV_RAW,
        SpaceVariant.SILKKV_RAW_WHOLE_KEYS);
    return table.text(width);
  }

  private static void saved(
      TextTable table,
      List<SpaceFigures> sets,
      String by,
      SpaceVariant with,
      SpaceVariant without) {
    List<String> cells = new ArrayList<>(List.of(by));
    sets.forEach(
        set -> cells.add(String.format(Locale.ROOT, "%.1f%%", 100 * set.saved(with, without))));
    table.row(cells);
  }
}
