package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RunningClockTest {
  @Test
  void aFollowerWhoseClockRunsFastIsNotAheadAfterAMonth() {
    AtomicLong nanos = new AtomicLong();
    RunningClock follower = new RunningClock(nanos::get, new SplittableRandom(1));
    long hour = TimeUnit.HOURS.toMillis(1);

    for (int stamps = 1; stamps <= 720; stamps++) {
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(hour + 180));
      follower.follow(new ShardClock(7, stamps, stamps * hour));
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

    assertThat(follower.stamp().millis()).isEqualTo(720 * hour + 2_000);
  }
}
