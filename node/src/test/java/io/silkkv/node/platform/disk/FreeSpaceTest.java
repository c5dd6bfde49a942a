package io.silkkv.node.platform.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreeSpaceTest {
  private static final long GIB = 1L << 30;

  @Test
  void aVolumeIsFullBelowItsReserveAndHasSpaceAgainWithHalfAsMuchMore() {
    FreeSpace space = new FreeSpace(1_000);
    assertThat(space.isFull(1_000, 10_000)).isFalse();
    assertThat(space.isFull(999, 10_000)).isTrue();
    assertThat(space.isFull(1_499, 10_000)).isTrue();
    assertThat(space.isFull(1_500, 10_000)).isFalse();
    assertThat(space.isFull(1_000, 10_000)).isFalse();
    assertThat(space.isFull(0, 10_000)).isTrue();
  }

  @Test
  void theReserveIsATwentiethOfTheVolumeAtMostAGibibyteOrWhatTheSettingSays() {
    assertThat(new FreeSpace(-1).reserve(2 * GIB)).isEqualTo(2 * GIB / 20);
    assertThat(new FreeSpace(-1).reserve(1_000 * GIB)).isEqualTo(GIB);
    assertThat(new FreeSpace(7).reserve(2 * GIB)).isEqualTo(7);
    assertThat(new FreeSpace(0).isFull(0, GIB)).isFalse();
  }
}
