package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.SendRule.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** What a lane learns from its entries, as the rule's decisions show it. */
class LaneStateTest {
  private static final int ENTRY = 256_000;
  private static final long MILLI = 1_000_000;
  private static final ProposalOptions OPTIONS =
      new ProposalOptions(4, 1, ENTRY, ENTRY, ENTRY, 8_192, 16L << 20, 8_000, 20);

  private final LaneState lane = new LaneState(LaneOptions.small(OPTIONS), 0);
  private long now;
  private int commandBytes = 100;

  private Decision decision() {
    return SendRule.decide(lane, now);
  }

  private void arrive(int callers) {
    for (int i = 0; i < callers; i++) {
      lane.queued(commandBytes, false, now);
    }
  }

  private LaneState.Batch send(int callers) {
    for (int i = 0; i < callers; i++) {
      lane.dequeued(commandBytes, false);
    }
    return lane.sent(
        BatcherFixture.queued(callers), callers, (long) callers * commandBytes, 0, now);
  }

  /** Answers so many callers, of which one is back at once. Returns whether it must wait. */
  private boolean waitsAfter(int callers) {
    arrive(callers - lane.queuedCallers);
    lane.ended(send(callers), 0, now);
    arrive(1);
    return decision() == Decision.AWAIT_CALLERS;
  }

  private void waitInVain() {
    now = Decision.AWAIT_CALLERS.untilNanos(lane);
    assertThat(decision()).isEqualTo(Decision.SEND);
  }

  private int entriesWithoutAWait() {
    int entries = 0;
    while (entries < 1_000 && !waitsAfter(10)) {
      entries++;
    }
    return entries;
  }

  @Test
  void aLoneCallerNeverWaits() {
    assertThat(waitsAfter(1)).isFalse();
  }

  @Test
  void theLastEighthIsNotWaitedFor() {
    arrive(74);
    lane.ended(send(64), 0, now);

    arrive(55);
    assertThat(decision()).isEqualTo(Decision.AWAIT_CALLERS);
    arrive(1);
    assertThat(decision()).isEqualTo(Decision.SEND);
  }

  @Test
  void waitsInVainBecomeRare() {
    List<Integer> skipped = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      skipped.add(entriesWithoutAWait());
      waitInVain();
    }

    assertThat(skipped).containsExactly(0, 8, 16, 32, 64, 128, 256, 512, 512);
  }

  @Test
  void callersThatComeBackAgainAreWaitedForAgain() {
    assertThat(entriesWithoutAWait()).isZero();
    waitInVain();
    assertThat(entriesWithoutAWait()).isEqualTo(8);
    arrive(8);

    assertThat(entriesWithoutAWait()).as("after a wait that paid").isZero();
    waitInVain();
    assertThat(entriesWithoutAWait()).isEqualTo(8);
  }

  @Test
  void aWaitThatAFullEntryEndsIsNotInVain() {
    assertThat(waitsAfter(10)).isTrue();
    LaneState.Batch full = send(1);
    now += 100 * MILLI;
    lane.ended(full, 0, now);

    assertThat(entriesWithoutAWait()).isZero();
  }

  /** Sends as many entries as may leave, again and again. Returns the bytes of the last round. */
  private long saturate(int rounds, LongUnaryOperator millisForBytes) {
    long inFlight = 0;
    for (int round = 0; round < rounds; round++) {
      arrive(5 * ENTRY / commandBytes - lane.queuedCallers);
      List<LaneState.Batch> entries = new ArrayList<>();
      while (entries.size() < 5 && decision() == Decision.SEND) {
        entries.add(send((int) lane.entryBytes() / commandBytes));
      }
      inFlight = lane.bytesInFlight;
      for (LaneState.Batch entry : entries) {
        now = entry.sentNanos() + millisForBytes.applyAsLong(entry.aheadBytes()) * MILLI;
        lane.ended(entry, 0, now);
      }
    }
    return inFlight;
  }

  @Test
  void aSlowNodeGetsHalfASecondOfWorkUntilItIsQuickAgain() {
    assertThat(saturate(10, bytes -> bytes / 500)).isEqualTo(250_000);
    assertThat(saturate(2, bytes -> 10)).isEqualTo(4 * ENTRY);
  }

  @Test
  void oneSlowEntryStillAllowsHundredsOfCommands() {
    commandBytes = 1_000;
    saturate(1, bytes -> 10);
    LaneState.Batch slow = send(100);
    now += 1_500 * MILLI;
    lane.ended(slow, 0, now);

    assertThat(saturate(1, bytes -> 1_500)).isEqualTo(256L * commandBytes);
  }

  @Test
  void largeCommandsAreBoundedToo() {
    commandBytes = 16_000;

    assertThat(saturate(10, bytes -> bytes / 250)).isEqualTo(2 * ENTRY);
  }

  @Test
  void aLogThatIsSlowForAnyEntryKeepsItsFullEntries() {
    saturate(1, bytes -> 10);

    assertThat(saturate(20, bytes -> 1_800)).isEqualTo(4 * ENTRY);
  }
}
