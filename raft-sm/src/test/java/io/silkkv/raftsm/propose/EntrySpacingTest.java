package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.options.ProposalOptions;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Batchers that share a volume, in virtual time. Their logs end each entry within a millisecond.
 */
class EntrySpacingTest {
  private static final long MILLI = 1_000_000;
  private static final int SECONDS = 10;
  private static final ProposalOptions OPTIONS =
      new ProposalOptions(2, 1, Integer.MAX_VALUE, 100_000, 300_000, 2_000, 600_000, 0, 7);

  private record Timer(long due, Runnable task) {}

  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::due));
  private final EntrySpacing spacing = new EntrySpacing();
  private final Map<Long, Long> entries = new HashMap<>();
  private final Map<Long, Long> longestMillis = new HashMap<>();
  private long now;

  private void after(int micros, Runnable task) {
    timers.add(new Timer(now + micros * 1_000L, task));
  }

  private void repeat(int perSecond, Runnable task) {
    after(
        1_000_000 / perSecond,
        () -> {
          task.run();
          repeat(perSecond, task);
        });
  }

  private void lead(long group, int putsPerSecond, int valueBytes) {
    ProposalSink log =
        proposal -> {
          entries.merge(group, 1L, Long::sum);
          after(900, () -> BatcherFixture.complete(proposal, 1));
        };
    var threads =
        new ProposalThreads(
            Runnable::run, this::after, () -> now, () -> 0, () -> null, spacing::nanos);
    var batcher = new ProposalBatcher(7, OPTIONS, shard -> null, log, () -> Instant.EPOCH, threads);
    Command put = BatcherFixture.command("key", valueBytes);
    repeat(
        putsPerSecond,
        () -> {
          long sent = now;
          var _ =
              batcher
                  .propose(7, put)
                  .thenRun(() -> longestMillis.merge(group, (now - sent) / MILLI, Math::max));
        });
  }

  /** Returns the entries per second of all groups, after a first second. */
  private long run(long budget) {
    repeat(10, () -> spacing.update(budget, Map.copyOf(entries), now));
    long before = runFor(1);
    return (runFor(SECONDS) - before) / SECONDS;
  }

  private long runFor(int seconds) {
    long end = now + seconds * 1_000L * MILLI;
    while (now < end) {
      Timer next = timers.remove();
      now = next.due();
      next.task().run();
    }
    return entries.values().stream().mapToLong(Long::longValue).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 20})
  void allGroupsTogetherStayWithinTheBudget(int groups) {
    for (int group = 0; group < groups; group++) {
      lead(group, 900 / groups, 10);
    }

    assertThat(run(300)).isBetween(280L, 303L);
    assertThat(longestMillis.values())
        .hasSize(groups)
        .allMatch(millis -> millis <= groups * 1_000 / 300 + 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_200})
  void nobodyWaitsBelowTheLimitOrWithoutOne(int budget) {
    lead(1, 800, 10);
    lead(2, 100, 10);

    assertThat(run(budget)).isBetween(899L, 901L);
    assertThat(longestMillis.values()).containsOnly(0L);
  }

  @Test
  void aBusyGroupGetsWhatQuietGroupsAndFollowersLeave() {
    lead(1, 900, 10);
    lead(2, 20, 10);
    repeat(60, () -> entries.merge(3L, 1L, Long::sum));

    assertThat(run(300)).isBetween(270L, 300L);
    assertThat(longestMillis).containsEntry(2L, 0L);
  }

  @Test
  void fullEntriesAreNotHeld() {
    lead(1, 100, OPTIONS.entryBytes());

    assertThat(run(20)).isBetween(99L, 101L);
  }
}
