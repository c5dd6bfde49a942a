package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of a group's leader transfers. Ratis never cancels one, and when it fires it fails
 * whichever transfer is then under way. Here each timeout can end only its own transfer.
 * Thread-safe.
 */
final class TransferTimer implements TimeoutExecutor {
  private final TimeoutExecutor timer;

  /** The timeout of the newest transfer, until it has fired. */
  private final AtomicReference<@Nullable Runnable> newest = new AtomicReference<>();

  TransferTimer(TimeoutExecutor timer) {
    this.timer = timer;
  }

  /** Takes the place of Ratis' timer. May be repeated. */
  void install(RaftServer.Division division) {
    Object transfers = RatisMember.TRANSFERS.get(division);
    RatisMember.TRANSFER_TIMER.set(transfers, this);
  }

  @Override
  public <T extends Throwable> void onTimeout(
      TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> errorHandler) {
    newest.set(() -> timer.onTimeout(TimeDuration.ZERO, task, errorHandler));
    timer.onTimeout(timeout, abortOfNewest()::run, errorHandler);
  }

  /** Returns an action that fails the newest transfer, and does nothing once another has begun. */
  Runnable abortOfNewest() {
    Runnable timeout = newest.get();
    return () -> {
      if (timeout != null && newest.compareAndSet(timeout, null)) {
        timeout.run();
      }
    };
  }

  @Override
  public int getTaskCount() {
    return timer.getTaskCount();
  }
}
