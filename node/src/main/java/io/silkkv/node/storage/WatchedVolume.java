package io.silkkv.node.storage;

import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.VolumeFigures;
import java.nio.file.Path;

/**
 * One of several volumes of a running node.
 *
 * @param path as it was configured
 */
public record WatchedVolume(Path path, DiskWatch watch, TableVolume tables) {
  /** Whether its space counts. */
  boolean takesTables() {
    return switch (tables.figures().state()) {
      case OK, FULL, SLOW -> true;
      case FAILING, DEAD, DRAINING, DRAINED -> false;
    };
  }

  /** Whether reads would wait for it. */
  boolean slowsReads() {
    return watch.figures().slow() && isRead();
  }

  /** Whether it has SST files that reads may go to. */
  boolean isRead() {
    VolumeFigures now = tables.figures();
    return now.tables() > 0 && now.state() != VolumeFigures.State.DEAD;
  }
}
