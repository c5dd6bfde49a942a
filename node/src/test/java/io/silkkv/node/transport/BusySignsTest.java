package io.silkkv.node.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BusySignsTest {
  private final BusySigns signs = new BusySigns();
  private final List<Long> toldMillis = new ArrayList<>();
  private long nowMillis;

  /** Was last read at time 0. */
  private final BusySigns.Client client =
      new BusySigns.Client() {
        @Override
        public boolean wasReadSince(long nanos) {
          return nanos < 0;
        }

        @Override
        public void tellBusy(long forNanos, long lagNanos) {
          toldMillis.add(NANOSECONDS.toMillis(forNanos));
        }
      };

  @BeforeEach
  void connect() {
    signs.add(client);
  }

  private void run(long millis, long lagMillis) {
    for (long left = millis; left > 0; left -= 100) {
      nowMillis += 100;
      signs.tick(MILLISECONDS.toNanos(nowMillis), MILLISECONDS.toNanos(lagMillis));
    }
  }

  @Test
  void aLoopThatKeepsUpExtendsNoAttempt() {
    run(4_000, 99);

    assertThat(toldMillis).isEmpty();
  }

  @Test
  void signsCoverALagFromItsStartAndEndTwoSecondsAfterIt() {
    run(1_000, 0);
    run(100, 800);
    run(3_500, 0);

    assertThat(toldMillis).containsExactly(800L, 500L, 500L, 500L, 500L);
  }

  @Test
  void aClientWhoseBytesNoLongerArriveIsLeftToTimeOut() {
    run(60_000, 100);

    assertThat(toldMillis).hasSize(9);
  }

  @Test
  void aClosedConnectionIsForgotten() {
    signs.remove(client);

    run(2_000, 500);

    assertThat(toldMillis).isEmpty();
  }
}
