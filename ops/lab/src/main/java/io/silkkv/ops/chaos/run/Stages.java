package io.silkkv.ops.chaos.run;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Says what a run does before and after its faults, and says it again while it lasts. On a busy
 * machine one stage takes minutes, and silence would look like a hang. Thread-safe.
 */
final class Stages implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final Consumer<String> progress;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private @Nullable String current;

  /** Whether the current stage began after the last tick. */
  @GuardedBy("this")
  private boolean fresh;

  private Stages(Consumer<String> progress, ScheduledExecutorService timer) {
    this.progress = progress;
    this.timer = timer;
  }

  static Stages start(Consumer<String> progress) {
    return start(progress, PERIOD);
  }

  static Stages start(Consumer<String> progress, Duration period) {
    Stages stages =
        new Stages(
            progress,
            Executors.newSingleThreadScheduledExecutor(
                new ThreadFactoryBuilder().setNameFormat("chaos-stages").setDaemon(true).build()));
    long nanos = period.toNanos();
    var _ = stages.timer.scheduleWithFixedDelay(stages::tick, nanos, nanos, TimeUnit.NANOSECONDS);
    return stages;
  }

  /**
   * @param stage words that can follow "still"
   */
  synchronized void begin(String stage) {
    current = stage;
    fresh = true;
    progress.accept(stage);
  }

  /** Says a last line, and is silent until the next stage. */
  synchronized void end(String line) {
    current = null;
    progress.accept(line);
  }

  /** Repeats a stage that has lasted since the tick before. */
  synchronized void tick() {
    if (current != null && !fresh) {
      progress.accept("still " + current);
    }
    fresh = false;
  }

  @Override
  public synchronized void close() {
    current = null;
    timer.shutdownNow();
  }
}
