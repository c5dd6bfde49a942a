package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;
import org.junit.jupiter.api.Test;

class CoarseTimerTest {
  private final List<Long> dueMillis = new ArrayList<>();

  @Test
  void timeoutsEndTogetherAtTheNextTickAndNeverEarly() {
    for (long now : List.of(1_000L, 1_001L, 1_050L, 1_100L, 1_101L)) {
      new CoarseTimer(noting(now), InstantSource.fixed(Instant.ofEpochMilli(now)))
          .onTimeout(TimeDuration.valueOf(3, TimeUnit.SECONDS), () -> {}, failure -> {});
    }

    assertThat(dueMillis).containsExactly(4_000L, 4_100L, 4_100L, 4_100L, 4_200L);
  }

  private TimeoutExecutor noting(long now) {
    return new TimeoutExecutor() {
      @Override
      public <T extends Throwable> void onTimeout(
          TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> errorHandler) {
        dueMillis.add(now + timeout.toLong(TimeUnit.MILLISECONDS));
      }

      @Override
      public int getTaskCount() {
        return dueMillis.size();
      }
    };
  }
}
