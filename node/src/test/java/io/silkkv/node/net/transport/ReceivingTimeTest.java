package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReceivingTimeTest {
  private final List<Integer> told = new ArrayList<>();
  private long now;
  private final ReceivingTime time = new ReceivingTime(() -> now, told::add);

  private void frame(int afterMillis, boolean unfinished) {
    now += TimeUnit.MILLISECONDS.toNanos(afterMillis);
    time.frame(unfinished);
  }

  @Test
  void onlyTimeWithinMessagesCountsAndAddsUpOverThem() {
    frame(5_000, false);
    frame(5_000, true);
    frame(60, false);
    frame(5_000, true);
    assertThat(told).isEmpty();

    frame(60, true);
    frame(700, false);
    frame(5_000, false);
    assertThat(told).containsExactly(120, 700);
  }
}
