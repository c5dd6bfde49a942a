package io.silkkv.node.platform.disk;

import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.VolumeStatistics;
import java.nio.file.Path;

/**
 * One of several volumes of a running node.
 *
 * @param path as it was configured
 */
public record WatchedVolume(Path path, DiskWatch watch, TableVolume tables) {
  /** Whether its space counts. */
  boolean takesTables() {
    return switch (tables.statistics().state()) {
      case OK, FULL, SLOW -> true;
      case FAILING, DEAD, DRAINING, DRAINED -> false;
    };
  }

  /** Whether reads would wait for it. */
  boolean slowsReads() {
    return watch.statistics().slow() && isRead();
  }

  /** Whether it has SST files that reads may go to. */
  boolean isRead() {
    VolumeStatistics now = tables.statistics();
    return now.tables() > 0 && now.state() != VolumeStatistics.State.DEAD;
  }
}
