package io.silkkv.node.platform.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * How long one volume takes to read SST and blob files, and the signs that those reads only wait
 * for each other.
 *
 * <p>Pure: time comes with each call, in nanoseconds. Thread-safe; a read takes no lock.
 */
public final class ReadTimes {
  /** Any healthy disk ends a read at least this often while it has some to do. */
  static final long HEALTHY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A longer read is several requests to the volume, one after the other. */
  private static final int REQUEST_BYTES = 128 << 10;

  /**
   * The delay is at most this many times the mean. Any disk has rare slow reads, which the few
   * probes of an idle neighbour would not meet.
   */
  private static final int MAX_MEANS = 10;

  private static final int DEPTHS = 256;

  /** One disk probe alone may pass between two bursts of work. */
  private static final int DISK_PROBES = 16;

  /**
   * The reads of some time. Each is weighted by its duration, so hits in the page cache hide no
   * slow read.
   *
   * @param nanos the delay of those that ended or are stuck; 0 without any
   * @param probeNanos that of the latest probe of an SST file; below 0 without such a file
   * @param saturated the volume served as many as a healthy disk does, and far more quickly when
   *     few were under way
   * @param allWaited even the quickest took half as long
   * @param diskProbesWaited the same delay has lately met the disk probe, which has its own file
   */
  public record Statistics(
      long nanos, long probeNanos, boolean saturated, boolean allWaited, boolean diskProbesWaited) {
    /** Of a volume without SST files. */
    public static final Statistics NONE = new Statistics(0, -1, false, false, false);

    /** Below 0 when nothing is known. */
    public long longestNanos() {
      return nanos > 0 ? Math.max(nanos, probeNanos) : probeNanos;
    }
  }

  private final AtomicInteger underWay = new AtomicInteger();

  /** The latest duration of a request, by how many reads were under way when it began. */
  private final AtomicLongArray byDepth = new AtomicLongArray(DEPTHS);

  // Since the last take.
  private final LongAdder requests = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private final DoubleAdder squares = new DoubleAdder();
  private final LongAccumulator quickest = new LongAccumulator(Math::min, Long.MAX_VALUE);

  @GuardedBy("this")
  private final long[] diskProbes = new long[DISK_PROBES];

  @GuardedBy("this")
  private long probeNanos = -1;

  /** For how long reads are known to have been under way, of which none ended; else below 0. */
  @GuardedBy("this")
  private long stuckNanos = -1;

  /** A read begins. Returns what {@link #ends} needs. */
  public int begins() {
    return underWay.getAndIncrement();
  }

  /** A read has ended or failed. Returns the time of one of its requests. */
  public long ends(int depth, int bytes, long tookNanos) {
    int count = 1 + Math.max(0, bytes - 1) / REQUEST_BYTES;
    long each = tookNanos / count;
    underWay.decrementAndGet();
    byDepth.lazySet(Math.min(depth, DEPTHS - 1), each);
    requests.add(count);
    nanos.add(tookNanos);
    squares.add((double) each * tookNanos);
    quickest.accumulate(each);
    return each;
  }

  /**
   * @param tookNanos below 0 when there was no SST file to probe
   */
  public synchronized void tableProbed(long tookNanos) {
    probeNanos = tookNanos;
  }

  public synchronized void diskProbed(long tookNanos) {
    System.arraycopy(diskProbes, 0, diskProbes, 1, DISK_PROBES - 1);
    diskProbes[0] = tookNanos;
  }

  /**
   * The reads since the last call. Never waits for the volume.
   *
   * @param lengthNanos the time since then
   */
  public synchronized Statistics take(long lengthNanos) {
    long count = requests.sumThenReset();
    long sum = nanos.sumThenReset();
    double weighted = squares.sumThenReset() / (double) Math.max(1, sum);
    long least = quickest.getThenReset();
    if (underWay.get() == 0) {
      stuckNanos = -1;
    } else {
      stuckNanos = count > 0 || stuckNanos < 0 ? 0 : stuckNanos + lengthNanos;
    }
    long delay =
        count == 0 ? Math.max(0, stuckNanos) : Math.min((long) weighted, MAX_MEANS * sum / count);
    // Slow reads pile up too, but then those at the bottom of the pile were as slow.
    int shallow = (int) Math.min(DEPTHS - 1, sum / Math.max(1, lengthNanos) / 4);
    long unhindered = Math.min(least, byDepth.get(shallow));
    return new Statistics(
        delay,
        probeNanos,
        count * HEALTHY_NANOS >= lengthNanos && unhindered < delay / 2,
        count > 0 && least >= delay / 2,
        Arrays.stream(diskProbes).max().orElse(0) >= delay / 4);
  }
}
