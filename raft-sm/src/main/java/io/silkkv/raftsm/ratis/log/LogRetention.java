package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which flushed segments of a log may be purged. These stay:
 *
 * <ul>
 *   <li>All that a member lacks, while the {@link LogBudget} allows. A part would not spare it the
 *       checkpoint, so beyond the budget nothing stays for it.
 *   <li>The preserved number of newest entries. They can be large, so those that every member has
 *       committed stay only while the log is within {@value #SPARE_BYTES} bytes.
 *   <li>The last entry.
 * </ul>
 *
 * <p>Followers keep the same as the leader, because they may lead when the member returns. Not
 * thread-safe.
 */
final class LogRetention {
  /** The commit index of a member that has not been heard of. It may need the whole log. */
  static final long UNKNOWN = -1;

  private static final long SPARE_BYTES = 8L << 20;

  private final FileSystem files;
  private final Path directory;
  private final LogBudget budget;

  /** The members that lack flushed entries. */
  private Map<String, Lag> lagging = Map.of();

  private record Lag(long committed, long sinceNanos) {}

  LogRetention(FileSystem files, Path directory, LogBudget budget) {
    this.files = files;
    this.directory = directory;
    this.budget = budget;
  }

  /**
   * The last index of the last segment that may go; -1 when none may.
   *
   * @param flushed index up to which the engines' files hold the entries
   * @param last index of the last entry
   * @param committed the commit index of each member
   */
  long purgeIndex(long flushed, long last, Map<String, Long> committed) throws IOException {
    noteProgress(flushed, committed);
    List<Segment> segments = Segment.in(files, directory);
    long firstKept = Math.min(last, keptForLagging(segments, flushed));
    long committedByAll = Collections.min(committed.values());
    long bytes = 0;
    for (int i = segments.size() - 1; i >= 0; i--) {
      bytes += size(segments.get(i));
      long end = segments.get(i).last();
      // A leader needs the entry before the first one that it sends.
      boolean spare = end < committedByAll && bytes > SPARE_BYTES;
      if (end <= flushed && end < firstKept && (spare || end <= last - budget.preservedEntries())) {
        return end;
      }
    }
    return -1;
  }

  /** Whether the last answer may change without a flush. */
  boolean membersLag() {
    return !lagging.isEmpty();
  }

  private void noteProgress(long flushed, Map<String, Long> committed) {
    Map<String, Lag> now = new HashMap<>();
    committed.forEach((member, index) -> {
      if (index < flushed) {
        Lag before = lagging.get(member);
        boolean stands = before != null && before.committed() == index;
        now.put(member, stands ? before : new Lag(index, budget.now()));
      }
    });
    lagging = now;
  }

  /** The commit index of the slowest member that this log can serve within the budget. */
  private long keptForLagging(List<Segment> segments, long flushed) throws IOException {
    long first = segments.isEmpty() ? 0 : segments.get(0).first();
    long[] candidates =
        lagging.values().stream()
            .filter(lag -> budget.waitsSince(lag.sinceNanos()))
            .mapToLong(Lag::committed)
            .filter(index -> index == UNKNOWN || index >= first - 1)
            .sorted()
            .toArray();
    for (long index : candidates) {
      long bytes = 0;
      long entries = 0;
      for (Segment segment : segments) {
        if (segment.last() >= index && segment.last() <= flushed) {
          bytes += size(segment);
          entries += segment.last() - segment.first() + 1;
        }
      }
      if (budget.claim(directory, bytes, entries)) {
        return index;
      }
    }
    budget.release(directory);
    return Long.MAX_VALUE;
  }

  private long size(Segment segment) throws IOException {
    return files.size(directory.resolve(segment.name()));
  }
}
