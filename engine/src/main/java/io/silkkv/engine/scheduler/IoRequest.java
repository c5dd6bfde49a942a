package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/** One thread's request to read or write some bytes. Guarded by the lock of its limiter. */
final class IoRequest {
  /**
   * The size of a request, unless IOPS are short. Each is a point at which a job can be throttled.
   */
  static final int USUAL_BYTES = 128 << 10;

  /** The size on the slowest volumes. */
  static final int SMALL_BYTES = 32 << 10;

  /** The most that cloud volumes count as one request. */
  static final int MAX_BYTES = 256 << 10;

  private final IoClass why;
  private final Direction direction;
  private final long cpuNanos;
  private final @Nullable IoJob job;

  /** Where the thread waits; null when somebody plays the threads, as tests in virtual time do. */
  private final @Nullable Condition wake;

  private int ungranted;

  /**
   * @param bytes 1 to {@link #MAX_BYTES}
   * @param cpuNanos processor time that the job has used since its last request
   * @param job what the bytes are a part of; null when only the class is known
   */
  IoRequest(
      IoClass why,
      Direction direction,
      int bytes,
      long cpuNanos,
      @Nullable IoJob job,
      @Nullable Condition wake) {
    if (bytes < 1 || bytes > MAX_BYTES) {
      throw new IllegalArgumentException("a request of " + bytes + " bytes");
    }
    this.why = why;
    this.direction = direction;
    this.ungranted = bytes;
    this.cpuNanos = cpuNanos;
    this.job = job;
    this.wake = wake;
  }

  IoClass why() {
    return why;
  }

  Direction direction() {
    return direction;
  }

  long cpuNanos() {
    return cpuNanos;
  }

  /** Bytes that are not granted yet. */
  int ungranted() {
    return ungranted;
  }

  boolean granted() {
    return ungranted == 0;
  }

  /** Grants some or all of the rest. */
  void grant(int bytes) {
    ungranted -= bytes;
    if (ungranted == 0 && wake != null) {
      wake.signal();
    }
  }

  /** Wakes the thread: how long it has to wait may have changed. */
  void recheck() {
    if (wake != null) {
      wake.signal();
    }
  }

  /** Whether nobody needs the bytes any more. */
  boolean stopped() {
    return job != null && job.stopped();
  }

  /**
   * How urgently its engine needs it, in whole steps; a job gains one step with every half minute.
   */
  long urgency(long now) {
    if (job == null) {
      // The few index reads of an estimate must not wait until a whole file is scrubbed.
      return why == IoClass.SCRUB ? Integer.MAX_VALUE : 0;
    }
    return job.urgency(now);
  }

  /** Bytes until the end of its job: the fewest go first, because that ends most jobs. */
  long remainingBytes() {
    return job == null ? ungranted : job.remainingBytes();
  }
}
