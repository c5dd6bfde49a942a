package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.group.ApplyLag;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HoldingSinkTest extends BatcherFixture {
  private static final Duration LIMIT = Duration.ofMillis(500);

  private long rate = ApplyLag.UNLIMITED;
  private int questions;
  private final HoldingSink sink = new HoldingSink(log::add, () -> rate, () -> questions++, now());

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
            log::add,
            () -> rate,
            () -> {},
            new ProposalThreads(tasks::add, (micros, task) -> {}, () -> 0, () -> 0));
    HoldingSink.Lease first = slow.hold(LIMIT);
    append(slow, "a");
    first.end();
    append(slow, "b");
    var unused = slow.hold(LIMIT);
    tasks.remove().run();
    assertThat(log).isEmpty();

    slow.close();
    tasks.remove().run();
    assertThat(keys(log)).hasToString("[[a], [b]]");
  }

  @Test
  void aPacedEntryHoldsTheNextBackByItsSizeAndTheNewestRate() {
    rate = 1;
    append(sink, "a");
    append(sink, "b");
    rate = 4L * log.element().bytes().length;
    awaitEntries(2);

    assertThat(Duration.ofNanos(nanos)).hasMillis(250);
    assertThat(questions).isPositive();
  }

  @Test
  void followersThatApplyNothingDoNotStopTheLog() {
    rate = 0;
    append(sink, "a");
    append(sink, "b");
    awaitEntries(2);

    assertThat(Duration.ofNanos(nanos)).hasSeconds(3);
  }

  @Test
  void aCloseEndsThePacing() {
    rate = 0;
    List.of("a", "b", "c").forEach(key -> append(sink, key));

    sink.close();

    assertThat(log).hasSize(3);
  }

  private void awaitEntries(int count) {
    while (log.size() < count) {
      timer.remove().run();
    }
  }
}
