package io.silkkv.engine.compaction;

import io.silkkv.engine.version.BlobShare;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableMetadata;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * All that the choice of the next compaction depends on. A value of one moment.
 *
 * @param levels the tree
 * @param running jobs under way, all picked from shapes that held their tables
 * @param damaged numbers of tables that cannot be read, and so must not be compacted
 * @param live views as of now
 * @param nowSeconds seconds since 1970
 * @param passedOver how often each reason of {@link DeepPicker} was due and another was preferred
 * @param quiet whether nothing has been flushed and little written for a while
 * @param peak whether writes are at a peak
 * @param reclaimable numbers of tables whose tombstones or shrunk values are worth a compaction
 * @param dueRatio the bytes that level 0 must move down for each byte that it rewrites there
 */
public record Situation(
    Levels levels,
    List<Compaction> running,
    Set<Long> damaged,
    LiveSequences live,
    long nowSeconds,
    List<Integer> passedOver,
    boolean quiet,
    boolean peak,
    Set<Long> reclaimable,
    double dueRatio) {

  private static final int REFERRED_PER_REWRITTEN = 4;

  /** A job has its fsyncs however small it is: it counts as this part of a table at least. */
  private static final int LEAST_COST_ONE_IN = 32;

  public Situation {
    running = List.copyOf(running);
    damaged = Set.copyOf(damaged);
    passedOver = List.copyOf(passedOver);
    reclaimable = Set.copyOf(reclaimable);
  }

  /** A tree at rest. */
  public static Situation of(Levels levels) {
    return of(levels, SpaceBudget.EAGER_RATIO);
  }

  static Situation of(Levels levels, double dueRatio) {
    return new Situation(
        levels,
        List.of(),
        Set.of(),
        LiveSequences.NONE,
        0,
        List.of(),
        false,
        false,
        Set.of(),
        dueRatio);
  }

  /** As if some more tables were damaged. */
  Situation avoiding(Set<Long> tables) {
    Set<Long> avoided = new HashSet<>(damaged);
    avoided.addAll(tables);
    return new Situation(
        levels, running, avoided, live, nowSeconds, passedOver, quiet, peak, reclaimable, dueRatio);
  }

  /** Numbers of the tables that no job may take. */
  Set<Long> busy() {
    Set<Long> busy = new HashSet<>(damaged);
    running.forEach(job -> job.tables().forEach(table -> busy.add(table.number())));
    return busy;
  }

  /**
   * Whether a compaction needs a table that it cannot have, or would meet the result of another.
   */
  boolean conflicts(Compaction candidate, Set<Long> busy) {
    return candidate.tables().stream().anyMatch(table -> busy.contains(table.number()))
        || running.stream().anyMatch(candidate::outputsMayMeet);
  }

  /** Jobs under way because of which a compaction has to wait. */
  List<Compaction> inTheWay(Compaction candidate) {
    Set<Long> wanted = new HashSet<>();
    candidate.tables().forEach(table -> wanted.add(table.number()));
    return running.stream()
        .filter(
            job ->
                candidate.outputsMayMeet(job)
                    || job.tables().stream().anyMatch(table -> wanted.contains(table.number())))
        .toList();
  }

  /** Whether a table should move down for the garbage under it. */
  boolean deletesMuch(TableMetadata table, int tombstonePercent) {
    return table.isDense(tombstonePercent)
        || (reclaimable.contains(table.number()) && live.noneBelow(table.largestSequence()));
  }

  /**
   * Whether a table should move down for its large values. They may replace as many bytes below,
   * which count as garbage only when the keys have met; and that costs next to nothing.
   */
  boolean refersToMuch(int level, TableMetadata table, CompactionOptions options) {
    if (table.blobs().isEmpty()) {
      return false;
    }
    if (level == 0 && options.blobMinBytes() == 0) {
      // Its values return to the tables, which a drain does only on deeper levels.
      return true;
    }
    long below = 0;
    for (int deeper = level + 1; deeper < Levels.COUNT && below == 0; deeper++) {
      below = Levels.bytes(levels.overlapping(deeper, table.smallest(), table.largest()));
    }
    // No blob file is drained while level 0 refers to it, so there its garbage counts too.
    long referred =
        table.blobs().stream()
            .mapToLong(level == 0 ? BlobShare::valueBytes : BlobShare::liveBytes)
            .sum();
    long cost = Math.max(table.fileBytes() + below, options.targetFileBytes() / LEAST_COST_ONE_IN);
    return referred >= REFERRED_PER_REWRITTEN * cost;
  }

  /**
   * Whether the oldest data of a table is older than an age. A date as far in the future counts
   * too: a clock was wrong, and the table might otherwise stay for years.
   */
  boolean isOld(TableMetadata table, long ageSeconds) {
    return ageSeconds > 0
        && table.createdSeconds() > 0
        && Math.abs(nowSeconds - table.createdSeconds()) >= ageSeconds;
  }
}
