package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitNewsTest {
  private static final long MILLI = 1_000_000;
  private static final long PROVEN = 100;

  private long applied = 5;
  private long committed = 5;
  private final CommitNews news = new CommitNews(() -> applied, () -> committed);

  private long withEntries(long leaders, long now) {
    applied = leaders;
    committed = leaders;
    return news.announce(PROVEN, false, now);
  }

  @Test
  void aCommitIsHeldBackForTwentyMilliseconds() {
    assertThat(withEntries(5, 0)).isEqualTo(5);
    assertThat(withEntries(9, 19 * MILLI)).isEqualTo(5);
    assertThat(withEntries(10, 20 * MILLI)).isEqualTo(10);
  }

  @Test
  void whatAReadWaitsForIsToldAtOnce() {
    assertThat(withEntries(5, 0)).isEqualTo(5);
    news.owe(6);
    assertThat(withEntries(7, MILLI)).isEqualTo(7);
    assertThat(withEntries(8, 2 * MILLI)).isEqualTo(7);
  }

  @Test
  void aRequestAnnouncesOnlyWhatItProvesAndTheLeaderHasApplied() {
    committed = 9;

    assertThat(news.announce(PROVEN, true, 0)).isEqualTo(5);
    assertThat(news.announce(0, false, 0)).as("the first entries of a log").isZero();
    assertThat(news.announce(-1, true, 0)).as("a heartbeat without a previous entry").isNegative();
  }

  @Test
  void forWatchersACommitGetsAHeartbeatAfterTwentyMillisecondsWithoutAnyRequest() {
    assertThat(withEntries(5, 0)).isEqualTo(5);
    committed = 6;
    assertThat(news.nanosUntilDue(() -> false, 0)).isEqualTo(Long.MAX_VALUE);

    assertThat(news.nanosUntilDue(() -> true, 0)).isEqualTo(20 * MILLI);
    assertThat(news.nanosUntilDue(() -> true, 15 * MILLI)).isEqualTo(5 * MILLI);
    assertThat(news.announce(PROVEN, false, 19 * MILLI)).isEqualTo(5);
    assertThat(news.nanosUntilDue(() -> true, 22 * MILLI)).isEqualTo(20 * MILLI);

    assertThat(news.nanosUntilDue(() -> true, 42 * MILLI)).isEqualTo(CommitNews.APPLY_POLL_NANOS);
    applied = 6;
    assertThat(news.nanosUntilDue(() -> true, 43 * MILLI)).isZero();
    assertThat(news.announce(PROVEN, true, 43 * MILLI)).isEqualTo(6);
    assertThat(news.isOwed(() -> true)).isFalse();
  }
}
