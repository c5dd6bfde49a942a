package io.silkkv.ops.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BackgroundTest {
  @Test
  void aFailureKeepsItsExitCode() {
    OpsException failure = new OpsException(ExitCode.BAD_INPUT, "line 2");
    Callable<String> work =
        () -> {
          throw failure;
        };
    assertThatThrownBy(() -> Background.call(work)).isSameAs(failure);
  }

  @Test
  void anInterruptEndsTheWorkBeforeTheCall() {
    Thread caller = Thread.currentThread();
    AtomicBoolean cleanedUp = new AtomicBoolean();
    Callable<String> work =
        () -> {
          try {
            caller.interrupt();
            new CountDownLatch(1).await();
            return "never";
          } finally {
            cleanedUp.set(true);
          }
        };
    assertThatThrownBy(() -> Background.call(work)).isInstanceOf(InterruptedException.class);
    assertThat(cleanedUp).isTrue();
  }
}
