package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What a volume has carried since the start, as its device sees it: the I/O of the engines, the
 * logs, and the file system's metadata. No fsync waits for tokens, so all of them count in C.
 * Thread-safe.
 */
final class VolumeTraffic {
  private static final List<IoClass> ON_THE_VOLUME =
      Stream.of(IoClass.values()).filter(why -> why != IoClass.REPLICATION).toList();

  /** An fsync writes whole pages, and the next one writes the last of them again. */
  private static final int PAGE_BYTES = 4096;

  private final IoCounters counters;

  // Set at the start. The logs' totals are counted by their owner.
  private volatile SyncCost cost = SyncCost.UNKNOWN;
  private volatile LongSupplier logBytes = () -> 0;
  private volatile LongSupplier logZeros = () -> 0;
  private volatile LongSupplier logSyncs = () -> 0;
  private volatile LongSupplier logExtensions = () -> 0;

  VolumeTraffic(IoCounters counters) {
    this.counters = counters;
  }

  void countLogBytes(LongSupplier bytes) {
    logBytes = bytes;
  }

  void countZeros(LongSupplier bytes) {
    logZeros = bytes;
  }

  void countSyncs(SyncCost each, LongSupplier ofLogs, LongSupplier extensions) {
    cost = each;
    logSyncs = ofLogs;
    logExtensions = extensions;
  }

  /** The bytes of all that never waits. */
  Moved foreground() {
    long metadata = (commits() + logExtensions.getAsLong()) * cost.commitBytes();
    return new Moved(
        bytes(false, Direction.READ),
        bytes(false, Direction.WRITE) + logBytes.getAsLong() + metadata);
  }

  /** The bytes of the throttled classes. */
  Moved background() {
    return new Moved(bytes(true, Direction.READ), bytes(true, Direction.WRITE));
  }

  long allBytes() {
    Moved foreground = foreground();
    Moved background = background();
    return foreground.read() + foreground.written() + background.read() + background.written();
  }

  RequestShare.Totals requests() {
    long extensions = logExtensions.getAsLong();
    long syncs = logSyncs.getAsLong();
    long ofLogs =
        syncs
            + logBytes.getAsLong() / IoRequest.MAX_BYTES
            + extensions * cost.commitRequests()
            + (syncs - extensions) * cost.flushRequests();
    return new RequestShare.Totals(
        syncs,
        extensions * cost.commitBytes() + syncs * PAGE_BYTES + logZeros.getAsLong(),
        ofLogs,
        operations(false) + commits() * cost.commitRequests(),
        operations(true));
  }

  /** The engines only append to files, so each of their fsyncs changes metadata. */
  private long commits() {
    return sum(false, counters::syncs) + sum(true, counters::syncs);
  }

  private long bytes(boolean throttled, Direction direction) {
    return sum(throttled, why -> counters.bytes(why, direction));
  }

  private long operations(boolean throttled) {
    return sum(throttled, why -> counters.operations(why, Direction.READ) + writes(why));
  }

  /** Manifests and watch history get small appends, which the page cache joins until an fsync. */
  private long writes(IoClass why) {
    return why == IoClass.METADATA
        ? counters.syncs(why) + counters.bytes(why, Direction.WRITE) / IoRequest.MAX_BYTES
        : counters.operations(why, Direction.WRITE);
  }

  private static long sum(boolean throttled, ToLongFunction<IoClass> value) {
    long sum = 0;
    for (IoClass why : ON_THE_VOLUME) {
      sum += why.isThrottled() == throttled ? value.applyAsLong(why) : 0;
    }
    return sum;
  }
}
