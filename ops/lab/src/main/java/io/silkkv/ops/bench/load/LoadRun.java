package io.silkkv.ops.bench.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.data.OracleStatistics;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import io.silkkv.router.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the threads of one run share, in an open loop or a closed one: where its time begins, which
 * operation is next, and where outcomes go. Thread-safe but for {@link #tick} and {@link #result},
 * which are for the thread that runs the load. Times are nanoseconds since the start.
 */
final class LoadRun {
  private static final int MAX_MESSAGES = 5;
  private static final long PROGRESS_NANOS = 1_000_000_000L;

  /** How long an answer may take to be counted once it is there, before the run ends without it. */
  private static final int COUNTING_MILLIS = 5_000;

  private final LongSupplier nanoClock;
  private final long start;
  private final OperationSource source;
  private final Oracle oracle;
  private final LatencyRecorder recorder;
  private final LoadProgress.Listener listener;
  private final Lateness lateness = new Lateness();
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong lastAnswer = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();
  private volatile boolean stopped;

  @GuardedBy("messages")
  private final List<String> messages = new ArrayList<>();

  // For the thread that runs the load.
  private long nextProgress = PROGRESS_NANOS;
  private final List<SecondStatistics> untold = new ArrayList<>();

  /**
   * @param startNanos on the clock
   */
  LoadRun(
      LongSupplier nanoClock,
      long startNanos,
      OperationSource source,
      Oracle oracle,
      LatencyRecorder recorder,
      LoadProgress.Listener listener) {
    this.listener = listener;
    this.nanoClock = nanoClock;
    this.start = startNanos;
    this.source = source;
    this.oracle = oracle;
    this.recorder = recorder;
  }

  long now() {
    return nanoClock.getAsLong() - start;
  }

  /** On the clock. */
  long clockTime(long sinceStart) {
    return start + sinceStart;
  }

  LoadProgress.Listener listener() {
    return listener;
  }

  Lateness lateness() {
    return lateness;
  }

  /** Number of the next operation; each is given out once. */
  long takeNumber() {
    return next.getAndIncrement();
  }

  LoadCall prepare(long number) {
    return new LoadCall(source.operation(number), number, oracle);
  }

  /** An operation that was due is not sent: the run is over at {@code end}. */
  void unsent(long number, long due, long end) {
    recorder.unanswered(source.operation(number).kind(), due, Math.max(due, end));
  }

  /** Runs the operation of a slot to its end and counts it. */
  void call(Slot slot, LoadTarget target) {
    Exception error = null;
    try {
      slot.call().run(target);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      error = e;
    } catch (Exception e) {
      error = e;
    }
    ended(slot, now(), error);
  }

  /** Sends the operation of a slot. */
  CompletableFuture<?> start(Slot slot, AsyncLoadTarget target) {
    try {
      return slot.call().start(target);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * The operation of a slot has ended.
   *
   * @return whether it counted, and the slot is free
   */
  boolean ended(Slot slot, long end, @Nullable Throwable error) {
    slot.busy().free(slot.sent(), end);
    if (!slot.answer()) {
      return false;
    }
    LoadCall call = slot.call();
    if (error == null) {
      recorder.answered(call.kind(), slot.due(), end);
      lastAnswer.accumulateAndGet(end, Math::max);
      call.judge();
    } else {
      recorder.failed(call.kind(), slot.due(), end);
      call.failed();
      message(call, error);
    }
    listener.ended(call.kind(), slot.due(), end, error);
    slot.counted();
    return true;
  }

  private void message(LoadCall call, Throwable error) {
    synchronized (messages) {
      if (messages.size() < MAX_MESSAGES) {
        messages.add(call.kind().jsonName() + ": " + error);
      }
    }
  }

  /** Ends the run with an error that is not an operation's. */
  void fatal(Throwable cause) {
    fatal.compareAndSet(null, cause);
    stopped = true;
  }

  /** Throws what ended the run. */
  void throwFatal() {
    Throwable cause = fatal.get();
    if (cause != null) {
      throw new IllegalStateException("the load generator failed: " + cause, cause);
    }
  }

  boolean stopped() {
    return stopped;
  }

  boolean isOver() {
    return listener.isOver(now() / 1e9);
  }

  void stop() {
    stopped = true;
  }

  /** Waits, and tells about the progress when it is time. */
  void tick(CountDownLatch done, int millis) throws InterruptedException {
    boolean _ = done.await(millis, TimeUnit.MILLISECONDS);
    long now = now();
    untold.addAll(recorder.closeSeconds(now));
    if (now >= nextProgress) {
      nextProgress = now - now % PROGRESS_NANOS + PROGRESS_NANOS;
      tell(now);
    }
  }

  private void tell(long now) {
    listener.progress(new LoadProgress(now / 1e9, List.copyOf(untold)));
    untold.clear();
  }

  /** What is still under way counts as unanswered from now on. */
  void giveUp(List<Slot> slots) throws InterruptedException {
    stopped = true;
    long end = now();
    for (Slot slot : slots) {
      if (slot.giveUp()) {
        recorder.unanswered(slot.call().kind(), slot.due(), Math.max(slot.due(), end));
      }
    }
    for (int waited = 0; slots.stream().anyMatch(Slot::isCounting); waited += 10) {
      if (waited > COUNTING_MILLIS) {
        throw new IllegalStateException("an answer could not be counted within 5 s");
      }
      Polling.pause(0.01);
    }
  }

  /**
   * The statistics; nothing may be under way any more.
   *
   * @param pauses of this JVM that are the system's and not the generator's; null for none
   * @param offeredNanos length of the schedule; 0 for a closed loop
   */
  LoadResult result(@Nullable JvmPauses pauses, long offeredNanos, LoadLimits limits) {
    long end = Math.max(1, Math.max(offeredNanos, lastAnswer.get()));
    untold.addAll(recorder.closeSeconds(now()));
    tell(now());
    List<SecondStatistics> seconds = recorder.finish(now());
    lateness.excuse((from, to) -> pauses != null && pauses.between(clockTime(from), clockTime(to)));

    OracleStatistics found = oracle.statistics();
    List<String> errors;
    synchronized (messages) {
      errors = List.copyOf(messages);
    }
    return new LoadResult(
        offeredNanos > 0,
        end / 1e9,
        recorder.statistics((offeredNanos == 0 ? end : offeredNanos) / 1e9, end / 1e9),
        seconds,
        found,
        invalidBecause(found, limits),
        errors);
  }

  private List<String> invalidBecause(OracleStatistics found, LoadLimits limits) {
    List<String> reasons = new ArrayList<>();
    long late = lateness.p99();
    if (late > limits.lateness().toNanos() && late > limits.latenessShare() * recorder.p99()) {
      reasons.add(
          String.format(
              Locale.ROOT,
              LoadResult.LATE
                  + ": it sent operations %.2f ms late (p99) although a"
                  + " thread was free, of a latency of %.2f ms; lower the rate, or leave it more"
                  + " processor time",
              late / 1e6,
              recorder.p99() / 1e6));
    }
    if (found.mismatches() > 0) {
      reasons.add(
          Plural.of(found.mismatches(), "read")
              + " returned what they must not: "
              + String.join("; ", found.firstMismatches()));
    }
    if (recorder.answered() == 0) {
      reasons.add("no operation succeeded");
    }
    return reasons;
  }
}
