package io.silkkv.engine.volume;

import io.silkkv.engine.volume.VolumeStatistics.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the SST files to copy or move between volumes. A move is a copy, after which the original
 * is dropped. For the mover's thread.
 */
final class MovePolicy {
  /** A volume is a bottleneck when clients wait for so many reads on average. */
  private static final double LONG_QUEUE = 0.8;

  /**
   * A copy goes to a volume whose queue is so many times shorter, or replaces one as much colder.
   */
  private static final double CLEAR_GAIN = 2;

  /** Copies take one part in so many of the tables' size. */
  private static final int COPY_PART = 20;

  private final List<TableVolume> volumes;
  private final TableCatalog catalog;

  /**
   * A copy to be made.
   *
   * @param forReads whether it is only wanted for balance, and so takes its time
   */
  record Move(PooledTable table, TableVolume target, boolean forReads) {}

  MovePolicy(List<TableVolume> volumes, TableCatalog catalog) {
    this.volumes = volumes;
    this.catalog = catalog;
  }

  /** Clears volumes that are dead, draining or full: drops their second copies, moves the rest. */
  @Nullable Move evacuate() {
    List<TableVolume> leaving = volumes.stream().filter(TableVolume::isLeaving).toList();
    List<TableVolume> tight = volumes.stream().filter(each -> each.space().isTight()).toList();
    Move move = evacuate(leaving, true);
    return move != null ? move : evacuate(tight, false);
  }

  private @Nullable Move evacuate(List<TableVolume> sources, boolean leaving) {
    if (sources.stream().allMatch(source -> source.tables() == 0)) {
      return null;
    }
    List<TableVolume> targets =
        volumes.stream()
            .filter(each -> leaving ? each.isWritable() : each.state() == State.OK)
            .toList();
    Move next = null;
    for (PooledTable table : catalog.all()) {
      for (PoolFile copy : table.copies()) {
        if (!sources.contains(copy.volume()) || !table.isMovable()) {
          continue;
        }
        if (hasOtherHealthyCopy(table, copy)) {
          table.drop(copy);
        } else if (next == null && !table.isLost()) {
          List<TableVolume> fit = targets.stream().filter(to -> fits(table, to, leaving)).toList();
          List<TableVolume> good = fit.stream().filter(to -> to.state() == State.OK).toList();
          next =
              fit.isEmpty()
                  ? null
                  : new Move(
                      table, VolumeSelector.cheapest(good.isEmpty() ? fit : good, Map.of()), false);
        }
      }
    }
    return next;
  }

  /** Not on a volume that has just failed: that one may be dying. */
  private static boolean hasOtherHealthyCopy(PooledTable table, PoolFile copy) {
    return table.copies().stream()
        .anyMatch(other -> !other.equals(copy) && other.volume().isWritable());
  }

  /** Unless it must, a table goes only where it will not have to leave again soon. */
  private static boolean fits(PooledTable table, TableVolume target, boolean must) {
    VolumeSpace space = target.space();
    long margin = must ? space.reserveBytes() / 2 : 2 * space.reserveBytes();
    return space.usableBytes() - table.bytes() >= margin && !table.isOn(target);
  }

  /**
   * A copy of the hottest table of the volume with the longest queue; null when none would help.
   */
  @Nullable Move balance() {
    Comparator<TableVolume> byQueue = Comparator.comparingDouble(TableVolume::meanQueue);
    TableVolume busy = volumes.stream().filter(each -> !each.isDead()).max(byQueue).orElseThrow();
    if (busy.meanQueue() < LONG_QUEUE) {
      return null;
    }
    List<TableVolume> lessBusy =
        volumes.stream()
            .filter(each -> each.state() == State.OK)
            .filter(each -> each.meanQueue() * CLEAR_GAIN <= busy.meanQueue())
            .toList();
    Move best = null;
    double hottest = 0;
    for (PooledTable table : catalog.all()) {
      double heat = heatOn(busy, table);
      if (heat > hottest && table.isMovable()) {
        TableVolume target =
            lessBusy.stream().filter(each -> fits(table, each, false)).min(byQueue).orElse(null);
        if (target != null) {
          best = new Move(table, target, true);
          hottest = heat;
        }
      }
    }
    return best != null && dropColdCopies(best.table(), hottest) ? best : null;
  }

  private static double heatOn(TableVolume volume, PooledTable table) {
    for (PoolFile copy : table.copies()) {
      if (copy.volume().equals(volume)) {
        return copy.reads().rate() / Math.max(1, table.bytes());
      }
    }
    return 0;
  }

  /** Drops much colder copies until one more is allowed. One table may always be on all volumes. */
  private boolean dropColdCopies(PooledTable wanted, double heat) {
    while (true) {
      long bytes = 0;
      long copyBytes = wanted.bytes();
      int copies = 1;
      PooledTable coldest = null;
      for (PooledTable table : catalog.all()) {
        int more = Math.max(0, table.copies().size() - 1);
        bytes += table.bytes();
        copyBytes += more * table.bytes();
        copies += more;
        if (more > 0 && (coldest == null || table.heat() < coldest.heat())) {
          coldest = table;
        }
      }
      if (copyBytes <= bytes / COPY_PART || copies < volumes.size()) {
        return true;
      }
      if (coldest == null || coldest.heat() * CLEAR_GAIN > heat || !dropBusiest(coldest)) {
        return false;
      }
    }
  }

  private static boolean dropBusiest(PooledTable table) {
    return table.copies().stream()
        .filter(copy -> hasOtherHealthyCopy(table, copy))
        .max(Comparator.comparingDouble(copy -> copy.volume().meanQueue()))
        .map(table::drop)
        .orElse(false);
  }
}
