package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RefillTokenPolicyTest {
  private static final long PERIOD = RefillTokenPolicy.PERIOD_NANOS;
  private static final long MB = 1_000_000;

  private long now;

  private IoRequest ask(RefillTokenPolicy policy, IoClass why, int bytes) {
    IoRequest request = new IoRequest(why, Direction.WRITE, bytes, 0, null, null);
    policy.add(request, now);
    policy.advance(now);
    return request;
  }

  /** Asks for as much as it gets; bytes granted until {@code end}. */
  private long greedy(RefillTokenPolicy policy, long end) {
    long granted = 0;
    IoRequest open = ask(policy, IoClass.DEEP, 100_000);
    while (now < end) {
      while (open.granted()) {
        granted += 100_000;
        open = ask(policy, IoClass.DEEP, 100_000);
      }
      now += policy.nanosUntilDue(open, now);
      policy.advance(now);
    }
    policy.remove(open);
    return granted;
  }

  @Test
  void aRefillGivesWhatThePeriodIsWorth() {
    RefillTokenPolicy policy = new RefillTokenPolicy(10 * MB, null, new SplittableRandom(1), now);
    assertThat(greedy(policy, 50 * PERIOD)).isBetween(49 * MB, 52 * MB);
  }

  @Test
  void whatIsLeftOfAPeriodIsLost() {
    RefillTokenPolicy policy = new RefillTokenPolicy(10 * MB, null, new SplittableRandom(1), now);
    now += 100 * PERIOD;
    policy.advance(now);
    int granted = 0;
    while (ask(policy, IoClass.DEEP, 100_000).granted()) {
      granted++;
    }
    assertThat(granted).isEqualTo(10);
  }

  @Test
  void theRestGoesBeforeFlushesInOneOfTenRefills() {
    RefillTokenPolicy policy = new RefillTokenPolicy(MB, null, new SplittableRandom(7), now);
    ask(policy, IoClass.FLUSH, 100_000);
    int lowFirst = 0;
    for (int i = 0; i < 1_000; i++) {
      IoRequest deep = ask(policy, IoClass.DEEP, 100_000);
      IoRequest flush = ask(policy, IoClass.FLUSH, 100_000);
      now += PERIOD;
      policy.advance(now);
      assertThat(deep.granted()).isNotEqualTo(flush.granted());
      lowFirst += deep.granted() ? 1 : 0;
      policy.remove(deep);
      policy.remove(flush);
    }
    assertThat(lowFirst).isBetween(60, 140);
  }

  @Test
  void aRequestLargerThanARefillIsGrantedInParts() {
    RefillTokenPolicy policy = new RefillTokenPolicy(MB, null, new SplittableRandom(1), now);
    IoRequest request = ask(policy, IoClass.DEEP, 130_000);
    assertThat(request.granted()).isFalse();
    now += PERIOD;
    policy.advance(now);
    assertThat(request.granted()).isTrue();
  }

  @Test
  void autoTuningGoesUpWhileRefillsAreUsedUpAndToTheMinimumWithoutDemand() {
    AutoTune tune = new AutoTune(200 * MB);
    RefillTokenPolicy policy =
        new RefillTokenPolicy(tune.first(), tune, new SplittableRandom(1), now);
    assertThat(policy.ratePerSecond()).isEqualTo(100 * MB);
    greedy(policy, now + 101 * PERIOD);
    ask(policy, IoClass.FLUSH, 1);
    assertThat(policy.ratePerSecond()).isEqualTo(105 * MB);
    greedy(policy, now + 3_000 * PERIOD);
    assertThat(policy.ratePerSecond()).as("the largest").isEqualTo(200 * MB);
    now += 150 * PERIOD;
    ask(policy, IoClass.FLUSH, 1);
    now += 150 * PERIOD;
    ask(policy, IoClass.FLUSH, 1);
    assertThat(policy.ratePerSecond()).as("a twentieth").isEqualTo(10 * MB);
  }

  @Test
  void autoTuningFollowsItsWatermarks() {
    AutoTune tune = new AutoTune(200 * MB);
    assertThat(tune.next(100 * MB, 0, 100)).isEqualTo(10 * MB);
    assertThat(tune.next(105 * MB, 49, 100)).isEqualTo(100 * MB);
    assertThat(tune.next(100 * MB, 50, 100)).isEqualTo(100 * MB);
    assertThat(tune.next(100 * MB, 90, 100)).isEqualTo(100 * MB);
    assertThat(tune.next(100 * MB, 91, 100)).isEqualTo(105 * MB);
    assertThat(tune.next(199 * MB, 100, 100)).isEqualTo(200 * MB);
    assertThat(tune.next(Long.MAX_VALUE / 2, 10, 100)).isPositive();
  }
}
