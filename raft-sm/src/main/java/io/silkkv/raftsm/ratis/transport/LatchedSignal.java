package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes an appender, also when it is only about to wait. The library's signal is lost then, and an
 * entry that came in that moment lies in the log until the next heartbeat, half an election timeout
 * later. Thread-safe for one waiting thread.
 */
final class LatchedSignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);

  LatchedSignal(Object name) {
    super(name);
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
  }

  /**
   * Whether a signal came since the last wait ended. An interrupt only ends the wait: it is how
   * Ratis stops an appender, and the exception would be logged as a warning.
   */
  @Override
  public boolean await(long time, TimeUnit unit) {
    try {
      boolean signalled = signals.tryAcquire(time, unit);
      // Who waited looks for work now, once for all of them.
      signals.drainPermits();
      return signalled;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void signal() {
    signals.release();
  }
}
