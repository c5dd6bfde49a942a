package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A batcher whose log and timers are stepped by the test, without threads. */
abstract class BatcherFixture {
  static final int ALL_SMALL = Integer.MAX_VALUE;

  static final ProposalOptions OPTIONS =
      new ProposalOptions(2, 1, ALL_SMALL, 1_000, 3_000, 20, 6_000, 0, 7);

  /** Entries that the log has taken, oldest first. */
  final ArrayDeque<Proposal> log = new ArrayDeque<>();

  /** Tasks that wait for their time, oldest first. */
  final ArrayDeque<Runnable> timer = new ArrayDeque<>();

  long nanos;

  final ProposalBatcher batcher = batcher(log::add);

  static void propose(ProposalBatcher to, String... keys) {
    for (String key : keys) {
      var _ = to.propose(7, command(key, 10));
    }
  }

  final List<List<String>> drained = new ArrayList<>();

  void drainLog() {
    while (!log.isEmpty()) {
      drained.add(keys(log.peek().entry()));
      complete(log.remove(), 1);
    }
  }

  void fillSlots() {
    var _ =
        List.of(
            batcher.propose(7, command("slot0", 10)), batcher.propose(7, command("slot1", 1_000)));
    assertThat(log).hasSize(2);
  }

  ProposalBatcher batcher(ProposalSink sink) {
    return batcher(OPTIONS, sink);
  }

  ProposalBatcher batcher(ProposalOptions options, ProposalSink sink) {
    return new ProposalBatcher(
        7, options, shardId -> null, sink, () -> Instant.ofEpochMilli(5_000), now());
  }

  /** Whoever asks does the work; timers wait in {@link #timer}. */
  ProposalThreads now() {
    return new ProposalThreads(
        Runnable::run,
        (micros, task) -> timer.add(() -> runAfter(micros, task)),
        () -> nanos,
        () -> 0);
  }

  void runAfter(int micros, Runnable task) {
    nanos += micros * 1_000L;
    task.run();
  }

  static Command command(String key, int valueBytes) {
    return Command.of(new WriteBatch().put(Slice.utf8(key), Slice.wrap(new byte[valueBytes])));
  }

  /** For a {@link LaneState}, which only counts them. */
  static List<QueuedCommand> queued(int count) {
    var command = new RoutedCommand(7, command("k", 0));
    return Collections.nCopies(count, new QueuedCommand(command, new byte[0], null, null, 0));
  }

  /** Ends an entry as the state machine would; versions start with the given one. */
  static void complete(Proposal proposal, long firstVersion) {
    List<CommandResult> results = new ArrayList<>();
    for (int i = 0; i < Entries.commands(proposal.entry()).size(); i++) {
      results.add(new Applied(firstVersion + i));
    }
    proposal.complete(results, new EntryTimes(0, 0, 0, 0));
  }

  static List<List<String>> keys(Iterable<Proposal> proposals) {
    List<List<String>> keys = new ArrayList<>();
    proposals.forEach(proposal -> keys.add(keys(proposal.entry())));
    return keys;
  }

  static List<String> keys(LogEntry entry) {
    return Entries.commands(entry).stream()
        .map(command -> command.mutations().mutations().get(0).key().toUtf8())
        .toList();
  }

  static void assertRefused(
      CompletableFuture<CommandResult> result, Reason reason, String message) {
    assertThatThrownBy(result::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            ProposalException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(reason);
              assertThat(e.maybeApplied()).isFalse();
            });
  }
}
