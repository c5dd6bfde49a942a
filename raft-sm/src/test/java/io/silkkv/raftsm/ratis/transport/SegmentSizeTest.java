package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SegmentSizeTest {
  private static final long USUAL = 8 << 20;

  private long segmentBytes = USUAL;
  private final SegmentSize size = new SegmentSize(USUAL, bytes -> segmentBytes = bytes);

  @Test
  void aSegmentHasNoMoreSmallEntriesThanItWouldHaveOf512Bytes() {
    size.follow(1_000, 0);
    size.follow(2_000, 16_000);
    assertThat(segmentBytes / (16 + 48)).isEqualTo(USUAL / 512);

    size.follow(3_000, 16_000 + 1_000 * 1_024);
    assertThat(segmentBytes).isEqualTo(USUAL);
  }

  @Test
  void aCheckpointSaysNothingAboutEntries() {
    size.follow(1_000, 500_000);
    size.follow(9_000_000, 500_000);
    assertThat(segmentBytes).isEqualTo(USUAL);
  }
}
