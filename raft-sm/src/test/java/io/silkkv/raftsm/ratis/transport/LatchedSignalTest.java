package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class LatchedSignalTest {
  private final AwaitForSignal signal = new LatchedSignal("test");

  @Test
  void aSignalBeforeTheWaitEndsIt() throws InterruptedException {
    signal.signal();
    signal.signal();

    assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
    // Both were for the same look at the log.
    assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
  }

  @Test
  void aSignalEndsTheWaitOfAnotherThread() throws InterruptedException {
    Thread other = new Thread(signal::signal);
    other.start();

    assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
    other.join();
  }
}
