package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What class WARM gets of a volume in ten seconds. */
class SpareTokensTest {
  private static final long MILLI = 1_000_000;

  private long now;
  private final PriorityTokenPolicy tokens = new PriorityTokenPolicy(true, now);
  private IoRequest warming = ask(IoClass.WARM, 4 << 10);
  private int warmed;

  private IoRequest ask(IoClass why, int bytes) {
    IoRequest request = new IoRequest(why, Direction.READ, bytes, 0, null, null);
    tokens.add(request, now);
    tokens.advance(now);
    return request;
  }

  private void pass(int millis) {
    for (int i = 0; i < millis; i++) {
      now += MILLI;
      tokens.advance(now);
      if (warming.granted()) {
        warmed++;
        warming = ask(IoClass.WARM, 4 << 10);
      }
    }
  }

  private void limit(long bytes, long requests) {
    tokens.setRates(Rates.both(bytes), now);
    tokens.limitRequests(requests, now);
  }

  @Test
  void ofAnIdleVolumeHalfTheRequests() {
    limit(12_000_000, 200);
    pass(10_000);
    assertThat(warmed).isBetween(900, 1_000);
  }

  @ParameterizedTest
  @CsvSource({"12000000,3000", "125000000,100"})
  void nothingWhileACompactionNeedsAllBytesOrAllRequests(long bytes, long requests) {
    limit(bytes, requests);
    while (now < 10_000 * MILLI) {
      for (int i = 0; i < 2; i++) {
        IoRequest request = ask(IoClass.DEEP, 128 << 10);
        while (!request.granted()) {
          pass(1);
        }
      }
      // It computes, and waits for no token.
      pass(15);
    }
    assertThat(warmed).isZero();
  }

  @Test
  void nothingWhileDeepCompactionsPause() {
    limit(12_000_000, 200);
    tokens.setPaused(IoClass.DEEP, true);
    pass(10_000);
    assertThat(warmed).isZero();
  }
}
