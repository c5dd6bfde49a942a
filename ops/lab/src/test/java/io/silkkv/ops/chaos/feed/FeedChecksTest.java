package io.silkkv.ops.chaos.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.check.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedChecksTest {
  private static final long SECOND = 1_000_000_000;

  private final List<Finding> findings = new ArrayList<>();
  private final FeedCounter tally = new FeedCounter("t", findings::add);
  private final ExpiringKey lease =
      new ExpiringKey("e", Duration.ofSeconds(2), 0, SECOND, findings::add);
  private final Sightings seen = new Sightings("w", true, findings::add);

  @Test
  void concurrentAndUnknownIncrementsAreNoFinding() {
    long first = tally.calling();
    long second = tally.calling();
    long _ = tally.calling();
    tally.returned(second, 3);
    tally.returned(first, 1);
    tally.ended(3);

    assertThat(findings).isEmpty();
  }

  @Test
  void anIncrementThatIsDoubledOrLostIsFound() {
    tally.returned(tally.calling(), 2);
    tally.returned(tally.calling(), 2);
    tally.returned(tally.calling(), 2);
    tally.ended(1);

    assertThat(texts())
        .containsExactly(
            "t reached 2 after only 1 increment",
            "t was incremented to 2 after it had reached 2",
            "t ends at 1, not at 2 to 3");
  }

  @Test
  void aLeaseMayEndAsSoonAsItsTtlAfterTheCall() {
    lease.read(SECOND, 2 * SECOND, false);

    assertThat(findings).isEmpty();
  }

  @Test
  void aLeaseThatIsLateOrEarlyOrBackIsFound() {
    lease.read(200 * SECOND, 200 * SECOND, true);
    lease.touched(2 * SECOND, 2 * SECOND, true);
    lease.read(3 * SECOND, 3 * SECOND, false);
    lease.read(5 * SECOND, 5 * SECOND, true);

    assertThat(texts())
        .containsExactly(
            "e is still there 197.000 s after its time",
            "e was gone 1.000 s before its time",
            "e is back after it had expired");
  }

  @Test
  void aGapOrARepeatInAWatchIsFound() {
    List.of(1, 2, 2, 4).forEach(value -> seen.tally("t", value));
    seen.expectTally("t", 5);
    seen.expectPut("e", 0);

    assertThat(texts())
        .containsExactly(
            "w saw t become 2 where 3 was next",
            "w saw t become 4 where 3 was next",
            "w has caught up, and saw t only up to 4 of 5",
            "w has caught up, and never saw e");
  }

  @Test
  void aWatchAfterAScanMayBeginAnywhere() {
    Sightings late = new Sightings("w", false, findings::add);
    late.tally("t", 7);
    late.tally("t", 8);
    late.leaseExpired("e", 0);

    assertThat(findings).isEmpty();
  }

  private List<String> texts() {
    return findings.stream().map(Finding::text).toList();
  }
}
