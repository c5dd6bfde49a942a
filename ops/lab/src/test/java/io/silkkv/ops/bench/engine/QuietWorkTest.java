package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QuietWorkTest {
  private long seconds;
  private final QuietWork work = new QuietWork(() -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void endsAtOnceWhenNothingIsLeft() {
    assertThat(work.hasEnded(false, 5)).isTrue();
  }

  @Test
  void whatIsLeftIsAwaitedOnlyWhileCompactionsGoOn() {
    for (; seconds <= 100; seconds += 20) {
      assertThat(work.hasEnded(true, seconds)).isFalse();
    }
    assertThat(work.hasEnded(true, 100)).isFalse();
    seconds += 10;
    assertThat(work.hasEnded(true, 100)).isTrue();
  }
}
