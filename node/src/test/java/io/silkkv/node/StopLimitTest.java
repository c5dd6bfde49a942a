package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class StopLimitTest {
  @Test
  void aStopThatHangsEndsTheProcess() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    Thread stopping = new Thread(() -> await(never));
    stopping.start();
    CompletableFuture<Integer> exit = new CompletableFuture<>();

    StopLimit.watch(stopping, 1, exit::complete);

    assertThat(exit.get()).isZero();
    assertThat(stopping.isAlive()).isTrue();
    never.countDown();
    stopping.join();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
