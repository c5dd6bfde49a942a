package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Computes the statistics of the levels and blob files of a tree. */
public final class LevelStatistics {
  private LevelStatistics() {}

  public static List<EngineStats.Level> of(
      Levels levels,
      LevelTargets targets,
      LiveBlobFiles blobs,
      IntFunction<EngineStats.Written> written) {
    return IntStream.range(0, Levels.COUNT)
        .mapToObj(level -> of(levels, targets, blobs, level, written.apply(level)))
        .toList();
  }

  public static EngineStats.Blobs of(LiveBlobFiles blobs) {
    return new EngineStats.Blobs(blobs.files().size(), blobs.fileBytes(), blobs.garbageBytes());
  }

  private static EngineStats.Level of(
      Levels levels,
      LevelTargets targets,
      LiveBlobFiles blobs,
      int level,
      EngineStats.Written compacted) {
    long bytes = 0;
    long entries = 0;
    long deletions = 0;
    long rawBytes = 0;
    for (TableMetadata table : levels.tables(level)) {
      bytes += blobs.diskBytes(table);
      entries += table.entries();
      deletions += table.deletions();
      rawBytes += table.rawBytes();
    }
    return new EngineStats.Level(
        level,
        levels.tables(level).size(),
        bytes,
        level == 0 || level == Levels.LAST ? 0 : (long) targets.bytes(level),
        entries,
        deletions,
        rawBytes,
        compacted);
  }
}
