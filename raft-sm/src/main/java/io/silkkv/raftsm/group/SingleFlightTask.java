package io.silkkv.raftsm.group;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Background work of which one run at most waits or is under way. Thread-safe, without locks. */
public final class SingleFlightTask {
  private final Executor executor;
  private final AtomicBoolean underWay = new AtomicBoolean();

  public SingleFlightTask(Executor executor) {
    this.executor = executor;
  }

  /** Does nothing while a run is under way, or when the executor refuses: ask again later. */
  public void begin(Runnable work) {
    if (!underWay.compareAndSet(false, true)) {
      return;
    }
    try {
      executor.execute(() -> {
        try {
          work.run();
        } finally {
          underWay.set(false);
        }
      });
    } catch (RejectedExecutionException busy) {
      underWay.set(false);
    }
  }

  public boolean isUnderWay() {
    return underWay.get();
  }
}
