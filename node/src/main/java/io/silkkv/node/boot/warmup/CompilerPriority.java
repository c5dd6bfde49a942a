package io.silkkv.node.boot.warmup;

import io.silkkv.node.platform.control.ControlLoop;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JIT compilers yield to calls: for minutes after a start they would otherwise hold the
 * CPUs that a call's threads wake up on. A saturated node would then never get its optimized code,
 * so compilers that starve get their priority back until the machine has idle time again. For one
 * thread at a time.
 */
public final class CompilerPriority {
  static final Duration PERIOD = Duration.ofSeconds(1);

  /** Longer than the peak of CPU that a planned event makes, which is when yielding gains most. */
  static final Duration STARVATION_LIMIT = Duration.ofSeconds(4);

  /** The machine's idle time may be that of CPUs which the node cannot use, so tries are rare. */
  static final Duration MIN_TERM = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);

  /** The compilers starve below this part of a CPU, and the machine has time to spare above it. */
  private static final int ONE_IN = 10;

  private final Compilers compilers;
  private final LongSupplier idleCpu;
  private final LongSupplier nanoTime;

  private boolean yielding;
  private long changedAt;

  // When the present observation began, and the clock that it watches: that of the compilers while
  // they yield, and else that of idle time.
  private long since;
  private long clockThen;

  /** Makes the compilers yield. */
  CompilerPriority(Compilers compilers, LongSupplier idleCpu, LongSupplier nanoTime) {
    this.compilers = compilers;
    this.idleCpu = idleCpu;
    this.nanoTime = nanoTime;
    setYielding(true);
    observeAnew();
  }

  /**
   * For a node that has its process to itself. Does nothing where the system does not allow it.
   *
   * @param idleCpu a clock of the machine's idle time, in nanoseconds
   */
  public static void start(ControlLoop loop, LongSupplier idleCpu) {
    var _ =
        LinuxCompilers.areAllowed()
            .thenAcceptAsync(
                allowed -> {
                  if (allowed) {
                    var priority =
                        new CompilerPriority(new LinuxCompilers(), idleCpu, loop.nanoTime());
                    loop.blocking("compilers", PERIOD, priority::step);
                  } else {
                    LOG.info(
                        "the JIT compilers compete with calls, so the first minutes have a longer"
                            + " tail. On Linux, 'ulimit -e 20' lets them yield");
                  }
                },
                loop.serialExecutor());
  }

  void step() {
    long now = nanoTime.getAsLong();
    if (yielding && !compilers.haveWork()) {
      observeAnew();
    } else if (now - since >= STARVATION_LIMIT.toNanos()) {
      boolean hasIdleTime = clock() - clockThen >= (now - since) / ONE_IN;
      if (yielding ? !hasIdleTime : hasIdleTime && now - changedAt >= MIN_TERM.toNanos()) {
        LOG.info(
            "the JIT compilers {}",
            hasIdleTime ? "yield to calls again" : "starve, and stop yielding");
        setYielding(hasIdleTime);
      }
      observeAnew();
    }
  }

  private long clock() {
    return yielding ? compilers.cpuNanos() : idleCpu.getAsLong();
  }

  private void observeAnew() {
    since = nanoTime.getAsLong();
    clockThen = clock();
  }

  private void setYielding(boolean next) {
    compilers.setYielding(next);
    yielding = next;
    changedAt = nanoTime.getAsLong();
  }
}
