package io.silkkv.raftsm.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Which segments of a log may go. The newest entries stay although they are flushed, so that a
 * short absence needs no checkpoint. They can be large, so those that every member has committed
 * stay only while the log is within {@value #SPARE_BYTES} bytes. The last entry always stays.
 *
 * @param flushed index up to which the engine's files hold the entries
 * @param committedByAll the lowest commit index among the members
 * @param last index of the last entry
 * @param preserved number of entries that stay for a member that lacks them
 */
record LogRetention(long flushed, long committedByAll, long last, long preserved) {
  static final long SPARE_BYTES = 8L << 20;

  /** The last index of the last segment that may go; -1 when none may. */
  long purgeIndex(FileSystem files, Path directory) throws IOException {
    List<Segment> segments = Segment.in(files, directory);
    long bytes = 0;
    for (int i = segments.size() - 1; i >= 0; i--) {
      bytes += files.size(directory.resolve(segments.get(i).name()));
      long end = segments.get(i).last();
      // A leader needs the entry before the first one that it sends.
      boolean spare = end < committedByAll && bytes > SPARE_BYTES;
      if (end <= flushed && end < last && (spare || end <= last - preserved)) {
        return end;
      }
    }
    return -1;
  }
}
