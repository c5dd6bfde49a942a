package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProposalBatcherTest extends BatcherFixture {
  @Test
  void aLoneCommandLeavesAtOnce() {
    CompletableFuture<CommandResult> result = batcher.propose(7, command("a", 10));

    assertThat(log).hasSize(1);
    assertThat(result).isNotDone();
    complete(log.remove(), 1);
    assertThat(result).isCompletedWithValue(new Applied(1));
  }

  @Test
  void commandsGatherWhileAnEntryIsInFlightAndLeaveInOrder() {
    List<CompletableFuture<CommandResult>> results = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      results.add(batcher.propose(7, command("k" + i, 10)));
    }
    assertThat(keys(log)).containsExactly(List.of("k0"));

    complete(log.remove(), 1);

    assertThat(keys(log))
        .containsExactly(List.of("k1", "k2", "k3", "k4", "k5", "k6", "k7", "k8", "k9"));
    complete(log.remove(), 2);
    assertThat(log).isEmpty();
    for (int i = 0; i < 10; i++) {
      assertThat(results.get(i)).isCompletedWithValue(new Applied(i + 1));
    }
    assertThat(batcher.counts()).isEqualTo(new ProposalBatcher.Counts(10, 2));
  }

  @Test
  void aFullEntryDoesNotWaitForTheOneInFlight() {
    var unused =
        List.of(
            batcher.propose(7, command("a", 10)),
            batcher.propose(7, command("b", 400)),
            batcher.propose(7, command("c", 400)));
    assertThat(keys(log)).containsExactly(List.of("a"));

    unused = List.of(batcher.propose(7, command("d", 400)));

    assertThat(keys(log)).containsExactly(List.of("a"), List.of("b", "c"));
    unused = List.of(batcher.propose(7, command("e", 900)));
    assertThat(log).as("no more than the allowed entries are in flight").hasSize(2);
  }

  @Test
  void anEntryIsClosedBeforeItGetsTooLargeAndALargerCommandTravelsAlone() {
    fillSlots();
    var _ =
        List.of(
            batcher.propose(7, command("a", 400)),
            batcher.propose(7, command("b", 400)),
            batcher.propose(7, command("c", 400)),
            batcher.propose(7, command("big", 2_500)),
            batcher.propose(7, command("d", 400)));

    drainLog();

    assertThat(drained)
        .containsExactly(
            List.of("slot0"),
            List.of("slot1"),
            List.of("a", "b"),
            List.of("c"),
            List.of("big"),
            List.of("d"));
  }

  @Test
  void aLightSenderIsNeitherRefusedNorPutBehindTheQueueOfAGreedyOne() {
    fillSlots();
    int queued = 0;
    while (!batcher.propose(7, command("greedy", 400), "greedy").isDone()) {
      queued++;
    }
    assertThat(queued).isGreaterThan(4);

    CompletableFuture<CommandResult> light = batcher.propose(7, command("light", 400), "light");
    drainLog();

    assertThat(light).isCompleted().isNotCompletedExceptionally();
    assertThat(drained.get(2)).containsExactlyInAnyOrder("greedy", "light");
  }

  @Test
  void aCommandThatNoEntryCanHoldIsRefusedBeforeItReachesTheLog() {
    CompletableFuture<CommandResult> result = batcher.propose(7, command("a", 3_000));

    assertRefused(result, Reason.TOO_LARGE, "limit of 3000");
    assertThat(log).isEmpty();
  }

  @Test
  void whileNothingIsAdmittedACommandThatIsTooLargeIsStillRefusedForGood() {
    ProposalBatcher overloaded =
        new ProposalBatcher(
            7,
            OPTIONS,
            shardId -> ProposalException.retryAfter(Reason.OVERLOADED, 5, "flushes are behind"),
            log::add,
            () -> Instant.EPOCH,
            now());

    assertRefused(overloaded.propose(7, command("a", 3_000)), Reason.TOO_LARGE, "limit of 3000");
    assertRefused(overloaded.propose(7, command("a", 10)), Reason.OVERLOADED, "flushes are behind");
    assertThat(log).isEmpty();
  }

  @Test
  void aRetrySharesTheOutcomeOfTheAttemptThatIsStillOnItsWay() {
    fillSlots();
    CompletableFuture<CommandResult> waiting = batcher.propose(7, numbered(1, "a"));
    CompletableFuture<CommandResult> retry = batcher.propose(7, numbered(1, "a"));
    CompletableFuture<CommandResult> other = batcher.propose(7, numbered(2, "b"));
    complete(log.remove(), 1);
    complete(log.remove(), 2);
    assertThat(keys(log)).containsExactly(List.of("a", "b"));
    CompletableFuture<CommandResult> lateRetry = batcher.propose(7, numbered(1, "a"));

    drainLog();

    assertThat(drained).containsExactly(List.of("a", "b"));
    assertThat(List.of(waiting, retry, lateRetry))
        .allSatisfy(one -> assertThat(one).isCompletedWithValue(new Applied(1)));
    assertThat(other).isCompletedWithValue(new Applied(2));
  }

  @Test
  void aRetryAfterTheEndIsACommandAgain() {
    var _ = batcher.propose(7, numbered(1, "a"));
    log.remove().fail(ProposalException.of(Reason.NOT_LEADER, "somebody else leads"));

    assertThat(batcher.propose(7, numbered(1, "a"))).isNotDone();

    assertThat(keys(log)).containsExactly(List.of("a"));
  }

  private static Command numbered(long sequence, String key) {
    Command command = command(key, 10);
    return new Command(
        new SessionStamp(new UUID(0, 7), sequence, 0), command.conditions(), command.mutations());
  }

  @Test
  void tooManyWaitingCommandsAreRefusedWithAHint() {
    fillSlots();
    for (int i = 0; i < 20; i++) {
      assertThat(batcher.propose(7, command("k" + i, 10))).isNotDone();
    }
    CompletableFuture<CommandResult> refused = batcher.propose(7, command("one too many", 10));

    assertRefused(refused, Reason.OVERLOADED, "20 commands");
    assertThatThrownBy(refused::join)
        .cause()
        .isInstanceOfSatisfying(
            ProposalException.class, e -> assertThat(e.retryAfterMillis()).isEqualTo(7));
    drainLog();
    assertThat(batcher.propose(7, command("later", 10))).isNotDone();
  }

  @Test
  void tooManyWaitingBytesAreRefused() {
    fillSlots();
    assertThat(batcher.propose(7, command("a", 2_900))).isNotDone();
    assertThat(batcher.propose(7, command("b", 2_900))).isNotDone();
    assertRefused(batcher.propose(7, command("c", 2_900)), Reason.OVERLOADED, "bytes waiting");
    assertThat(batcher.propose(7, command("d", 100))).isNotDone();
  }

  @Test
  void aFailedEntryFailsItsCommandsAndFreesItsSlot() {
    fillSlots();
    CompletableFuture<CommandResult> first = batcher.propose(7, command("a", 10));
    complete(log.remove(), 1);
    complete(log.remove(), 2);
    CompletableFuture<CommandResult> next = batcher.propose(7, command("b", 10));
    Proposal entry = log.remove();
    entry.markAppended(0);

    entry.fail(ProposalException.unknownOutcome("lost sight", "n2", null));
    entry.fail(ProposalException.of(Reason.CLOSED, "again"));
    complete(entry, 9);

    assertThatThrownBy(first::join)
        .cause()
        .isInstanceOfSatisfying(
            ProposalException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(Reason.UNKNOWN_OUTCOME);
              assertThat(e.maybeApplied()).isTrue();
              assertThat(e.leaderPeerId()).isEqualTo("n2");
            });
    complete(log.remove(), 3);
    assertThat(next).isCompletedWithValue(new Applied(3));
    assertThat(batcher.propose(7, command("c", 10))).isNotDone();
    assertThat(batcher.propose(7, command("d", 1_000))).isNotDone();
    assertThat(batcher.propose(7, command("e", 1_000))).isNotDone();
    assertThat(log).as("its slot was freed once").hasSize(2);
  }

  @Test
  void closingRefusesWhatHasNotLeft() {
    fillSlots();
    CompletableFuture<CommandResult> waiting = batcher.propose(7, command("a", 10));

    batcher.close();

    assertRefused(waiting, Reason.CLOSED, "closed");
    assertRefused(batcher.propose(7, command("b", 10)), Reason.CLOSED, "closed");
    complete(log.remove(), 1);
    assertThat(log).hasSize(1);
  }

  @Test
  void anExecutorThatIsShutDownRefusesCommands() {
    ProposalBatcher dead =
        new ProposalBatcher(
            7,
            OPTIONS,
            shardId -> null,
            log::add,
            () -> Instant.EPOCH,
            new ProposalThreads(
                task -> {
                  throw new RejectedExecutionException();
                },
                (micros, task) -> timer.add(task),
                () -> nanos,
                () -> 0));
    assertRefused(dead.propose(7, command("a", 10)), Reason.CLOSED, "closed");
  }

  @Test
  void theBytesOfAnEntryAreItsCommandsAndItsTime() {
    var _ = batcher.propose(7, command("a", 10));
    Proposal proposal = log.remove();
    ShardEntry decoded = Entries.decode(proposal.bytes());
    assertThat(decoded.leaderMillis())
        .isEqualTo(5_000)
        .isEqualTo(((LogEntry.Commands) proposal.entry()).leaderMillis());
    assertThat(EntryCodec.encode(decoded.commands().get(0)))
        .isEqualTo(EntryCodec.encode(Entries.commands(proposal.entry()).get(0)));
  }

  @Test
  void aLogThatThrowsEndsOnlyTheCommandsOfItsEntry() {
    AtomicBoolean broken = new AtomicBoolean(true);
    ProposalBatcher shaky =
        batcher(proposal -> {
          if (broken.get()) {
            throw new StackOverflowError("of the test");
          }
          log.add(proposal);
        });
    for (int i = 0; i < 2 * OPTIONS.entriesInFlight(); i++) {
      assertThatThrownBy(shaky.propose(7, command("a", 10))::join)
          .cause()
          .isInstanceOfSatisfying(
              ProposalException.class,
              e -> assertThat(e.reason()).isEqualTo(Reason.UNKNOWN_OUTCOME));
    }
    broken.set(false);

    CompletableFuture<CommandResult> next = shaky.propose(7, command("b", 10));

    complete(log.remove(), 1);
    assertThat(next).isCompletedWithValue(new Applied(1));
  }

  @Test
  void aClockBeforeItsEpochWritesEntriesThatFollowersCanRead() {
    ProposalBatcher early =
        new ProposalBatcher(
            7, OPTIONS, shardId -> null, log::add, () -> Instant.ofEpochMilli(-5), now());
    var _ = early.propose(7, command("a", 10));
    assertThat(Entries.decode(log.remove().bytes()).leaderMillis()).isZero();
  }

  @Test
  void aClientTooManyIsToldToComeLater() {
    CompletableFuture<CommandResult> refused = batcher.propose(7, command("a", 10));
    log.remove().complete(List.of(new CommandResult.TooManyClients()), new EntryTimes(0, 0, 0, 0));
    assertRefused(refused, Reason.OVERLOADED, "as many clients as it can");
  }

  @Test
  void aLogThatAnswersWithinTheCallIsFine() {
    AtomicInteger version = new AtomicInteger();
    ProposalBatcher immediate =
        batcher(proposal ->
            complete(proposal, version.addAndGet(Entries.commands(proposal.entry()).size())));
    for (int i = 1; i <= 100; i++) {
      assertThat(immediate.propose(7, command("k", 10))).isCompletedWithValue(new Applied(i));
    }
  }

  @Test
  void manyThreadsShareEntriesAndLoseNothing() throws Exception {
    int threads = 4;
    int each = 2_000;
    ExecutorService pool = Executors.newFixedThreadPool(2);
    ConcurrentLinkedQueue<LogEntry> entries = new ConcurrentLinkedQueue<>();
    ExecutorService raft = Executors.newSingleThreadExecutor();
    ScheduledExecutorService scheduled = Executors.newSingleThreadScheduledExecutor();
    ProposalBatcher shared =
        new ProposalBatcher(
            7,
            ProposalOptions.DEFAULT,
            shardId -> null,
            proposal ->
                raft.execute(() -> {
                  entries.add(EntryCodec.decode(7, proposal.bytes()));
                  complete(proposal, 1);
                }),
            () -> Instant.EPOCH,
            new ProposalThreads(
                pool,
                (micros, task) -> {
                  var _ = scheduled.schedule(task, micros, TimeUnit.MICROSECONDS);
                },
                System::nanoTime,
                () -> 0));
    ExecutorService callers = Executors.newFixedThreadPool(threads);
    List<CompletableFuture<Void>> done = new ArrayList<>();
    for (int t = 0; t < threads; t++) {
      int id = t;
      done.add(
          CompletableFuture.runAsync(
              () -> {
                List<CompletableFuture<CommandResult>> results = new ArrayList<>();
                for (int i = 0; i < each; i++) {
                  results.add(shared.propose(7, command(id + "-" + i, 10)));
                }
                results.forEach(CompletableFuture::join);
              },
              callers));
    }
    CompletableFuture.allOf(done.toArray(CompletableFuture[]::new)).get();

    List<String> all = entries.stream().flatMap(e -> keys(e).stream()).toList();
    assertThat(all).hasSize(threads * each).doesNotHaveDuplicates();
    for (int t = 0; t < threads; t++) {
      String prefix = t + "-";
      List<String> mine = all.stream().filter(key -> key.startsWith(prefix)).toList();
      for (int i = 0; i < each; i++) {
        assertThat(mine.get(i)).isEqualTo(prefix + i);
      }
    }
    long total = (long) threads * each;
    assertThat(shared.counts().commands()).isEqualTo(total);
    assertThat(shared.counts().entries()).isEqualTo(entries.size()).isLessThan(total);
    for (ExecutorService service : List.of(pool, raft, callers, scheduled)) {
      service.shutdown();
    }
  }
}
