package io.silkkv.engine.api;

import java.util.ArrayList;
import java.util.List;

/**
 * The sustained bandwidth of a volume, in bytes per second. Some volumes share one bandwidth
 * between reads and writes, as most disks and cloud volumes do; others have one for each, as a
 * control group's limits do, or more for one kind than for the other. So there are three bounds,
 * and the tightest one counts.
 *
 * @param readBytesPerSecond reads alone
 * @param writeBytesPerSecond writes alone
 * @param totalBytesPerSecond both together: T. At least the larger of the two, and not more than
 *     their sum
 * @param iops requests per second, reads and writes together; 0 when unknown
 */
public record DeviceBudget(
    long readBytesPerSecond, long writeBytesPerSecond, long totalBytesPerSecond, long iops) {

  /** Least rate: below it a single request would take longer than a second. */
  public static final long MIN_RATE = 1 << 20;

  /** Largest rate, far beyond any volume: sums of rates stay exact. */
  public static final long MAX_RATE = 1L << 50;

  /** Least IOPS, which any disk has. */
  public static final long MIN_IOPS = 50;

  /** Nothing is known, so nothing is throttled. */
  public static final DeviceBudget UNKNOWN = shared(MAX_RATE);

  /**
   * @throws IllegalArgumentException naming every value that is out of range
   */
  public DeviceBudget {
    List<String> violations = new ArrayList<>();
    check(violations, "read", readBytesPerSecond, MIN_RATE, MAX_RATE);
    check(violations, "write", writeBytesPerSecond, MIN_RATE, MAX_RATE);
    if (iops != 0) {
      check(violations, "iops", iops, MIN_IOPS, MAX_RATE);
    }
    if (violations.isEmpty()) {
      long larger = Math.max(readBytesPerSecond, writeBytesPerSecond);
      long sum = Math.min(MAX_RATE, readBytesPerSecond + writeBytesPerSecond);
      check(violations, "budget", totalBytesPerSecond, larger, sum);
    }
    if (!violations.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", violations));
    }
  }

  /** A volume whose IOPS are unknown. */
  public DeviceBudget(long readBytesPerSecond, long writeBytesPerSecond, long totalBytesPerSecond) {
    this(readBytesPerSecond, writeBytesPerSecond, totalBytesPerSecond, 0);
  }

  /** This bandwidth with other IOPS. */
  public DeviceBudget withIops(long other) {
    return new DeviceBudget(readBytesPerSecond, writeBytesPerSecond, totalBytesPerSecond, other);
  }

  private static void check(List<String> violations, String name, long value, long min, long max) {
    if (value < min || value > max) {
      violations.add(name + " must be " + min + " to " + max + ", not " + value);
    }
  }

  /** A volume on which reads and writes share one bandwidth. */
  public static DeviceBudget shared(long bytesPerSecond) {
    return new DeviceBudget(bytesPerSecond, bytesPerSecond, bytesPerSecond);
  }

  /**
   * From three measurements, which need not fit together: each is moved into its range.
   *
   * @param reads bytes per second of reads alone
   * @param writes of writes alone
   * @param both of both at the same time
   */
  public static DeviceBudget measured(double reads, double writes, double both) {
    long total = clamp(both);
    long read = Math.min(clamp(reads), total);
    long write = Math.min(clamp(writes), total);
    return new DeviceBudget(
        read, write, Math.max(Math.max(read, write), Math.min(total, read + write)));
  }

  private static long clamp(double rate) {
    // Written so that NaN becomes a rate as well.
    return rate > MIN_RATE ? (long) Math.min(rate, MAX_RATE) : MIN_RATE;
  }

  /** Whether nothing is known of the volume. */
  public boolean isUnknown() {
    return totalBytesPerSecond == MAX_RATE;
  }
}
