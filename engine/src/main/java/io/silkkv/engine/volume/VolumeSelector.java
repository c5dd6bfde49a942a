package io.silkkv.engine.volume;

import io.silkkv.engine.volume.VolumeStatistics.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Chooses volumes by a {@link TablePlacement}. Thread-safe. */
final class VolumeSelector {
  /** A quarter more tables than its share counts as much as one overlapping level. */
  private static final double SHARE_WEIGHT = 4;

  private final List<TableVolume> volumes;
  private final TablePlacement placement;
  private final AtomicInteger next = new AtomicInteger();

  VolumeSelector(List<TableVolume> volumes, TablePlacement placement) {
    this.volumes = volumes;
    this.placement = placement;
  }

  /**
   * The volume for a new table. If none is {@link State#OK}, the one with the most free space.
   *
   * @param overlap further reads that a get of its keys would send to each volume
   */
  TableVolume choose(UUID table, Supplier<Map<TableVolume, Double>> overlap) {
    List<TableVolume> fit = volumes.stream().filter(each -> each.state() == State.OK).toList();
    if (fit.isEmpty()) {
      return volumes.stream()
          .filter(TableVolume::isWritable)
          .max(Comparator.comparingLong(each -> each.space().usableBytes()))
          .orElseThrow();
    }
    return switch (placement) {
      case OVERLAP -> cheapest(fit, overlap.get());
      case ROUND_ROBIN -> fit.get(Math.floorMod(next.getAndIncrement(), fit.size()));
      case HASH -> fit.get(Math.floorMod(table.hashCode(), fit.size()));
    };
  }

  /** Of at least one. */
  static TableVolume cheapest(List<TableVolume> fit, Map<TableVolume, Double> overlap) {
    double bytes = fit.stream().mapToLong(TableVolume::tableBytes).sum();
    double capacity = fit.stream().mapToDouble(each -> (double) each.space().totalBytes()).sum();
    TableVolume best = fit.get(0);
    double least = Double.POSITIVE_INFINITY;
    for (TableVolume volume : fit) {
      VolumeSpace space = volume.space();
      double share = bytes * space.totalBytes() / capacity;
      double excess = share > 0 ? volume.tableBytes() / share - 1 : 0;
      double cost =
          overlap.getOrDefault(volume, 0.0)
              + volume.busy()
              + space.fill() * space.fill()
              // Bounded, or a new volume would get every table however busy it is.
              + Math.max(-1, Math.min(SHARE_WEIGHT * excess, 1));
      if (cost < least || (cost == least && volume.tableBytes() < best.tableBytes())) {
        least = cost;
        best = volume;
      }
    }
    return best;
  }
}
