package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;
import org.junit.jupiter.api.Test;

class TransferTimerTest {
  private final Queue<CheckedRunnable<?>> scheduled = new ArrayDeque<>();
  private final List<String> failed = new ArrayList<>();
  private final TransferTimer timer =
      new TransferTimer(
          new TimeoutExecutor() {
            @Override
            public int getTaskCount() {
              return scheduled.size();
            }

            @Override
            public <T extends Throwable> void onTimeout(
                TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> errorHandler) {
              scheduled.add(task);
            }
          });

  private Runnable begin(String transfer) {
    timer.onTimeout(TimeDuration.ONE_SECOND, () -> failed.add(transfer), error -> {});
    return timer.abortOfNewest();
  }

  @Test
  void onlyTheNewestTransferFailsAndOnlyOnce() throws Throwable {
    Runnable abortFirst = begin("first");
    Runnable abortSecond = begin("second");
    abortFirst.run();
    while (!scheduled.isEmpty()) {
      scheduled.remove().run();
      abortSecond.run();
    }
    assertThat(failed).containsExactly("second");
  }
}
