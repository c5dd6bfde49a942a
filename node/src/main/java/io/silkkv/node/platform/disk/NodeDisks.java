package io.silkkv.node.platform.disk;

import io.silkkv.engine.volume.VolumeSpace;
import java.util.List;
import java.util.stream.Stream;

/**
 * The volumes of a node as one. It is full when the data directory or the logs are: tables go to
 * the data directory's last free space only when no other volume has more. It is slow when any is.
 * Thread-safe.
 *
 * @param logs the same as {@code data}, unless the logs have a directory of their own
 * @param volumes all that hold tables, the data directory first; empty when there is only that
 */
public record NodeDisks(DiskWatch data, DiskWatch logs, List<WatchedVolume> volumes) {
  public NodeDisks(DiskWatch data, DiskWatch logs) {
    this(data, logs, List.of());
  }

  /** Bytes of tables that may be received without touching a reserve. Never waits. */
  public long usableBytes() {
    return data.usableBytes() + further().mapToLong(DiskWatch::usableBytes).sum();
  }

  /** What of the memtables no further volume has space for. Never waits. */
  public long leftForData(long unflushedBytes) {
    return Math.max(0, unflushedBytes - further().mapToLong(DiskWatch::usableBytes).sum());
  }

  /** Of all volumes that take tables. Asks the first; a further one may hang. */
  public VolumeSpace tableSpace() {
    DiskStatistics first = data.statistics();
    return new VolumeSpace(
        first.totalBytes(),
        data.freeBytesNow() + further().mapToLong(DiskWatch::usableBytes).sum(),
        first.reserveBytes(),
        false,
        first.full());
  }

  /** What runs when the node may have become full, or has free space again. */
  public void whenChanged(Runnable task) {
    data.whenChanged(task);
    logs.whenChanged(task);
  }

  private Stream<DiskWatch> further() {
    return volumes.stream().skip(1).filter(WatchedVolume::takesTables).map(WatchedVolume::watch);
  }

  /**
   * The reads since the last call, of the volume where they were slowest. Never waits.
   *
   * @param lengthNanos the time since then
   */
  public ReadTimes.Statistics takeReads(long lengthNanos) {
    ReadTimes.Statistics slowest = data.readTimes().take(lengthNanos);
    for (int i = 1; i < volumes.size(); i++) {
      ReadTimes.Statistics own = volumes.get(i).watch().readTimes().take(lengthNanos);
      if (own.longestNanos() > slowest.longestNanos() && volumes.get(i).isRead()) {
        slowest = own;
      }
    }
    return slowest;
  }

  /** Sizes are those of the volume that is full, or else of all that take tables. Never waits. */
  public DiskStatistics statistics() {
    DiskStatistics ofData = data.statistics();
    DiskStatistics ofLogs = logs.statistics();
    DiskStatistics sizes = ofLogs.full() && !ofData.full() ? ofLogs : ofData;
    long total = sizes.totalBytes();
    long free = sizes.freeBytes();
    long reserve = sizes.reserveBytes();
    boolean slow = ofData.slow() || ofLogs.slow();
    long probeNanos = Math.max(ofData.probeNanos(), ofLogs.probeNanos());
    DiskStatistics.Hang hang = ofData.hang() != null ? ofData.hang() : ofLogs.hang();
    for (int i = 1; i < volumes.size(); i++) {
      WatchedVolume volume = volumes.get(i);
      DiskStatistics more = volume.watch().statistics();
      if (!sizes.full() && volume.takesTables()) {
        total += more.totalBytes();
        free += more.freeBytes();
        reserve += more.reserveBytes();
      }
      hang = hang != null ? hang : more.hang();
      if (volume.slowsReads() || more.hang() != null) {
        slow = true;
        probeNanos = Math.max(probeNanos, more.probeNanos());
      }
    }
    return new DiskStatistics(total, free, reserve, sizes.full(), slow, probeNanos, hang);
  }
}
