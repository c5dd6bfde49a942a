package io.silkkv.ops.bench.load;

import java.util.ArrayList;
import java.util.List;

/**
 * When each operation of a run is to be sent, fixed before the run: what the system does cannot
 * change it. Operations are numbered from 0 in the order of their times. Immutable.
 */
public final class Schedule {

  private static final double NANOS = 1e9;

  /** First number and start of each phase, and in the last element the end of the schedule. */
  private final long[] firstNumber;

  private final long[] startNanos;
  private final double[] perSecond;

  private Schedule(long[] firstNumber, long[] startNanos, double[] perSecond) {
    this.firstNumber = firstNumber;
    this.startNanos = startNanos;
    this.perSecond = perSecond;
  }

  /**
   * Repeats the phases, with operations at equal distances in each.
   *
   * @param seconds length of the schedule: the last phase may be cut
   */
  public static Schedule of(List<Phase> phases, double seconds) {
    List<Phase> all = repeated(phases, seconds);
    long[] first = new long[all.size() + 1];
    long[] start = new long[all.size() + 1];
    double at = 0;
    for (int i = 0; i < all.size(); i++) {
      Phase phase = all.get(i);
      at += phase.seconds();
      start[i + 1] = Math.round(at * NANOS);
      first[i + 1] = first[i] + (long) Math.ceil(phase.seconds() * phase.opsPerSecond() - 1e-9);
    }
    return new Schedule(first, start, all.stream().mapToDouble(Phase::opsPerSecond).toArray());
  }

  private static List<Phase> repeated(List<Phase> phases, double seconds) {
    List<Phase> all = new ArrayList<>();
    double left = seconds;
    for (int i = 0; left > 1e-9; i = (i + 1) % phases.size()) {
      Phase phase = phases.get(i);
      double length = Math.min(left, phase.seconds());
      all.add(new Phase(length, phase.opsPerSecond()));
      left -= length;
    }
    return all;
  }

  /** How many operations there are. */
  public long count() {
    return firstNumber[firstNumber.length - 1];
  }

  /** Length in nanoseconds, the silence at the end included. */
  public long lengthNanos() {
    return startNanos[startNanos.length - 1];
  }

  /**
   * When an operation is to be sent, in nanoseconds since the start of the run; never less than for
   * the number before.
   *
   * @param number 0 to {@link #count} - 1
   */
  public long nanosAt(long number) {
    if (number < 0 || number >= count()) {
      throw new IndexOutOfBoundsException("operation " + number + " of " + count());
    }
    int phase = phaseOf(firstNumber, number);
    return startNanos[phase] + (long) ((number - firstNumber[phase]) * NANOS / perSecond[phase]);
  }

  /** How many operations are due before a time since the start. */
  public long countBefore(long nanos) {
    long low = 0;
    long high = count();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (nanosAt(middle) < nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The last phase that begins at or before the number and is not empty at it. */
  private static int phaseOf(long[] first, long number) {
    int low = 0;
    int high = first.length - 2;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (first[middle] <= number) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
