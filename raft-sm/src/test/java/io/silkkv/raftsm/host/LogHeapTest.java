package io.silkkv.raftsm.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class LogHeapTest {
  private static final int MIB = 1 << 20;

  private final RaftProperties properties = new RaftProperties();

  private LogHeap heap(long bytes, int expectedGroups) {
    return new LogHeap(properties, 8 * MIB, bytes, expectedGroups);
  }

  private long fileBytes() {
    return RaftServerConfigKeys.Log.segmentSizeMax(properties).getSize();
  }

  @Test
  void theNewestEntriesOfAllGroupsTakeAQuarterOfTheHeap() {
    for (int groups = 1; groups <= 100; groups++) {
      assertThat(2L * groups * heap(1L << 30, 1).fileBytes(groups))
          .as("%d groups", groups)
          .isLessThanOrEqualTo(256L * MIB);
    }
    assertThat(heap(256L * MIB, 1).fileBytes(4)).isEqualTo(8 * MIB);
    assertThat(heap(256L * MIB, 1).fileBytes(32)).isEqualTo(MIB);
    assertThat(heap(256L * MIB, 1).fileBytes(1_000)).isEqualTo(MIB / 2);
  }

  @Test
  void groupsThatWillComeAreCountedFromTheStart() {
    LogHeap heap = heap(256L * MIB, 32);
    heap.shareAmong(1);
    assertThat(fileBytes()).isEqualTo(MIB);
    heap.shareAmong(64);
    assertThat(fileBytes()).isEqualTo(MIB / 2);
    assertThat(RaftServerConfigKeys.Log.segmentCacheSizeMax(properties).getSize()).isEqualTo(MIB);
  }
}
