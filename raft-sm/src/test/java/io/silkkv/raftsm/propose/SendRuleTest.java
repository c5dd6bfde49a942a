package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.SendRule.Decision;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendRuleTest {
  /** Four entries of 1,000 bytes may be in flight. */
  private static final LaneOptions OPTIONS =
      LaneOptions.small(new ProposalOptions(4, 1, 500, 1_000, 3_000, 20, 6_000, 8_000, 7));

  private static final long MILLI = 1_000_000;

  @RegisterExtension final Seeded seeded = new Seeded();

  /**
   * The columns are the queue's callers, steps and bytes; the entries, callers and bytes in flight;
   * and what else differs from a new lane. A pause or a wait for callers lasts until time 10.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing is queued             | 0 0 0    | 0 0 0    |                  | AWAIT_COMMAND
          an idle lane                  | 1 0 10   | 0 0 0    |                  | SEND
          behind an entry               | 9 0 999  | 1 1 10   |                  | AWAIT_ENTRY
          full behind three             | 9 0 1000 | 3 9 3000 |                  | SEND
          full behind four              | 9 0 1000 | 4 9 4000 |                  | AWAIT_ENTRY
          a slow log with capacity      | 9 0 300  | 1 9 300  | allowed=600      | SEND
          a slow log without            | 9 0 1000 | 1 9 301  | allowed=600      | AWAIT_SLOW_LOG
          a slow log that is empty      | 1 0 2000 | 0 0 0    | allowed=0        | SEND
          a pause                       | 9 0 999  | 0 0 0    | pause now=9      | AWAIT_VOLUME
          a pause under a light load    | 1 0 10   | 0 0 0    | pause light      | AWAIT_VOLUME
          full in a pause               | 9 0 1000 | 0 0 0    | pause            | SEND
          the end of a pause            | 1 0 10   | 0 0 0    | pause now=10     | SEND
          a caller is missing           | 4 1 50   | 0 0 0    | await=5 now=9    | AWAIT_CALLERS
          all callers are back          | 5 0 50   | 0 0 0    | await=5          | SEND
          full while one is missing     | 4 0 1000 | 0 0 0    | await=5          | SEND
          the end of a wait             | 4 0 40   | 0 0 0    | await=5 now=10   | SEND
          the third light caller        | 1 0 10   | 2 2 20   | light            | SEND
          the fourth light caller       | 1 0 10   | 3 3 30   | light            | AWAIT_ENTRY
          a light caller beside a wait  | 1 0 10   | 0 0 0    | light await=2    | SEND
          a step under a light load     | 0 1 10   | 0 0 0    | light await=1    | AWAIT_CALLERS
          a step that has waited        | 0 1 10   | 1 1 10   | light now=10     | SEND
          a place in the window         | 3 1 40   | 2 12 120 | window=3         | SEND
          too few for a place           | 3 0 30   | 2 12 120 | window=3         | AWAIT_ENTRY
          no place in the window        | 9 0 90   | 3 9 90   | window=3         | AWAIT_ENTRY
          no bytes left in the window   | 9 0 90   | 2 2 4000 | window=3         | AWAIT_ENTRY
          """)
  void decides(
      String name, String queued, String inFlight, @Nullable String rest, Decision expected) {
    // The clock may start anywhere, also just before it overflows.
    long start = seeded.random().nextBoolean() ? seeded.random().nextLong() : Long.MAX_VALUE - 9;
    LaneState lane = lane(queued.split(" "), inFlight.split(" "), start);
    long now = start;
    for (String word : rest == null ? new String[0] : rest.split(" ")) {
      String[] pair = (word + "=0").split("=", -1);
      int value = Integer.parseInt(pair[1]);
      switch (pair[0]) {
        case "allowed" -> lane.allowedBytes = value;
        case "pause" -> lane.pauseEndNanos = start + 10;
        case "await" -> {
          lane.awaitedCallers = value;
          lane.waitEndNanos = start + 10;
        }
        case "light" -> lane.lightEntries = LaneState.LIGHT_ENTRIES;
        case "window" -> lane.window = value;
        case "now" -> now = start + value;
        default -> throw new IllegalArgumentException(word);
      }
    }

    assertThat(SendRule.decide(lane, now)).isEqualTo(expected);
    if (expected.isTimed()) {
      assertThat(expected.untilNanos(lane)).isEqualTo(start + 10);
    }
  }

  private static LaneState lane(String[] queued, String[] inFlight, long now) {
    var lane = new LaneState(OPTIONS, now);
    lane.allowedBytes = Long.MAX_VALUE;
    lane.queuedCallers = Integer.parseInt(queued[0]);
    lane.queuedSteps = Integer.parseInt(queued[1]);
    lane.queuedBytes = Integer.parseInt(queued[2]);
    lane.entriesInFlight = Integer.parseInt(inFlight[0]);
    lane.callersInFlight = Integer.parseInt(inFlight[1]);
    lane.bytesInFlight = Integer.parseInt(inFlight[2]);
    return lane;
  }

  @Test
  void afterAnyHistoryAnEntryOrATimeEndsTheWait() {
    RandomGenerator random = seeded.random();
    long now = random.nextLong();
    var lane = new LaneState(OPTIONS, now);
    Queue<LaneState.Batch> log = new ArrayDeque<>();
    for (int event = 0; event < 5_000; event++) {
      now += random.nextLong(1L << random.nextInt(31));
      if (log.isEmpty() || random.nextBoolean()) {
        lane.queued(100, random.nextInt(4) == 0, now);
      } else {
        lane.ended(log.remove(), random.nextLong(500 * MILLI), now);
      }
      Decision decision = SendRule.decide(lane, now);
      if (decision == Decision.SEND) {
        log.add(sendAll(lane, random.nextLong(20 * MILLI), now));
        assertThat(log).hasSizeLessThanOrEqualTo(OPTIONS.entriesInFlight());
      } else if (decision.isTimed()) {
        long until = decision.untilNanos(lane);
        assertThat(until - now).isBetween(1L, 20 * MILLI);
        assertThat(SendRule.decide(lane, until - 1)).isEqualTo(decision);
        assertThat(SendRule.decide(lane, until)).isNotEqualTo(decision);
      } else if (lane.queuedCommands() > 0) {
        assertThat(log).as("what ends %s", decision).isNotEmpty();
      }
    }
  }

  private static LaneState.Batch sendAll(LaneState lane, long spacingNanos, long now) {
    int commands = lane.queuedCommands();
    int callers = lane.queuedCallers;
    for (int i = 0; i < commands; i++) {
      lane.dequeued(100, i >= callers);
    }
    return lane.sent(BatcherFixture.queued(commands), callers, 100L * commands, spacingNanos, now);
  }
}
