package io.silkkv.router.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  private final AtomicLong clock = new AtomicLong(5);

  @Test
  void aTransferTakesAsLongAsItsRateSays() {
    RateLimit pacer = new RateLimit(1_000_000, clock::get);
    long moved = 0;
    while (moved < 10_000_000) {
      long wait = pacer.waitAfter(100_000);
      moved += 100_000;
      clock.addAndGet(Math.max(0, wait));
    }
    assertThat(clock.get() - 5).isEqualTo(TimeUnit.SECONDS.toNanos(10));
  }

  @Test
  void aPauseOfTheSenderIsNotMadeUpForByABurst() {
    RateLimit pacer = new RateLimit(1_000_000, clock::get);
    clock.addAndGet(TimeUnit.SECONDS.toNanos(60));
    assertThat(pacer.waitAfter(100_000)).isZero();
    assertThat(pacer.waitAfter(100_000)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
  }
}
