package io.silkkv.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.ratis.log.LogSyncs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryClockTest {
  private long now;
  private long committed;
  private final List<Long> durations = new ArrayList<>();
  private final LogSyncs syncs = new LogSyncs(() -> now, durations::add);
  private final EntryClock clock = new EntryClock(syncs, () -> committed, () -> now);

  private void sync(long index, long from, long to) {
    now = from;
    syncs.began();
    now = to;
    syncs.ended(index);
  }

  private EntryTimes apply(long index, long appended, long from, long to) {
    now = from;
    clock.applying(index);
    now = to;
    return clock.applied(index, appended);
  }

  @Test
  void anEntryGetsTheTimeOfTheSyncThatCoveredIt() {
    sync(1_001, 11, 20);
    sync(1_002, 21, 25);
    committed = 1_000;
    assertThat(apply(1_000, 10, 30, 32)).isEqualTo(new EntryTimes(10, 20, 30, 32));
    committed = 1_001;
    assertThat(apply(1_001, 11, 40, 41)).isEqualTo(new EntryTimes(11, 20, 40, 41));
    committed = 1_002;
    assertThat(apply(1_002, 15, 50, 51)).isEqualTo(new EntryTimes(15, 25, 50, 51));
    assertThat(durations).containsExactly(9L, 4L);
  }

  @Test
  void waitingBehindASlowApplyIsNotTakenForReplication() {
    sync(1, 10, 20);
    sync(2, 35, 40);
    committed = 2;
    assertThat(apply(1, 10, 30, 500)).isEqualTo(new EntryTimes(10, 20, 30, 500));
    assertThat(apply(2, 34, 501, 502)).isEqualTo(new EntryTimes(34, 40, 40, 502));
  }

  @Test
  void anIndexThatIsWrittenAgainAfterATruncationGetsItsNewTime() {
    sync(9, 10, 20);
    sync(5, 101, 110);
    committed = 5;
    assertThat(apply(5, 100, 120, 121)).isEqualTo(new EntryTimes(100, 110, 120, 121));
  }
}
