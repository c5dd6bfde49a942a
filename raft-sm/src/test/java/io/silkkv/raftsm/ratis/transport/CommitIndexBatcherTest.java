package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitIndexBatcherTest {
  private static final long MILLI = 1_000_000;

  private final CommitIndexBatcher commits = new CommitIndexBatcher();

  @Test
  void aCommitIsHeldBackForTwentyMilliseconds() {
    assertThat(commits.limit(5, -1, 0)).isEqualTo(5);
    assertThat(commits.limit(9, -1, 19 * MILLI)).isEqualTo(5);
    assertThat(commits.limit(10, -1, 20 * MILLI)).isEqualTo(10);
  }

  @Test
  void whatAReadWaitsForIsToldAtOnce() {
    assertThat(commits.limit(5, -1, 0)).isEqualTo(5);
    assertThat(commits.limit(7, 6, MILLI)).isEqualTo(7);
    assertThat(commits.limit(8, 6, 2 * MILLI)).isEqualTo(7);
  }

  @Test
  void aCommitGetsARequestOfItsOwnOnlyAfterTwentyMillisecondsWithoutAny() {
    assertThat(commits.nanosLeft(0)).isEqualTo(20 * MILLI);
    assertThat(commits.nanosLeft(15 * MILLI)).isEqualTo(5 * MILLI);
    assertThat(commits.limit(5, -1, 19 * MILLI)).isEqualTo(5);
    assertThat(commits.nanosLeft(22 * MILLI)).isEqualTo(20 * MILLI);
    assertThat(commits.nanosLeft(42 * MILLI)).isZero();
  }
}
