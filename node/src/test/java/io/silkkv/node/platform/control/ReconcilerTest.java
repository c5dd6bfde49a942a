package io.silkkv.node.platform.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReconcilerTest {
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final AtomicLong clock = new AtomicLong();
  private Runnable during = () -> {};
  private int steps;
  private final Reconciler reconciler =
      new Reconciler(
          "test",
          () -> {
            steps++;
            clock.addAndGet(1_000_000_000);
            during.run();
          },
          thread::add,
          clock::get);

  @Test
  void requestsThatWaitShareOneStep() {
    reconciler.wake();
    reconciler.tick();
    reconciler.wake();
    thread.remove().run();
    assertThat(steps).isOne();
    assertThat(thread).isEmpty();
  }

  @Test
  void aWakeDuringAStepBringsAnotherAfterItButAPeriodDoesNot() {
    during =
        () -> {
          reconciler.wake();
          assertThat(thread).as("steps never overlap").isEmpty();
        };
    reconciler.wake();
    thread.remove().run();

    during = reconciler::tick;
    thread.remove().run();
    assertThat(steps).isEqualTo(2);
    assertThat(thread).isEmpty();
  }

  @Test
  void aStepThatThrowsIsCountedAndEndsNothing() {
    during =
        () -> {
          throw new IllegalStateException("on purpose");
        };
    for (int i = 0; i < 2; i++) {
      reconciler.tick();
      thread.remove().run();
    }
    assertThat(reconciler.failures()).isEqualTo(2);
    assertThat(reconciler.busySeconds()).isEqualTo(2);
  }

  @Test
  void aStepThatWasAskedForBeforeTheStopIsTheLast() {
    reconciler.wake();
    reconciler.stop();
    during = reconciler::wake;
    thread.remove().run();
    reconciler.tick();
    assertThat(steps).isOne();
    assertThat(thread).isEmpty();
  }
}
