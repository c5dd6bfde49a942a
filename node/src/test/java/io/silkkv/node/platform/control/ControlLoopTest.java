package io.silkkv.node.platform.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.silkkv.raftsm.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControlLoopTest {
  private static final Duration PERIOD = Duration.ofMillis(1);

  private final ControlLoop loop = new ControlLoop(Platform.system(System::nanoTime));
  private final AtomicInteger steps = new AtomicInteger();

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void aStepThatHangsHoldsUpNoOtherAndTakesOneWorker() {
    CompletableFuture<Void> disk = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    loop.blocking(
        "hangs",
        PERIOD,
        () -> {
          begun.incrementAndGet();
          disk.join();
        });
    loop.blocking("goes on", PERIOD, steps::incrementAndGet);

    await().until(() -> begun.get() > 0 && steps.get() > 20);
    assertThat(begun).hasValue(1);
    disk.complete(null);
  }

  @Test
  void aStepThatIsNotDueRunsOnlyWhenWoken() {
    AtomicInteger asked = new AtomicInteger();
    Reconciler idle =
        loop.blocking("idle", PERIOD, () -> asked.incrementAndGet() < 0, steps::incrementAndGet);
    await().until(() -> asked.get() > 20);
    assertThat(steps).hasValue(0);

    idle.wake();
    await().until(() -> steps.get() == 1);
  }

  @Test
  void failuresShowByName() {
    loop.every("broken", PERIOD, () -> steps.set(1 / steps.get()));
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    loop.bindTo(meters);

    var failures = meters.get("silkkv.control.failures").tag("reconciler", "broken");
    await().until(() -> failures.functionCounter().count() > 1);
  }

  @Test
  void aSerialExecutorOfAClosedLoopSaysSo() {
    Executor serialExecutor = loop.serialExecutor();
    loop.close();
    assertThatThrownBy(() -> serialExecutor.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }
}
