package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.options.ProposalOptions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LightLoadTest extends BatcherFixture {
  private static final ProposalOptions WAITING =
      new ProposalOptions(4, 1, ALL_SMALL, 1_000, 3_000, 20, 6_000, 8_000, 7);

  private static final TransactionAttempt ATTEMPT = new TransactionAttempt(1, 1, 1);

  private final ProposalBatcher waiting = batcher(WAITING, log::add);

  @Test
  void afterLoneCallersThreeCommandsWaitForNobody() {
    loneCallers(waiting);

    propose(waiting, "a", "b", "c", "d", "e");

    assertThat(keys(log)).containsExactly(List.of("a"), List.of("b"), List.of("c"));
    drainLog();
    assertThat(drained).endsWith(List.of("d", "e"));
    assertThat(timer).isEmpty();
  }

  @Test
  void aCrowdSharesEntriesAgain() {
    loneCallers(waiting);
    propose(waiting, "a", "b", "c", "d", "e", "f", "g", "h");
    drainLog();
    while (!timer.isEmpty()) {
      timer.remove().run();
      drainLog();
    }

    propose(waiting, "i", "j", "k");

    assertThat(keys(log)).containsExactly(List.of("i"));
  }

  @Test
  void theCallersLoopClosesAnEntryAfterAllThatItHasRead() {
    Queue<Runnable> loop = new ArrayDeque<>();
    ProposalThreads plain = now();
    var threads =
        new ProposalThreads(
            plain.executor(), plain.timer(), plain.nanoTime(), () -> 0, () -> loop::add, () -> 0);
    var onLoop =
        new ProposalBatcher(7, WAITING, shardId -> null, log::add, () -> Instant.EPOCH, threads);

    loneCallers(onLoop);
    assertThat(loop).as("not before the load is known to be light").isEmpty();

    propose(onLoop, "a", "b");
    assertThat(log).isEmpty();
    loop.remove().run();

    assertThat(keys(log)).containsExactly(List.of("a", "b"));
    assertThat(loop).isEmpty();
  }

  @Test
  void theEndOfALoneCallersTransactionSharesAnEntryWithItsNext() {
    loneCallers(waiting);
    prepareTwo(waiting);
    drainLog();

    commit(waiting, "ends");
    assertThat(log).isEmpty();
    propose(waiting, "next");
    assertThat(keys(log)).containsExactly(List.of("ends", "next"));
  }

  @Test
  void theEndOfATransactionLeavesAloneWhenItsCallerStaysAway() {
    loneCallers(waiting);
    prepareTwo(waiting);
    drainLog();

    commit(waiting, "ends");
    assertThat(microsUntilAnEntry()).isEqualTo(8_000);
    assertThat(keys(log)).containsExactly(List.of("ends"));

    drainLog();
    commit(waiting, "at once");
    assertThat(keys(log)).containsExactly(List.of("at once"));
  }

  @Test
  void theEndOfATransactionWithOnePartInThisGroupWaitsToo() {
    loneCallers(waiting);

    commit(waiting, "ends");
    propose(waiting, "next");

    assertThat(keys(log)).containsExactly(List.of("ends", "next"));
  }

  @Test
  void callersBesideTransactionsGetTwiceTheTimeToReturn() {
    propose(waiting, "first", "a", "b");
    commit(waiting, "ends");
    complete(log.remove(), 1);
    propose(waiting, "c");
    assertThat(keys(log)).containsExactly(List.of("ends", "a", "b", "c"));
    drainLog();
    propose(waiting, "returned");

    assertThat(microsUntilAnEntry()).isEqualTo(4_000);
  }

  private long microsUntilAnEntry() {
    long from = nanos;
    while (log.isEmpty()) {
      timer.remove().run();
    }
    return (nanos - from) / 1_000;
  }

  @Test
  void onlyStepsThatFinishPassAnOverloadAndTheirRepeatsShareAnEntry() {
    var overloaded =
        new ProposalBatcher(
            7,
            WAITING,
            shardId -> ProposalException.of(ProposalException.Reason.OVERLOADED, "behind"),
            log::add,
            () -> Instant.EPOCH,
            now());
    prepareTwo(overloaded);
    commit(overloaded, "ends");
    commit(overloaded, "ends");

    assertThat(microsUntilAnEntry()).isPositive();
    drainLog();
    assertThat(drained).containsExactly(List.of("ends"));
  }

  /** Leaves both in one entry, as one iteration of an event loop does. */
  private void prepareTwo(ProposalBatcher through) {
    propose(through, "1", "2", "3");
    PartSpan span = new PartSpan(Slice.utf8("a"), Slice.utf8("a"));
    for (int part = 0; part < 2; part++) {
      var _ =
          through.propose(
              7,
              command("part", 1)
                  .as(
                      new TransactionStep.Prepare(
                          ATTEMPT,
                          List.of(span, span),
                          part,
                          0,
                          List.of(),
                          TransactionStep.Prepare.Mode.BUDGETED)));
    }
  }

  private static void commit(ProposalBatcher through, String name) {
    var _ =
        through.propose(
            7,
            command(name, 1).as(new TransactionStep.Commit(ATTEMPT, Slice.utf8(name), List.of())));
  }

  private void loneCallers(ProposalBatcher through) {
    for (int i = 0; i < 32; i++) {
      propose(through, "lone");
      drainLog();
    }
  }
}
