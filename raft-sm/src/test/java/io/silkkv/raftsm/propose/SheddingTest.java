package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.sim.TestCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A log that applies one entry of ten commands every 100 ms of virtual time. */
class SheddingTest extends BatcherFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long ENTRY_NANOS = Duration.ofMillis(100).toNanos();
  private static final int PER_ENTRY = 10;

  private final ProposalBatcher slow =
      batcher(
          new ProposalOptions(1, 1, ALL_SMALL, 10_500, 20_000, 8_192, 16 << 20, 0, 7), log::add);

  private static final class Tally {
    int inTime;
    int late;
    int refusedAtOnce;
    int dropped;
    long longestRetryMillis;
  }

  private CompletableFuture<CommandResult> propose(Command command, Caller caller) {
    return slow.propose(7, command, caller.sender(), caller);
  }

  private TestCaller caller(Duration timeout) {
    return new TestCaller("a", nanos, timeout);
  }

  private void offer(String sender, int commands, Duration timeout, Tally tally) {
    for (int i = 0; i < commands; i++) {
      Caller caller = new TestCaller(sender, nanos, timeout);
      long sent = nanos;
      var _ =
          propose(command("k", 1_000), caller)
              .whenComplete((result, failure) -> {
                if (failure instanceof ProposalException shed) {
                  assertThat(shed.maybeApplied()).isFalse();
                  tally.refusedAtOnce += nanos == sent ? 1 : 0;
                  tally.dropped += nanos == sent ? 0 : 1;
                  tally.longestRetryMillis =
                      Math.max(tally.longestRetryMillis, shed.retryAfterMillis());
                } else if (nanos <= caller.deadlineNanos()) {
                  tally.inTime++;
                } else {
                  tally.late++;
                }
              });
    }
  }

  private void applyOne() {
    nanos += ENTRY_NANOS;
    if (!log.isEmpty()) {
      complete(log.remove(), 1);
    }
  }

  private void occupyLog() {
    var _ = slow.propose(7, command("first", 10));
  }

  private static Command numbered(String key) {
    return new Command(
        new SessionStamp(new UUID(1, 1), 1, 1),
        List.of(),
        new WriteBatch().put(Slice.utf8(key), Slice.utf8("v")));
  }

  @Test
  void noExpiredOrAbandonedCommandEntersAnEntry() {
    occupyLog();
    TestCaller leaving = caller(Duration.ofMinutes(1));
    CompletableFuture<CommandResult> expired = propose(command("expired", 10), caller(TIMEOUT));
    CompletableFuture<CommandResult> abandoned = propose(command("abandoned", 10), leaving);
    var _ = propose(command("patient", 10), caller(Duration.ofMinutes(1)));
    assertThat(leaving.withdraw()).isTrue();
    nanos += TIMEOUT.toNanos();

    drainLog();

    assertThat(drained).containsExactly(List.of("first"), List.of("patient"));
    assertRefused(expired, Reason.OVERLOADED, "group 7 is overloaded");
    assertRefused(abandoned, Reason.OVERLOADED, "group 7 is overloaded");
  }

  @Test
  void aStallLongerThanAllTimeoutsDoesNotKeepLaterCommandsOut() {
    occupyLog();
    var unused = propose(command("expired", 10), caller(TIMEOUT));
    nanos += Duration.ofMinutes(1).toNanos();
    drainLog();

    unused = propose(command("later", 10), caller(TIMEOUT));

    assertThat(keys(log)).containsExactly(List.of("later"));
  }

  @Test
  void aCommandThatMightJustMakeItIsLoggedIfNoOtherWantsItsPlace() {
    occupyLog();
    nanos += TIMEOUT.toNanos();
    drainLog();
    TestCaller late = caller(TIMEOUT);
    nanos += TIMEOUT.toNanos() * 3 / 4;

    var _ = propose(command("late", 10), late);

    assertThat(keys(log)).containsExactly(List.of("late"));
  }

  @Test
  void aRetryKeepsItsCommandAliveAndTakesTheCertaintyFromBothAttempts() {
    occupyLog();
    TestCaller first = caller(TIMEOUT);
    var _ = propose(numbered("k"), first);
    nanos += TIMEOUT.toNanos() - 1;
    TestCaller retry = caller(Duration.ofSeconds(10));
    CompletableFuture<CommandResult> outcome = propose(numbered("k"), retry);
    nanos += 2;

    assertThat(first.withdraw()).isFalse();
    assertThat(retry.withdraw()).isFalse();
    drainLog();

    assertThat(drained).containsExactly(List.of("first"), List.of("k"));
    assertThat(outcome).isCompleted();
  }

  @Test
  void aRetryOfALoggedCommandIsNotShed() {
    var _ = propose(numbered("k"), caller(TIMEOUT));
    TestCaller hasty = new TestCaller("a", nanos - 1, Duration.ofNanos(1));

    assertThat(propose(numbered("k"), hasty)).isNotDone();
    assertThat(hasty.withdraw()).isFalse();
  }

  @Test
  void aCommandThatWasReportedAsNotAppliedIsNotLoggedForItsRetry() {
    occupyLog();
    TestCaller first = caller(TIMEOUT);
    var unused = propose(numbered("write"), first);
    assertThat(first.withdraw()).isTrue();

    unused = propose(numbered("fence"), caller(TIMEOUT));
    drainLog();

    assertThat(drained).containsExactly(List.of("first"), List.of("fence"));
  }

  @Test
  void theEndOfATransactionIsLoggedWhoeverWaitsForIt() {
    occupyLog();
    TestCaller caller = caller(TIMEOUT);
    Command abort =
        Command.of(new WriteBatch())
            .as(new TransactionStep.Abort(new TransactionAttempt(1, 1, 1), Slice.utf8("a"), null));
    CompletableFuture<CommandResult> outcome = propose(abort, caller);
    nanos += 10 * TIMEOUT.toNanos();

    assertThat(caller.withdraw()).isFalse();
    complete(log.remove(), 1);
    complete(log.remove(), 2);

    assertThat(outcome).isCompleted();
  }

  @Test
  void aBurstThatFitsItsDeadlineLosesNothing() {
    Tally burst = new Tally();
    for (int i = 0; i < 100; i++) {
      offer("a", i < 20 ? 3 * PER_ENTRY : 0, Duration.ofSeconds(5), burst);
      applyOne();
    }

    assertThat(burst.inTime).isEqualTo(60 * PER_ENTRY);
  }

  @Test
  void aFloodIsRefusedEarlyKeepsTheLogBusyAndSparesAModestSender() {
    Tally flood = new Tally();
    Tally modest = new Tally();
    int entries = 300;
    for (int i = 0; i < entries; i++) {
      offer("flood", 10 * PER_ENTRY, TIMEOUT, flood);
      offer("modest", 1, TIMEOUT, modest);
      applyOne();
    }

    assertThat(flood.inTime + modest.inTime).isGreaterThan((entries - 2) * PER_ENTRY);
    assertThat(flood.late).isZero();
    assertThat(flood.dropped).isLessThan(flood.refusedAtOnce / 10);
    assertThat(flood.longestRetryMillis).isEqualTo(5_000);
    assertThat(modest.inTime).isGreaterThan(entries - 3);
  }

  @Test
  void manySendersWithOneCommandEachAreRefusedEarlyToo() {
    Tally fleet = new Tally();
    List<Integer> served = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      for (int sender = 0; sender < 4 * PER_ENTRY; sender++) {
        offer(i + "/" + sender, 1, TIMEOUT, fleet);
      }
      applyOne();
      served.add(fleet.inTime);
    }

    assertThat(served.get(99) - served.get(49)).isEqualTo(50 * PER_ENTRY);
    assertThat(fleet.dropped).isLessThan(fleet.refusedAtOnce / 4);
  }
}
