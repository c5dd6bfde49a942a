package io.silkkv.node.platform;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** The threads that serve connections. Nothing that runs on them may wait. Thread-safe. */
public interface EventLoops {
  /** The loop that runs the calling thread; any of the loops for other threads. */
  Executor current();

  /** All of them. */
  ScheduledExecutorService loops();

  /** The loop that runs the calling thread; null for other threads, or if that is unknown. */
  default @Nullable Executor own() {
    return null;
  }

  /** The longest that a task has waited for a loop since the last call; 0 if that is unknown. */
  default long takeLongestLagNanos() {
    return 0;
  }
}
