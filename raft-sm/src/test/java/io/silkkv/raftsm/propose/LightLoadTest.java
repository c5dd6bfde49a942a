package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.ProposalOptions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LightLoadTest extends BatcherFixture {
  private static final ProposalOptions WAITING =
      new ProposalOptions(4, 1, ALL_SMALL, 1_000, 3_000, 20, 6_000, 8_000, 7);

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
            plain.executor(), plain.timer(), plain.nanoTime(), () -> 0, () -> loop::add);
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

  private void loneCallers(ProposalBatcher through) {
    for (int i = 0; i < 32; i++) {
      propose(through, "lone");
      drainLog();
    }
  }
}
