package io.silkkv.engine.version;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The live blob files of a tree. A file lives as long as a table lists it. A pure value.
 *
 * @param files by number, each with what all tables together refer to
 */
public record LiveBlobFiles(Map<Long, BlobFileUsage> files) {
  public static LiveBlobFiles of(Levels levels) {
    Map<Long, BlobFileUsage> files = new TreeMap<>();
    for (List<TableMetadata> level : levels.byLevel()) {
      for (TableMetadata table : level) {
        for (BlobFileUsage share : table.blobs()) {
          files.merge(
              share.number(),
              share,
              (sum, more) -> sum.withLiveBytes(sum.liveBytes() + more.liveBytes()));
        }
      }
    }
    return new LiveBlobFiles(Collections.unmodifiableMap(files));
  }

  public long fileBytes() {
    return files.values().stream().mapToLong(BlobFileUsage::fileBytes).sum();
  }

  /** What all tables together refer to in one file. */
  public long liveBytes(long number) {
    BlobFileUsage file = files.get(number);
    return file == null ? 0 : file.liveBytes();
  }

  /** Values that no table refers to. Those that newer entries hide are not known yet. */
  public long garbageBytes() {
    return files.values().stream().mapToLong(BlobFileUsage::garbageBytes).sum();
  }

  /** The size of a table with its part of each blob file, garbage included. */
  public long diskBytes(TableMetadata table) {
    double bytes = table.fileBytes();
    for (BlobFileUsage share : table.blobs()) {
      long all = files.getOrDefault(share.number(), share).liveBytes();
      bytes += (double) share.fileBytes() * share.liveBytes() / all;
    }
    return Math.round(bytes);
  }
}
