package io.silkkv.engine.compaction;

import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.TableRoom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tables whose compaction found no room. They are passed over, so that others get their turn,
 * until the tree or the free space has changed. Guarded by the lock of the {@link JobPicker}.
 */
final class Shortage {
  /** Less than a quarter more room is not worth another attempt, nor less than this. */
  private static final long LEAST_GAIN_BYTES = 256 << 10;

  /** Fewer tables are not worth a merge among themselves. */
  private static final int MIN_MERGED = 4;

  private final Set<Long> tables = new HashSet<>();
  private Levels tree = Levels.EMPTY;
  private long room;

  /** The newest table of the last such merge: one that fails is repeated after the next flush. */
  private long merged = -1;

  void add(Compaction job, Levels now, TableRoom.Offer offer) {
    review(now, offer);
    if (tables.isEmpty()) {
      tree = now;
      room = offer.atMost();
    }
    job.inputs().forEach(table -> tables.add(table.number()));
  }

  /** Forgets what may have changed. */
  void review(Levels now, TableRoom.Offer offer) {
    long gain = Math.max(LEAST_GAIN_BYTES, room / 4);
    if (!tables.isEmpty() && (!now.equals(tree) || offer.atMost() >= room + gain)) {
      tables.clear();
    }
  }

  boolean exists() {
    return !tables.isEmpty();
  }

  boolean concerns(Compaction job) {
    return !job.isFree()
        && job.inputs().stream().anyMatch(table -> tables.contains(table.number()));
  }

  /** For the choice of a deeper job: as if those tables were damaged. */
  Situation shownIn(Situation now) {
    return now.avoiding(tables);
  }

  /**
   * While level 0 cannot go down, its newest tables are merged with each other. Otherwise the
   * flushes of deletes would fill it, and further deletes would be refused.
   */
  @Nullable Compaction mergeNewest(Situation now, TableRoom.Offer offer) {
    Set<Long> busy = now.busy();
    List<TableMetadata> newest = new ArrayList<>();
    for (TableMetadata table : now.levels().tables(0)) {
      if (busy.contains(table.number())
          || Levels.bytes(newest) + table.fileBytes() > offer.atMost()) {
        break;
      }
      newest.add(table);
    }
    if (newest.size() < MIN_MERGED || merged == newest.get(0).number()) {
      return null;
    }
    merged = newest.get(0).number();
    return new Compaction(now.levels(), 0, 0, newest, List.of(), Compaction.Reason.L0_COUNT);
  }
}
