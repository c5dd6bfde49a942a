package io.silkkv.node.observe.diagnosis;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.silkkv.v1.Interval;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * The statistics of an {@link Interval}. Each has the name of its field, and NaN stands for none.
 */
public enum IntervalStatistic {
  READS(false),
  WRITES(false),
  FAILURES(false),
  READ_P50(true),
  READ_P99(true),
  WRITE_P50(true),
  WRITE_P99(true),
  DEVICE_RATE(false),
  CLIENT_RATE(false),
  INTERNAL_RATE(false),
  BACKGROUND_RATE(false),
  DEBT(false),
  CPU_USED(false),
  CPU_LIMIT(false),
  CPU_WAIT(true),
  GC(true),
  LONGEST_GC(true),
  FSYNC(true),
  DISK_PROBE(true),
  // Not drawn:
  SERVED_READS(false),
  SERVED_WRITES(false),
  COPY_RATE(false),
  LONGEST_CPU_WAIT(true),
  SLOWEST(true),
  SLOW_CALLS(false),
  SLOW_FOR_OTHERS(false),
  SHED(false),
  STALLED(false),
  LEADERLESS(false),
  WORK(false),
  APPLY_LAG(true),
  OVERLOADED(true);

  /** Those that the console draws. */
  public static final List<IntervalStatistic> DRAWN = List.copyOf(EnumSet.range(READS, DISK_PROBE));

  private final boolean peak;

  @SuppressWarnings("ImmutableEnumChecker") // Descriptors never change.
  private final FieldDescriptor field;

  IntervalStatistic(boolean peak) {
    this.peak = peak;
    this.field = Interval.getDescriptor().findFieldByName(key());
  }

  /** The name of its field and its curve. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the highest value stands for several. If not, times are averaged and nodes added. */
  boolean isPeak() {
    return peak;
  }

  public float of(Interval interval) {
    return interval.hasField(field) ? (Float) interval.getField(field) : Float.NaN;
  }

  public void set(Interval.Builder interval, double value) {
    if (!Double.isNaN(value)) {
      interval.setField(field, (float) value);
    }
  }

  /** The value of two nodes together. */
  public float combine(float one, float other) {
    if (Float.isNaN(one) || Float.isNaN(other)) {
      return Float.isNaN(one) ? other : one;
    }
    return peak ? Math.max(one, other) : one + other;
  }
}
