package io.silkkv.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class LogHeapTest {
  private static final int MIB = 1 << 20;

  private final RaftProperties properties = new RaftProperties();

  private LogHeap heap(long bytes, int expectedGroups) {
    return new LogHeap(properties, 8 * MIB, bytes, expectedGroups, "n1");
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
    assertThat(fileBytes()).isBetween(MIB * 7L / 8, (long) MIB);
    heap.shareAmong(64);
    assertThat(fileBytes()).isBetween(MIB * 7L / 16, MIB / 2L);
    assertThat(RaftServerConfigKeys.Log.segmentCacheSizeMax(properties).getSize())
        .isEqualTo(2 * fileBytes());
  }

  @Test
  void nodesBeginNewFilesAtDifferentEntries() {
    long before = 0;
    for (String peer : List.of("n1", "n2", "n3")) {
      new LogHeap(properties, 8 * MIB, 256L * MIB, 1, peer).shareAmong(1);
      assertThat(fileBytes()).isBetween(7L * MIB, 8L * MIB).isNotCloseTo(before, within(16L << 10));
      before = fileBytes();
    }
  }
}
