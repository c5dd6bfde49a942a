package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.Backlog;
import io.silkkv.raftsm.Caller;
import io.silkkv.raftsm.group.ApplyLag;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedSinkTest extends BatcherFixture {
  private static final Caller RENEWER =
      new Caller() {
        @Override
        public Object sender() {
          return this;
        }

        @Override
        public boolean renews() {
          return true;
        }

        @Override
        public long deadlineNanos() {
          return Long.MAX_VALUE;
        }

        @Override
        public boolean hasTime(long nowNanos, Backlog.Forecast queue) {
          return true;
        }

        @Override
        public boolean claim() {
          return true;
        }
      };

  private long rate = ApplyLag.UNLIMITED;
  private long millis;
  private int questions;
  private final HoldingSink holds = new HoldingSink(log::add, now());
  private final PacedSink sink = new PacedSink(holds, () -> rate, () -> questions++, now());

  /** Each of its entries has a later time than the one before. */
  private final ProposalBatcher writers =
      new ProposalBatcher(
          7, OPTIONS, shardId -> null, sink, () -> Instant.ofEpochMilli(++millis), now());

  /** Each batcher has an entry in flight of its own. */
  private void append(PacedSink to, String key) {
    propose(batcher(to), key);
  }

  private void renew(ProposalBatcher at, String key) {
    var unused = at.propose(7, command(key, 10), RENEWER, RENEWER);
  }

  @Test
  void aRenewalPassesPacedEntriesAndTheCommandsBehindThem() {
    rate = 0;
    propose(writers, "first");
    complete(log.remove(), 1);
    propose(writers, "paced", "queued");

    renew(writers, "lock");

    assertThat(keys(log)).hasToString("[[lock]]");
    assertThat(nanos).isZero();
    awaitEntries(2);
    assertThat(log.stream().map(each -> each.entry().leaderMillis())).isSorted();
  }

  @Test
  void renewalsShareEntriesWithOtherWritesWhileNothingIsPaced() {
    propose(writers, "first", "second");
    renew(writers, "lock");
    drainLog();

    assertThat(drained).hasSize(2);
    assertThat(drained.get(1)).containsExactlyInAnyOrder("second", "lock");
  }

  @Test
  void renewalsHaveAPaceOfTheirOwn() {
    rate = 0;
    renew(batcher(sink), "a");
    renew(batcher(sink), "b");
    assertThat(log).hasSize(1);

    awaitEntries(2);
    assertThat(Duration.ofNanos(nanos)).isLessThan(Duration.ofMillis(1));
  }

  @Test
  void aRenewalWaitsForAHold() {
    rate = 0;
    HoldingSink.Lease backup = holds.hold();
    renew(writers, "lock");
    assertThat(log).isEmpty();

    backup.end();
    assertThat(log).hasSize(1);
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
