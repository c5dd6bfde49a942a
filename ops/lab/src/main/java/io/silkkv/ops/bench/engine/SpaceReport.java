package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What {@code bench space} found, as the format of its {@code --json}.
 *
 * @param overwriteSpaceAmp bytes on disk per byte of live data, by system
 */
record SpaceReport(List<SpaceFigures> sets, Map<String, Double> overwriteSpaceAmp) {
  /** Most bytes on disk per byte of live data that overwriting may leave. */
  private static final double OVERWRITE_TARGET = 1.15;

  private static final double MIB = 1 << 20;

  Result result() {
    boolean overwriteMet =
        overwriteSpaceAmp.getOrDefault(SteppedEngine.OURS, Double.NaN) <= OVERWRITE_TARGET;
    Sheet overwritten =
        new Sheet(
            1, "overwrite-space", "bytes on disk per live byte", "target <= " + OVERWRITE_TARGET);
    overwriteSpaceAmp.forEach(
        (system, bytes) ->
            overwritten.row(
                system,
                String.format(Locale.ROOT, "%.3f", bytes),
                system.equals(SteppedEngine.OURS) ? verdict(overwriteMet) : ""));
    long met = sets.stream().filter(SpaceFigures::met).count() + (overwriteMet ? 1 : 0);
    Document document = new Document().table(sizes()).table(savings()).table(overwritten);
    return Result.of(
        this,
        document.paragraph(met + " of " + (sets.size() + 1) + " targets met"),
        met > sets.size());
  }

  private static String verdict(boolean met) {
    return met ? "met" : "MISSED";
  }

  private Sheet sizes() {
    Sheet sheet = sheet("MiB on disk");
    sheet.row("keys and values", cells("%.1f", set -> set.liveBytes() / MIB));
    for (SpaceVariant variant : SpaceVariant.values()) {
      sheet.row(variant.label(), cells("%.1f", set -> set.bytes(variant) / MIB));
    }
    sheet.row("best silkkv / best rocksdb", cells("%.3f", SpaceFigures::ratio));
    sheet.row("target <= " + SpaceFigures.TARGET, cells("%s", set -> verdict(set.met())));
    sheet.row("the same with versions kept", cells("%.3f", SpaceFigures::ratioWithVersions));
    return sheet;
  }

  private Sheet savings() {
    Sheet sheet = sheet("saved by");
    sheet.row("dictionary", saved(SpaceVariant.SILKKV_DICTIONARY, SpaceVariant.SILKKV));
    sheet.row(
        "forgetting versions",
        saved(SpaceVariant.SILKKV_NO_VERSIONS, SpaceVariant.SILKKV_DICTIONARY));
    sheet.row("prefix encoding, zstd", saved(SpaceVariant.SILKKV, SpaceVariant.SILKKV_WHOLE_KEYS));
    sheet.row(
        "prefix encoding, uncompressed",
        saved(SpaceVariant.SILKKV_RAW, SpaceVariant.SILKKV_RAW_WHOLE_KEYS));
    return sheet;
  }

  private Sheet sheet(String title) {
    return new Sheet(1, Stream.concat(Stream.of(title), sets.stream().map(SpaceFigures::set)));
  }

  private List<String> saved(SpaceVariant with, SpaceVariant without) {
    return cells("%.1f%%", set -> 100 * set.saved(with, without));
  }

  /** One for each set. */
  private List<String> cells(String format, Function<SpaceFigures, Object> figure) {
    return sets.stream().map(set -> String.format(Locale.ROOT, format, figure.apply(set))).toList();
  }
}
