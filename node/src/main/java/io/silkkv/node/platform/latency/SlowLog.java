package io.silkkv.node.platform.latency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.router.LoggedKeys;
import io.silkkv.v1.SlowCallLine;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line for each slow call, under the logger {@code silkkv.slow}; the newest can be asked for.
 * Of each period only the slowest few get a line, and one more line counts the rest. Callers never
 * wait: a reconciler formats and writes. Thread-safe.
 */
public final class SlowLog {
  static final int CALLS_PER_PERIOD = 5;
  static final int KEPT_LINES = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger("silkkv.slow");
  private static final Duration PERIOD = Duration.ofMillis(250);

  private final long thresholdNanos;
  private final InstantSource clock;
  private final LongAdder calls = new LongAdder();
  private final LongAdder dropped = new LongAdder();

  private final AtomicReferenceArray<@Nullable Answered> slowest =
      new AtomicReferenceArray<>(CALLS_PER_PERIOD);

  @GuardedBy("newest")
  private final Deque<String> newest = new ArrayDeque<>();

  /** Written by one period's end at a time. */
  private volatile long droppedBefore;

  /** Set once, before the log starts. */
  private volatile Consumer<SlowCallLine> listener = line -> {};

  private record Answered(Instant time, SlowCall call) {
    long nanos() {
      return call.waits().totalNanos();
    }
  }

  /**
   * @param threshold from which a call is slow; zero: none is
   */
  public SlowLog(Duration threshold, InstantSource clock) {
    this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
    this.clock = clock;
  }

  /** From now on this gets each call that gets a line. It must not wait. */
  public void tell(Consumer<SlowCallLine> lines) {
    listener = lines;
  }

  /** Begins to write. */
  public void start(ControlLoop loop) {
    loop.blocking("slow log", PERIOD, this::hasNews, this::endPeriod);
  }

  private boolean hasNews() {
    return dropped.sum() > droppedBefore
        || IntStream.range(0, CALLS_PER_PERIOD).anyMatch(slot -> slowest.get(slot) != null);
  }

  public boolean isSlow(long nanos) {
    return nanos >= thresholdNanos;
  }

  /**
   * Takes note of a slow call that was answered now.
   *
   * @param call is asked only if it is among the slowest so far, since in an overload all calls are
   *     slow
   */
  public void add(long nanos, Supplier<SlowCall> call) {
    calls.increment();
    Answered quickest = slowest.get(CALLS_PER_PERIOD - 1);
    if (quickest != null && quickest.nanos() >= nanos) {
      dropped.increment();
      return;
    }
    Answered left = new Answered(now(), call.get());
    // The slots are sorted, slowest first: each keeps the slower call and passes the other on.
    for (int slot = 0; slot < CALLS_PER_PERIOD && left != null; slot++) {
      left = keepSlower(slot, left);
    }
    if (left != null) {
      dropped.increment();
    }
  }

  private @Nullable Answered keepSlower(int slot, Answered call) {
    while (true) {
      Answered held = slowest.get(slot);
      if (held != null && held.nanos() >= call.nanos()) {
        return call;
      }
      if (slowest.compareAndSet(slot, held, call)) {
        return held;
      }
    }
  }

  void endPeriod() {
    List<Answered> kept = new ArrayList<>();
    for (int slot = 0; slot < CALLS_PER_PERIOD; slot++) {
      Answered call = slowest.getAndSet(slot, null);
      if (call != null) {
        kept.add(call);
      }
    }
    kept.sort(Comparator.comparing(Answered::time));
    kept.forEach(this::write);
    long droppedNow = dropped.sum();
    if (droppedNow > droppedBefore) {
      write("time=" + now() + " dropped=" + (droppedNow - droppedBefore));
      droppedBefore = droppedNow;
    }
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  private void write(Answered answered) {
    String line = answered.call.line(answered.time);
    write(line);
    listener.accept(
        SlowCallLine.newBuilder()
            .setUnixMillis(answered.time.toEpochMilli())
            .setTotalMicros(TimeUnit.NANOSECONDS.toMicros(answered.nanos()))
            .setLine(line)
            .build());
  }

  private void write(String line) {
    synchronized (newest) {
      if (newest.size() == KEPT_LINES) {
        newest.removeFirst();
      }
      newest.addLast(line + "\n");
    }
    LOG.info("{}", LoggedKeys.concealIn(line));
  }

  /** The newest lines, oldest first. */
  public String recent() {
    synchronized (newest) {
      return String.join("", newest);
    }
  }

  /** Slow calls since the start. */
  public long calls() {
    return calls.sum();
  }

  /** Those of them that got no line. */
  public long dropped() {
    return dropped.sum();
  }
}
