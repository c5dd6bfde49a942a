package io.silkkv.node.observe.recorder;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.node.observe.diagnosis.RecordedEvents;
import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.v1.Event;
import io.silkkv.v1.Interval;
import io.silkkv.v1.RecordedInterval;
import io.silkkv.v1.SlowCallLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's intervals with their events and slow calls: five minutes in memory, and at least a
 * day in {@link RecordingFiles}. For that day to fit, each interval earns a number of bytes. Calm
 * ones save theirs for an incident; in a long one, only the slowest calls are kept.
 *
 * <p>Only {@link #write} and {@link #read} wait for the disk. Thread-safe; the lock is a leaf.
 */
public final class FlightRecorder {
  /** Intervals in memory: five minutes, and the margins that an inquiry reads around them. */
  public static final int KEPT = 180;

  private static final Logger LOG = LoggerFactory.getLogger(FlightRecorder.class);
  private static final long PER_DAY = Duration.ofDays(1).dividedBy(Intervals.PERIOD);

  /** Of one interval, each. */
  private static final int MAX_ITEMS = 100;

  /** An incident may spend the bytes of so many intervals in advance. */
  private static final int SAVED_INTERVALS = 600;

  /** What an interval earns at least, however small the disk's budget is. */
  private static final int MIN_BYTES = 512;

  private final RecordingFiles files;
  private final boolean withKeys;
  private final long earnedBytes;

  @GuardedBy("this")
  private final RecordedEvents prepared = new RecordedEvents();

  @GuardedBy("this")
  private final List<Event> events = new ArrayList<>();

  @GuardedBy("this")
  private final List<SlowCallLine> calls = new ArrayList<>();

  @GuardedBy("this")
  private final Deque<RecordedInterval> recent = new ArrayDeque<>();

  /** How many of the newest in {@link #recent} are not on disk yet. */
  @GuardedBy("this")
  private int unwritten;

  @GuardedBy("this")
  private long savedBytes;

  /** While it is, its reserve is left to compactions. Written under the lock. */
  private volatile boolean diskFull;

  /** Written by the one thread that writes at a time. */
  private volatile boolean failing;

  /**
   * @param withKeys whether hot keys are recorded by name
   */
  public FlightRecorder(RecordingFiles files, boolean withKeys) {
    this.files = files;
    this.withKeys = withKeys;
    this.earnedBytes = Math.max(MIN_BYTES, files.bytesPerRecord(PER_DAY));
    this.savedBytes = SAVED_INTERVALS * earnedBytes;
  }

  public synchronized void add(Event event) {
    Event recorded = prepared.prepare(event);
    if (events.size() < MAX_ITEMS) {
      events.add(recorded);
    }
  }

  public synchronized void add(SlowCallLine call) {
    if (calls.size() < MAX_ITEMS) {
      calls.add(call);
    }
  }

  /**
   * Ends an interval, which takes the events and calls since the last.
   *
   * @return whether there is something to {@link #write}
   */
  @CanIgnoreReturnValue
  synchronized boolean end(Interval.Builder interval, boolean onFullDisk) {
    diskFull = onFullDisk;
    if (!withKeys) {
      KeyMask.mask(interval);
    }
    RecordedInterval.Builder record = RecordedInterval.newBuilder().setInterval(interval);
    savedBytes = Math.min(SAVED_INTERVALS * earnedBytes, savedBytes + earnedBytes);
    spend(record.getInterval().getSerializedSize());
    for (Event event : events) {
      if (savedBytes > 0) {
        spend(event.getSerializedSize());
        record.addEvents(event);
      }
    }
    calls.sort(Comparator.comparingLong(SlowCallLine::getTotalMicros).reversed());
    for (SlowCallLine call : calls) {
      // Half of the savings is for events alone.
      if (savedBytes > SAVED_INTERVALS * earnedBytes / 2) {
        spend(call.getSerializedSize());
        record.addSlowCalls(call);
      }
    }
    events.clear();
    calls.clear();
    if (recent.size() == KEPT) {
      recent.removeFirst();
    }
    recent.addLast(record.build());
    unwritten = files.isOn() ? Math.min(KEPT, unwritten + 1) : 0;
    return unwritten > 0 && !onFullDisk;
  }

  /** With the tag and the length of a field. A debt is forgiven, or no event would follow it. */
  @GuardedBy("this")
  private void spend(int bytes) {
    savedBytes = Math.max(-earnedBytes, savedBytes - bytes - 3);
  }

  /**
   * Appends what is not on disk yet. A record that fails is lost there. For one thread at a time.
   */
  void write() {
    for (RecordedInterval next = takeUnwritten(); next != null; next = takeUnwritten()) {
      try {
        files.append(next);
        failing = false;
      } catch (IOException e) {
        if (!failing) {
          LOG.warn("The recording for 'silkkv why' cannot be written: {}", e.toString());
        }
        failing = true;
      }
    }
  }

  private synchronized @Nullable RecordedInterval takeUnwritten() {
    return unwritten == 0
        ? null
        : recent.stream().skip(recent.size() - unwritten--).findFirst().orElseThrow();
  }

  /**
   * Hands over the records that end within a period of time, the oldest first.
   *
   * @return what is missing, for people; empty if nothing is known to be
   */
  String read(long fromMillis, long toMillis, Consumer<RecordedInterval> records) {
    List<RecordedInterval> inMemory = inMemory();
    // Not the first, or the files would repeat all since a clock was set back.
    long oldest = inMemory.stream().mapToLong(FlightRecorder::end).min().orElse(Long.MAX_VALUE);
    boolean whole =
        fromMillis >= oldest || files.read(fromMillis, Math.min(toMillis, oldest - 1), records);
    inMemory.stream()
        .filter(record -> end(record) >= fromMillis && end(record) <= toMillis)
        .forEach(records);
    if (diskFull) {
      return "it keeps only five minutes while its disk is full";
    }
    if (!files.isOn()) {
      return "it keeps only five minutes, because diagnostics.bytes is 0";
    }
    if (failing) {
      return "it cannot write its recording; its log says why";
    }
    return whole ? "" : "a part of its recording is damaged, and was skipped";
  }

  /** Whether {@link #read} needs no file from this time on, even if an interval ends meanwhile. */
  synchronized boolean remembers(long fromMillis) {
    return recent.stream().skip(1).anyMatch(record -> end(record) <= fromMillis);
  }

  private static long end(RecordedInterval record) {
    return record.getInterval().getEndMillis();
  }

  private synchronized List<RecordedInterval> inMemory() {
    return List.copyOf(recent);
  }
}
