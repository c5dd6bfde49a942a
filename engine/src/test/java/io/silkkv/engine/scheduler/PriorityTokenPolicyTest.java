package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** In virtual time: the test plays the threads that wait. */
class PriorityTokenPolicyTest {
  private static final int REQUEST = IoRequest.USUAL_BYTES;
  private static final long MILLI = 1_000_000;
  private static final long MB = 1_000_000;

  private long now = 5_000;
  private final PriorityTokenPolicy policy = new PriorityTokenPolicy(true, now);

  private IoRequest ask(IoClass why, IoJob job) {
    IoRequest request = new IoRequest(why, Direction.WRITE, REQUEST, 0, job, null);
    policy.add(request, now);
    policy.advance(now);
    return request;
  }

  private IoRequest ask(IoClass why) {
    return ask(why, (IoJob) null);
  }

  private IoJob job(IoClass why, long totalBytes, double urgency) {
    return new IoJob(
        new IoJob.Description(why, totalBytes / 2, totalBytes, () -> urgency, () -> false),
        now,
        0,
        null);
  }

  private void passes(long nanos) {
    now += nanos;
    policy.advance(now);
  }

  /** One thread per class that always wants more; bytes that each gets within a time. */
  private Map<IoClass, Long> run(long nanos, IoClass... classes) {
    Map<IoClass, IoRequest> open = new EnumMap<>(IoClass.class);
    Map<IoClass, Long> got = new EnumMap<>(IoClass.class);
    for (IoClass why : classes) {
      open.put(why, ask(why));
      got.put(why, 0L);
    }
    for (long end = now + nanos; now < end; passes(MILLI / 2)) {
      for (IoClass why : classes) {
        for (int i = 0; i < 100 && open.get(why).granted(); i++) {
          got.merge(why, (long) REQUEST, Long::sum);
          open.put(why, ask(why));
        }
      }
    }
    open.values().stream().filter(request -> !request.granted()).forEach(policy::remove);
    return got;
  }

  @Test
  void aLoneClassGetsTheWholeRate() {
    policy.setRates(Rates.both(100 * MB), now);
    for (IoClass why : List.of(IoClass.FLUSH, IoClass.L0, IoClass.DEEP, IoClass.DELETE)) {
      assertThat(run(1_000 * MILLI, why).get(why)).isCloseTo(100 * MB, within(2 * MB));
    }
  }

  @Test
  void aJobThatComputesBetweenItsRequestsKeepsASlowVolumeBusy() {
    policy.setRates(Rates.both(12 * MB), now);
    long moved = 0;
    for (long end = now + 10_000 * MILLI; now < end; passes(30 * MILLI)) {
      for (int i = 0; i < 4; i++) {
        IoRequest request = ask(IoClass.L0);
        while (!request.granted()) {
          passes(MILLI);
        }
        moved += REQUEST;
      }
    }
    assertThat(moved).isCloseTo(120 * MB, within(2 * MB));
  }

  @Test
  void aReserveGrantsRequestsThatAreLargerThanItsBucketAtItsRate() {
    policy.reserve(IoClass.L0, MB, now);
    long moved = 0;
    for (long end = now + 20_000 * MILLI; now < end; moved += IoRequest.MAX_BYTES) {
      var request = new IoRequest(IoClass.L0, Direction.WRITE, IoRequest.MAX_BYTES, 0, null, null);
      policy.add(request, now);
      while (!request.granted() && now < end) {
        passes(MILLI);
      }
    }
    assertThat(moved).isCloseTo(20 * MB, within(MB));
  }

  @Test
  void withSmallRequestsAnIdleBucketLetsLessPassAtOnce() {
    policy.setRates(Rates.both(4 * MB), now);
    policy.sizeRequests(IoRequest.SMALL_BYTES, now);
    passes(1_000 * MILLI);

    assertThat(ask(IoClass.FLUSH).granted()).isTrue();
    assertThat(ask(IoClass.FLUSH).granted()).isFalse();
  }

  @Test
  void theHigherClassGoesFirst() {
    policy.setRates(Rates.both(100 * MB), now);
    Map<IoClass, Long> got = run(1_000 * MILLI, IoClass.DEEP, IoClass.L0, IoClass.FLUSH);
    assertThat(got.get(IoClass.FLUSH)).isCloseTo(100 * MB, within(2 * MB));
    assertThat(got.get(IoClass.L0)).isZero();
    assertThat(got.get(IoClass.DEEP)).isZero();
  }

  @Test
  void aReserveHoldsAgainstHigherClassesAndNotOnTopOfTheRate() {
    policy.setRates(Rates.both(100 * MB), now);
    policy.reserve(IoClass.L0, 30 * MB, now);
    policy.reserve(IoClass.TRANSFER, MB, now);
    Map<IoClass, Long> got =
        run(2_000 * MILLI, IoClass.FLUSH, IoClass.L0, IoClass.DEEP, IoClass.TRANSFER);
    assertThat(got.get(IoClass.FLUSH)).isCloseTo(138 * MB, within(3 * MB));
    assertThat(got.get(IoClass.L0)).isCloseTo(60 * MB, within(2 * MB));
    assertThat(got.get(IoClass.TRANSFER)).isCloseTo(2 * MB, within(MB));
    assertThat(got.get(IoClass.DEEP)).isZero();
  }

  @Test
  void reservesThatExceedTheRateLeaveNoDebtForLater() {
    policy.setRates(Rates.both(MB), now);
    policy.reserve(IoClass.FLUSH, 50 * MB, now);
    assertThat(run(60_000 * MILLI, IoClass.FLUSH).get(IoClass.FLUSH)).isGreaterThan(2_000 * MB);
    policy.setRates(Rates.both(100 * MB), now);
    passes(7 * MILLI);
    assertThat(ask(IoClass.DEEP).granted()).isTrue();
  }

  @Test
  void aReserveThatIsNotUsedGoesToTheOthers() {
    policy.setRates(Rates.both(100 * MB), now);
    policy.reserve(IoClass.FLUSH, 40 * MB, now);
    policy.reserve(IoClass.L0, 40 * MB, now);
    assertThat(run(1_000 * MILLI, IoClass.DEEP).get(IoClass.DEEP))
        .isCloseTo(100 * MB, within(2 * MB));
  }

  private IoRequest ask(IoClass why, Direction direction) {
    IoRequest request = new IoRequest(why, direction, REQUEST, 0, null, null);
    policy.add(request, now);
    policy.advance(now);
    return request;
  }

  @Test
  void eachDirectionHasItsOwnRate() {
    policy.setRates(new IoAllocation.Rates(150 * MB, 100 * MB, 50 * MB), now);
    long read = 0;
    long written = 0;
    IoRequest reads = ask(IoClass.L0, Direction.READ);
    IoRequest writes = ask(IoClass.DEEP, Direction.WRITE);
    for (long end = now + 1_000 * MILLI; now < end; passes(MILLI / 2)) {
      while (reads.granted()) {
        read += REQUEST;
        reads = ask(IoClass.L0, Direction.READ);
      }
      while (writes.granted()) {
        written += REQUEST;
        writes = ask(IoClass.DEEP, Direction.WRITE);
      }
    }
    // Level 0 goes first, but deep writes need nothing of what it waits for.
    assertThat(read).isCloseTo(100 * MB, within(2 * MB));
    assertThat(written).isCloseTo(50 * MB, within(2 * MB));
  }

  @Test
  void whatAHigherClassWaitsForIsKeptForIt() {
    policy.setRates(new IoAllocation.Rates(200 * MB, 200 * MB, MB), now);
    passes(10 * MILLI);
    while (ask(IoClass.FLUSH, Direction.WRITE).granted()) {
      // Until no more may be written.
    }
    IoRequest deepWrite = ask(IoClass.DEEP, Direction.WRITE);
    IoRequest scrub = ask(IoClass.SCRUB, Direction.READ);
    assertThat(scrub.granted()).as("a read below those who wait to write").isTrue();
    passes(150 * MILLI);
    assertThat(deepWrite.granted()).isFalse();
    assertThat(policy.nanosUntilDue(deepWrite, now)).isBetween(100 * MILLI, 300 * MILLI);
  }

  @Test
  void atTheFloorFlushAndLevelZeroShareEvenly() {
    policy.setRates(Rates.both(20 * MB), now);
    policy.reserve(IoClass.FLUSH, 10 * MB, now);
    policy.reserve(IoClass.L0, 10 * MB, now);
    policy.setPaused(IoClass.DEEP, true);
    Map<IoClass, Long> got = run(2_000 * MILLI, IoClass.FLUSH, IoClass.L0, IoClass.DEEP);
    assertThat(got.get(IoClass.FLUSH)).isCloseTo(20 * MB, within(2 * MB));
    assertThat(got.get(IoClass.L0)).isCloseTo(20 * MB, within(2 * MB));
    assertThat(got.get(IoClass.DEEP)).isZero();
  }

  @Test
  void aBurstAfterIdlenessIsShort() {
    policy.setRates(Rates.both(200 * MB), now);
    passes(3_600_000 * MILLI);
    int granted = 0;
    while (ask(IoClass.DEEP).granted()) {
      granted++;
    }
    assertThat(granted * (long) REQUEST).as("at most 5 ms of the rate").isBetween(1L, MB);
  }

  @Test
  void grantsAreSpreadEvenly() {
    policy.setRates(Rates.both(100 * MB), now);
    passes(1_000 * MILLI);
    while (ask(IoClass.DEEP).granted()) {
      // Uses up what idleness has gathered; the last request stays.
    }
    int most = 0;
    for (int i = 0; i < 100; i++) {
      passes(10 * MILLI);
      int granted = 1;
      while (ask(IoClass.DEEP).granted()) {
        granted++;
      }
      most = Math.max(most, granted);
    }
    assertThat(most * (long) REQUEST).as("bytes in any 10 ms").isLessThanOrEqualTo(1_200_000);
  }

  @Test
  void pausingIsAState() {
    policy.setRates(Rates.both(100 * MB), now);
    policy.setPaused(IoClass.DEEP, true);
    policy.setPaused(IoClass.DEEP, true);
    passes(100 * MILLI);
    IoRequest request = ask(IoClass.DEEP);
    passes(10_000 * MILLI);
    assertThat(request.granted()).isFalse();
    assertThat(policy.nanosUntilDue(request, now)).isEqualTo(Long.MAX_VALUE);
    policy.setPaused(IoClass.DEEP, false);
    policy.advance(now);
    assertThat(request.granted()).isTrue();
  }

  @Test
  void aPausedClassDoesNotHoldUpThoseBelow() {
    policy.setRates(Rates.both(100 * MB), now);
    policy.setPaused(IoClass.DEEP, true);
    passes(100 * MILLI);
    ask(IoClass.DEEP);
    assertThat(ask(IoClass.TRANSFER).granted()).isTrue();
  }

  @Test
  void aHigherRateHoldsFromThatMomentOn() {
    policy.setRates(Rates.both(MB), now);
    ask(IoClass.L0);
    IoRequest waiting = ask(IoClass.L0);
    assertThat(policy.nanosUntilDue(waiting, now)).isGreaterThan(100 * MILLI);
    policy.setRates(Rates.both(200 * MB), now);
    assertThat(policy.nanosUntilDue(waiting, now)).isLessThan(2 * MILLI);
    passes(2 * MILLI);
    assertThat(waiting.granted()).isTrue();
  }

  @Test
  void whoeverHasTheLeastLeftGoesFirst() {
    policy.setRates(Rates.both(MB), now);
    IoRequest large = ask(IoClass.DEEP, job(IoClass.DEEP, 1_000 * MB, 0));
    IoRequest small = ask(IoClass.DEEP, job(IoClass.DEEP, 10 * MB, 0));
    passes(140 * MILLI);
    assertThat(small.granted()).isTrue();
    assertThat(large.granted()).isFalse();
  }

  @Test
  void theHotShardsLevelZeroJobBeatsTheColdOnes() {
    policy.setRates(Rates.both(MB), now);
    IoRequest cold = ask(IoClass.L0, job(IoClass.L0, MB, 1));
    IoRequest hot = ask(IoClass.L0, job(IoClass.L0, 1_000 * MB, 3));
    passes(140 * MILLI);
    assertThat(hot.granted()).isTrue();
    assertThat(cold.granted()).isFalse();
  }

  @Test
  void aLargeJobIsNotStarvedBySmallOnes() {
    policy.setRates(Rates.both(10 * MB), now);
    IoRequest large = ask(IoClass.DEEP, job(IoClass.DEEP, 1_000_000 * MB, 0));
    int small = 0;
    IoRequest next = ask(IoClass.DEEP, job(IoClass.DEEP, MB, 0));
    while (!large.granted() && small < 100_000) {
      if (next.granted()) {
        small++;
        next = ask(IoClass.DEEP, job(IoClass.DEEP, MB, 0));
      }
      passes(MILLI);
    }
    assertThat(large.granted()).isTrue();
    assertThat(small).as("half a minute of them went before").isBetween(2_000, 2_500);
  }

  @Test
  void aClassThatUsedUpItsProcessorShareWaitsAndHoldsUpNobody() {
    policy.setRates(Rates.both(100 * MB), now);
    policy.limitCpu(0.5, now);
    passes(100 * MILLI);
    IoRequest used = new IoRequest(IoClass.DEEP, Direction.WRITE, REQUEST, 100 * MILLI, null, null);
    policy.add(used, now);
    policy.advance(now);
    assertThat(used.granted()).isFalse();
    assertThat(ask(IoClass.FLUSH).granted()).isTrue();
    assertThat(ask(IoClass.DELETE).granted()).isTrue();
    long due = policy.nanosUntilDue(used, now);
    assertThat(due)
        .as("twice the time less what idleness gave")
        .isBetween(150 * MILLI, 200 * MILLI);
    passes(due);
    assertThat(used.granted()).isTrue();
  }

  @Test
  void theProcessorShareGoesRoundWhateverAFloorTakes() {
    policy.setRates(Rates.both(1_000 * MB), now);
    policy.reserve(IoClass.L0, 100 * MB, now);
    policy.limitCpu(0.2, now);
    Map<IoClass, IoRequest> open = new EnumMap<>(IoClass.class);
    Map<IoClass, Integer> got = new EnumMap<>(IoClass.class);
    for (long end = now + 1_000 * MILLI; now < end; passes(MILLI / 2)) {
      for (IoClass why : List.of(IoClass.L0, IoClass.DEEP, IoClass.TRANSFER)) {
        if (!open.containsKey(why) || open.get(why).granted()) {
          got.merge(why, 1, Integer::sum);
          open.put(why, new IoRequest(why, Direction.WRITE, REQUEST, MILLI, null, null));
          policy.add(open.get(why), now);
        }
      }
    }
    assertThat((long) got.get(IoClass.L0) * REQUEST).isGreaterThan(95 * MB);
    assertThat(got.get(IoClass.DEEP)).isBetween(50, 105);
    assertThat(got.get(IoClass.TRANSFER)).isBetween(50, 105);
  }

  @Test
  void everyWaitEndsWhenItSaidSo() {
    policy.setRates(Rates.both(50 * MB), now);
    policy.reserve(IoClass.L0, 5 * MB, now);
    List<IoRequest> all =
        List.of(
            ask(IoClass.FLUSH),
            ask(IoClass.FLUSH),
            ask(IoClass.L0),
            ask(IoClass.L0),
            ask(IoClass.DEEP),
            ask(IoClass.DEEP),
            ask(IoClass.SCRUB));
    int steps = 0;
    while (all.stream().anyMatch(request -> !request.granted())) {
      long soonest =
          all.stream()
              .filter(request -> !request.granted())
              .mapToLong(request -> policy.nanosUntilDue(request, now))
              .min()
              .orElseThrow();
      passes(Math.max(1, soonest));
      steps++;
      assertThat(steps).as("wake-ups for seven requests").isLessThan(30);
    }
    assertThat(now).isLessThan(5_000 + 20 * MILLI);
  }

  @Test
  void withoutPrioritiesItIsFirstComeFirstServed() {
    PriorityTokenPolicy plain = new PriorityTokenPolicy(false, now);
    plain.setRates(Rates.both(MB), now);
    IoRequest deep =
        new IoRequest(IoClass.DEEP, Direction.WRITE, REQUEST, 0, job(IoClass.DEEP, MB, 0), null);
    IoRequest flush =
        new IoRequest(IoClass.FLUSH, Direction.WRITE, REQUEST, 0, job(IoClass.FLUSH, MB, 5), null);
    plain.add(deep, now);
    plain.add(flush, now);
    now += 140 * MILLI;
    plain.advance(now);
    assertThat(deep.granted()).isTrue();
    assertThat(flush.granted()).isFalse();
    assertThat(plain.waiting(IoClass.FLUSH)).isEqualTo(1);
    assertThat(plain.waiting(IoClass.DEEP)).isZero();
    plain.remove(flush);
    assertThat(plain.waiting(IoClass.FLUSH)).isZero();
  }

  @Test
  void aClockThatGoesBackGrantsNothing() {
    policy.setRates(Rates.both(MB), now);
    IoRequest request = ask(IoClass.FLUSH);
    passes(-1_000_000 * MILLI);
    assertThat(request.granted()).isFalse();
  }
}
