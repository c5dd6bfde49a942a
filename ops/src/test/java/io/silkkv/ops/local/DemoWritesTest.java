package io.silkkv.ops.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DemoWritesTest {
  private static final long MILLI = 1_000_000;

  private long now;
  private long putNanos = 4 * MILLI;

  /** Each put holds up its writer. */
  private final DemoWrites writes =
      new DemoWrites(
          (key, value) -> {
            now += putNanos;
            putNanos = 4 * MILLI;
            return CompletableFuture.completedFuture(1L);
          },
          () -> now);

  @Test
  void theRateIsHalfOfWhatLonePutsReach() {
    assertThat(writes.findRate()).isEqualTo(120);
    assertThat(writes.takeLatencies().getTotalCount()).isZero();
  }

  @Test
  void putsThatWereDueInAPauseAreSentAndCountTheirWait() {
    putNanos = 1_000 * MILLI;

    DemoWrites.Outcome outcome =
        writes.run(
            100,
            nanos -> {
              now += nanos;
              if (now >= 5_000 * MILLI) {
                writes.stop();
              }
            });

    assertThat(outcome.issued()).isEqualTo(500).isEqualTo(outcome.acknowledged().cardinality());
    assertThat(writes.takeLatencies().getValueAtPercentile(90)).isGreaterThan(500 * MILLI);
  }
}
