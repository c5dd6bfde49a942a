package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.queue.Waits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** For whom an entry waits, and which lane a command takes. */
class ProposalWaitTest extends BatcherFixture {
  private static final ProposalOptions WAITING =
      new ProposalOptions(2, 1, ALL_SMALL, 1_000, 3_000, 20, 6_000, 500, 7);

  @Test
  void anEntryWaitsForTheCallersThatTheLastOneAnswered() {
    ProposalBatcher waiting = batcher(WAITING, log::add);
    propose(waiting, "a", "b", "c");
    complete(log.remove(), 1);
    assertThat(log).as("a may come back").isEmpty();
    propose(waiting, "a2");
    assertThat(keys(log)).containsExactly(List.of("b", "c", "a2"));

    complete(log.remove(), 2);
    propose(waiting, "b2", "c2");
    assertThat(log).as("one of three is missing").isEmpty();
    propose(waiting, "a3");
    assertThat(keys(log)).containsExactly(List.of("b2", "c2", "a3"));
  }

  @Test
  void theWaitEndsWhenItsTimeIsOver() {
    ProposalBatcher waiting = batcher(WAITING, log::add);
    propose(waiting, "a", "b", "c");
    complete(log.remove(), 1);
    assertThat(log).isEmpty();

    timer.removeLast().run();

    assertThat(keys(log)).containsExactly(List.of("b", "c"));
  }

  @Test
  void manyCallersAreGivenLongerThanAFew() {
    assertThat(microsWaitedFor(2)).isEqualTo(125);
    assertThat(microsWaitedFor(16)).isEqualTo(250);
    assertThat(microsWaitedFor(64)).isEqualTo(500);
  }

  private long microsWaitedFor(int callers) {
    timer.clear();
    ProposalBatcher waiting =
        batcher(new ProposalOptions(2, 1, ALL_SMALL, 9_000, 9_000, 99, 9_000, 500, 7), log::add);
    propose(waiting, "first");
    propose(waiting, Collections.nCopies(callers - 1, "k").toArray(String[]::new));
    complete(log.remove(), 1);
    propose(waiting, "first");
    complete(log.remove(), 2);
    long answeredAt = nanos;
    propose(waiting, "early");
    while (log.isEmpty()) {
      timer.remove().run();
    }
    log.clear();
    return (nanos - answeredAt) / 1_000;
  }

  @Test
  void aFullEntryDoesNotWaitForCallers() {
    ProposalBatcher waiting = batcher(WAITING, log::add);
    propose(waiting, "a", "b");
    complete(log.remove(), 1);
    var _ = waiting.propose(7, command("big", 1_100));

    assertThat(keys(log)).containsExactly(List.of("b"), List.of("big"));
  }

  @Test
  void theTimerOfAnEarlierWaitDoesNotEndALaterOneAndIsArmedAgainForIt() {
    ProposalBatcher waiting = batcher(WAITING, log::add);
    propose(waiting, "a", "b");
    complete(log.remove(), 1);
    assertThat(timer).hasSize(1);
    propose(waiting, "a2");
    nanos += 100_000;
    complete(log.remove(), 2);
    propose(waiting, "b2");
    assertThat(timer).as("one timer at a time").hasSize(1);

    nanos -= 100_000; // the first timer ends 100 us before the second wait
    timer.remove().run();

    assertThat(log).isEmpty();
    timer.remove().run();
    assertThat(keys(log)).containsExactly(List.of("b2"));
    assertThat(timer).isEmpty();
  }

  @Test
  void theTimerRestsWhenNothingWaits() {
    ProposalBatcher waiting = batcher(WAITING, log::add);
    propose(waiting, "a", "b", "c");
    complete(log.remove(), 1);
    propose(waiting, "a2");
    complete(log.remove(), 2);

    timer.remove().run();
    assertThat(timer).isEmpty();
  }

  @Test
  void aShortWaitDoesNotLastUntilTheTimerOfALongOne() {
    ProposalBatcher waiting =
        batcher(new ProposalOptions(2, 1, ALL_SMALL, 5_000, 9_000, 99, 9_000, 500, 7), log::add);
    propose(waiting, Collections.nCopies(32, "k").toArray(String[]::new));
    complete(log.remove(), 1);
    propose(waiting, "k");
    timer.remove().run();
    complete(log.remove(), 2);
    propose(waiting, "waits for up to 500 us");
    var _ = waiting.propose(7, command("fills an entry", 5_000));
    propose(waiting, "waits for up to 125 us");
    drainLog();
    long since = nanos;

    timer.removeLast().run();

    assertThat(log).hasSize(1);
    assertThat(nanos - since).isEqualTo(125_000);
  }

  @Test
  void aTimerThatIsShutDownEndsTheWait() {
    ProposalBatcher waiting =
        new ProposalBatcher(
            7,
            WAITING,
            shardId -> null,
            log::add,
            () -> Instant.EPOCH,
            new ProposalThreads(
                Runnable::run,
                (micros, task) -> {
                  throw new RejectedExecutionException();
                },
                () -> nanos,
                () -> 0));
    propose(waiting, "a", "b", "c");
    complete(log.remove(), 1);

    assertThat(keys(log)).containsExactly(List.of("b", "c"));
  }

  private static final ProposalOptions LANES =
      new ProposalOptions(2, 1, 500, 1_000, 3_000, 20, 6_000, 0, 7);

  @Test
  void smallCommandsDoNotWaitForLargeOnesAndMeetOneOfThemAtMost() {
    ProposalBatcher lanes = batcher(LANES, log::add);
    for (int i = 0; i < 3; i++) {
      var _ = lanes.propose(7, command("large" + i, 900));
    }
    propose(lanes, "a", "b");

    assertThat(keys(log)).containsExactly(List.of("large0"), List.of("a"));

    Proposal large = log.remove();
    complete(log.remove(), 1);
    assertThat(keys(log)).as("the large one is still under way").containsExactly(List.of("b"));
    complete(large, 2);
    assertThat(keys(log)).containsExactly(List.of("b"), List.of("large1"));
  }

  @Test
  void largeCommandsKeepTheirShareUnderSmallOnes() {
    ProposalBatcher lanes = batcher(LANES, log::add);
    List<String> order = new ArrayList<>();
    var unused = lanes.propose(7, command("large0", 900));
    for (int i = 0; i < 50; i++) {
      propose(lanes, "a" + i);
      unused = lanes.propose(7, command("large" + (i + 1), 900));
      Proposal next = log.remove();
      order.add(keys(next.entry()).get(0));
      complete(next, i);
    }
    assertThat(order.stream().filter(key -> key.startsWith("large")).count())
        .as("every other entry")
        .isBetween(20L, 30L);
  }

  @Test
  void eachLaneHasItsOwnBounds() {
    ProposalBatcher lanes = batcher(LANES, log::add);
    var unused = lanes.propose(7, command("large", 2_900));
    unused = lanes.propose(7, command("large", 2_900));
    unused = lanes.propose(7, command("large", 2_900));
    assertRefused(lanes.propose(7, command("large", 2_900)), Reason.OVERLOADED, "bytes waiting");

    assertThat(lanes.propose(7, command("a", 10))).isNotDone();
    assertThat(lanes.lanes().large().refused()).isEqualTo(1);
    assertThat(lanes.lanes().large().waiting()).isEqualTo(2);
    assertThat(lanes.lanes().small().refused()).isZero();
  }

  @Test
  void theWaitForAnEntryIsMeasured() {
    ProposalBatcher lanes = batcher(LANES, log::add);
    propose(lanes, "a", "b");
    nanos += 3_000;
    complete(log.remove(), 1);

    assertThat(lanes.lanes().small().waits()).isEqualTo(new Waits(2, 3_000, 3_000));
  }
}
