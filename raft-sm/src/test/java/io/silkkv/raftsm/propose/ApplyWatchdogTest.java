package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.command.Entries;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyWatchdogTest extends BatcherFixture {
  private long committed;
  private long applied;
  private final ProposalBatcher watched =
      batcher(
          new ApplyWatchdog(log::add, () -> committed, () -> applied, () -> Instant.EPOCH, now()));

  @Test
  void aMissedCommitGetsOneEmptyEntryAndTheBatchStaysWhole() {
    propose(watched, "a", "b");
    committed++;
    check(2);
    assertThat(keys(log)).containsExactly(List.of("a"), List.of());
    assertThat(Entries.decode(log.getLast().bytes()).commands()).isEmpty();

    check(20);
    propose(watched, "c");
    drainLog();
    assertThat(drained).containsExactly(List.of("a"), List.of(), List.of("b", "c"));
  }

  @Test
  void neitherASlowCommitNorASlowApplyAddsAnEntry() {
    propose(watched, "a", "b");
    check(20);
    committed++;
    log.element().markApplying();
    check(20);
    assertThat(keys(log)).containsExactly(List.of("a"));
  }

  @Test
  void steadyWritesShareOneTimerAndAnIdleShardHasNone() {
    for (int i = 0; i < 20; i++) {
      propose(watched, "a");
      committed++;
      check(1);
      applied++;
      complete(log.remove(), 1);
      assertThat(log).isEmpty();
      assertThat(timer).hasSize(1);
    }
    check(2);
    assertThat(timer).isEmpty();
  }

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      timer.remove().run();
    }
  }
}
