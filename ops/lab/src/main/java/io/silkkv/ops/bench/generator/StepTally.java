package io.silkkv.ops.bench.generator;

import com.google.common.base.Throwables;
import io.silkkv.client.KvException;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.data.OpKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts what becomes of the calls of an open loop, phase by phase. The first deadline of a phase
 * is left out: until then, calls of the phase before may end, and queues fill. Thread-safe.
 */
public final class StepTally implements LoadProgress.Listener {
  private static final long DEADLINE_NANOS = PeerRetries.DEADLINE.toNanos();

  /** A later call is not sent: a generator that caught up would spoil the next phase too. */
  private static final Duration MAX_DELAY = PeerRetries.DEADLINE.dividedBy(10);

  /**
   * The counted part of one phase, in calls per second. A call is <i>good</i> if it succeeds within
   * the deadline, counted from when it was due. Any other call has failed.
   *
   * @param good those that ended in it
   * @param failed those that ended in it with an error, or reached their deadline in it
   * @param unknown the failed writes that may have been applied
   * @param dueAndGood the good ones of those that were due in it, whenever they ended
   */
  public record Step(
      double due, double sent, double good, double failed, double unknown, double dueAndGood) {}

  private static final class Window {
    final double rate;
    final long from;
    final long to;
    final LongAdder sent = new LongAdder();
    final LongAdder good = new LongAdder();
    final LongAdder failed = new LongAdder();
    final LongAdder unknown = new LongAdder();
    final LongAdder dueAndGood = new LongAdder();

    Window(double rate, long from, long to) {
      this.rate = rate;
      this.from = from;
      this.to = to;
    }

    Step step() {
      return new Step(
          rate,
          perSecond(sent),
          perSecond(good),
          perSecond(failed),
          perSecond(unknown),
          perSecond(dueAndGood));
    }

    private double perSecond(LongAdder calls) {
      return calls.sum() * 1e9 / (to - from);
    }
  }

  private final List<Window> windows = new ArrayList<>();
  private final LoadProgress.Listener reader;

  /**
   * @param phases each longer than the deadline
   * @param reader is told of the progress
   */
  StepTally(List<Phase> phases, LoadProgress.Listener reader) {
    this.reader = reader;
    long start = 0;
    for (Phase phase : phases) {
      long end = start + Math.round(phase.seconds() * 1e9);
      windows.add(new Window(phase.opsPerSecond(), start + DEADLINE_NANOS, end));
      start = end;
    }
  }

  @Override
  public void progress(LoadProgress progress) {
    reader.progress(progress);
  }

  @Override
  public boolean skips(long nanosOverdue) {
    return nanosOverdue > MAX_DELAY.toNanos();
  }

  /** Counts the call as failed at its deadline, because an overloaded client may never end it. */
  @Override
  public void sent(OpKind kind, long due, long now) {
    add(1, now, window -> window.sent);
    addFailure(1, due + DEADLINE_NANOS, kind == OpKind.PUT);
  }

  @Override
  public void ended(OpKind kind, long due, long end, @Nullable Throwable error) {
    long deadline = due + DEADLINE_NANOS;
    addFailure(-1, deadline, kind == OpKind.PUT);
    if (error == null && end <= deadline) {
      add(1, end, window -> window.good);
      add(1, due, window -> window.dueAndGood);
    } else {
      boolean unknown = error != null && kind == OpKind.PUT && mayBeApplied(error);
      addFailure(1, Math.min(end, deadline), unknown);
    }
  }

  private void addFailure(int calls, long moment, boolean unknown) {
    add(calls, moment, window -> window.failed);
    add(unknown ? calls : 0, moment, window -> window.unknown);
  }

  /** Only SilkKV's client can promise that a failed write was not applied. */
  private static boolean mayBeApplied(Throwable error) {
    return Throwables.getCausalChain(error).stream()
        .filter(KvException.class::isInstance)
        .findFirst()
        .map(failure -> ((KvException) failure).maybeApplied())
        .orElse(true);
  }

  private void add(int calls, long moment, Function<Window, LongAdder> counter) {
    for (Window window : windows) {
      if (moment >= window.from && moment < window.to) {
        counter.apply(window).add(calls);
      }
    }
  }

  List<Step> steps() {
    return windows.stream().map(Window::step).toList();
  }
}
