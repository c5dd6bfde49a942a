package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HoldingSinkTest extends BatcherFixture {
  private static final Duration LIMIT = Duration.ofMillis(500);

  private final HoldingSink sink = new HoldingSink(log::add, now());

  /** Each batcher has an entry in flight of its own. */
  private void append(HoldingSink to, String key) {
    propose(batcher(to), key);
  }

  @Test
  void entriesWaitUntilTheLastLeaseEnds() {
    append(sink, "before");
    HoldingSink.Lease first = sink.hold(LIMIT);
    append(sink, "a");
    HoldingSink.Lease second = sink.hold(LIMIT);
    assertThat(first.end()).isTrue();
    append(sink, "b");
    assertThat(log).hasSize(1);

    assertThat(second.end()).isTrue();
    append(sink, "after");
    assertThat(keys(log)).hasToString("[[before], [a], [b], [after]]");
  }

  @Test
  void aLeaseEndsByItselfAndSaysSo() {
    HoldingSink.Lease lease = sink.hold(LIMIT);
    append(sink, "a");
    timer.remove().run();

    assertThat(nanos).isEqualTo(LIMIT.toNanos());
    assertThat(log).hasSize(1);
    assertThat(lease.end()).isFalse();
  }

  @Test
  void aLateDrainKeepsTheOrderAndRespectsANewLease() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    var slow =
        new HoldingSink(
            log::add, new ProposalThreads(tasks::add, (micros, task) -> {}, () -> 0, () -> 0));
    HoldingSink.Lease first = slow.hold(LIMIT);
    append(slow, "a");
    first.end();
    append(slow, "b");
    var _ = slow.hold(LIMIT);
    tasks.remove().run();
    assertThat(log).isEmpty();

    slow.close();
    tasks.remove().run();
    assertThat(keys(log)).hasToString("[[a], [b]]");
  }
}
