package io.silkkv.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** In virtual time; milliseconds. */
class ProbeLimitTest {
  private static final long MILLI = 1_000_000;

  private final ProbeLimit disk = new ProbeLimit(1_000 * MILLI);
  private long now = 5_000;
  private int changes;
  private boolean before;

  /** A probe, looked at every 100 ms while it is under way, and the second after it. */
  private void probe(long millis) {
    disk.begins(now * MILLI);
    for (long end = now + millis; now < end; now += Math.min(100, end - now)) {
      look();
    }
    disk.ends(now * MILLI);
    for (int i = 0; i < 10; i++) {
      look();
      now += 100;
    }
  }

  private boolean look() {
    boolean slow = disk.isSlow(now * MILLI);
    changes += slow == before ? 0 : 1;
    before = slow;
    return slow;
  }

  private void calmFor(int seconds) {
    for (long end = now + seconds * 1_000L; now < end; ) {
      probe(5);
    }
  }

  @Test
  void oneSlowProbeIsAHiccup() {
    for (int i = 0; i < 50; i++) {
      probe(2_500);
      probe(10);
    }
    assertThat(changes).isZero();
  }

  @Test
  void slowProbesForThreeSecondsAreASlowDisk() {
    probe(1_200);
    assertThat(look()).isFalse();
    probe(1_200);
    assertThat(look()).isTrue();
  }

  @Test
  void aProbeThatDoesNotEndIsASlowDiskToo() {
    disk.begins(now * MILLI);
    now += 2_900;
    assertThat(look()).isFalse();
    now += 200;
    assertThat(look()).isTrue();
  }

  @Test
  void aPauseOfTheProcessDuringAProbeIsNoSlowDisk() {
    disk.begins(now * MILLI);
    now += 10_000;
    disk.ends(now * MILLI);
    assertThat(look()).isFalse();
  }

  @Test
  void aProbeThatStillHangsAfterAPauseIsASlowDisk() {
    disk.begins(now * MILLI);
    now += 10_000;
    for (int second = 0; second < 3; second++) {
      assertThat(look()).isFalse();
      now += 1_000;
    }
    assertThat(look()).isTrue();
  }

  @Test
  void itIsSoundAgainAfterHalfAMinuteWithoutASlowProbe() {
    probe(4_000);
    assertThat(look()).isTrue();
    calmFor(25);
    assertThat(look()).isTrue();
    calmFor(6);
    assertThat(look()).isFalse();
    assertThat(changes).isEqualTo(2);
  }

  @Test
  void aDiskThatComesAndGoesIsTrustedLessEachTime() {
    int hour = 3_600_000;
    long end = now + hour;
    while (now < end) {
      probe(4_000);
      calmFor(40);
    }
    // Without memory it would have changed its mind some 150 times.
    assertThat(changes).isBetween(1, 12);
  }

  @Test
  void aRelapseLongAfterwardsIsTheFirstOneAgain() {
    for (int i = 0; i < 3; i++) {
      probe(4_000);
      assertThat(look()).isTrue();
      calmFor(31);
      assertThat(look()).isFalse();
      calmFor(400);
    }
  }

  @Test
  void withoutALimitNothingIsSlow() {
    ProbeLimit trusted = new ProbeLimit(0);
    trusted.begins(0);
    for (long millis = 0; millis < 60_000; millis += 100) {
      assertThat(trusted.isSlow(millis * MILLI)).isFalse();
    }
  }
}
