package io.silkkv.ops.bench.engine;

import java.util.EnumMap;
import java.util.Map;

/**
 * Bytes of one data set on disk, when all of it lies in the last level.
 *
 * @param set name of the data set
 * @param liveBytes keys and values
 * @param fileBytes of all files, by variant
 */
record SpaceFigures(String set, long liveBytes, Map<SpaceVariant, Long> fileBytes) {
  /** Most bytes that we may take, as a share of the other system's best. */
  static final double TARGET = 1.05;

  SpaceFigures {
    fileBytes = new EnumMap<>(fileBytes);
  }

  /** Our best to theirs. */
  double ratio() {
    return (double) best(true) / best(false);
  }

  /** The same for tables that keep the versions of keys, which the other system does not. */
  double ratioWithVersions() {
    long ours = Math.min(bytes(SpaceVariant.SILKKV), bytes(SpaceVariant.SILKKV_DICTIONARY));
    return (double) ours / best(false);
  }

  boolean met() {
    return ratio() <= TARGET;
  }

  private long best(boolean ours) {
    return fileBytes.entrySet().stream()
        .filter(entry -> entry.getKey().ours() == ours && entry.getKey().competes())
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElseThrow();
  }

  /** Share of the bytes without a technique that it saves. */
  double saved(SpaceVariant with, SpaceVariant without) {
    return 1 - (double) bytes(with) / bytes(without);
  }

  long bytes(SpaceVariant variant) {
    return fileBytes.getOrDefault(variant, 0L);
  }
}
