package io.silkkv.node.serve.rpc.read;

import static io.silkkv.node.serve.rpc.Requests.scan;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.ReadView;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.cluster.map.MemoryEngine;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.node.serve.rpc.TestCluster;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScanPagesTest {
  private final MemoryEngine engine = new MemoryEngine();
  private final AtomicLong clock = new AtomicLong();
  private final ScanPages pages = new ScanPages(TestCluster.options(), clock::get);
  private final Shard shard =
      ShardMap.initial(new UUID(1, 2), List.of(new NodeInfo("n1", "h:1", "", "")), List.of())
          .shards()
          .get(0);

  @BeforeEach
  void fill() {
    for (int i = 0; i < 40_000; i++) {
      engine.put("k" + (100_000 + i), "v".repeat(60));
    }
  }

  @Test
  void aPageHasTheDefaultSizeWhenTheCallerDoesNotSay() {
    ScanPage page = read(scan("", ""));

    assertThat(page.getMore()).isTrue();
    assertThat(bytesOf(page)).isBetween(256L << 10, (256L << 10) + 100);
  }

  @Test
  void aCallerMayAskForLessAndForNotTooMuchMore() {
    assertThat(bytesOf(read(scan("", "").toBuilder().setPageBytes(1000).build())))
        .isBetween(1000L, 1100L);
    ScanPage greedy = read(scan("", "").toBuilder().setPageBytes(-1).build());
    assertThat(greedy.getEntriesCount()).isEqualTo(8192);
  }

  @Test
  void aPageHasABoundedNumberOfEntries() {
    ScanPage page = read(scan("", "").toBuilder().setKeysOnly(true).setPageBytes(1 << 20).build());

    assertThat(page.getEntriesCount()).isEqualTo(8192);
    assertThat(page.getResumeKey()).isEqualTo(ByteString.copyFromUtf8("k108192"));
  }

  @Test
  void aPageThatTakesTooLongIsSentAsItIs() {
    ScanPages slow = new ScanPages(TestCluster.options(), () -> clock.addAndGet(5_000_000));
    ScanPage page = whole(begin(slow, scan("", "")));

    assertThat(page.getEntriesCount()).isBetween(1, 5);
    assertThat(page.getMore()).isTrue();
  }

  @Test
  void aCountGoesOnFromPageToPageInBothDirections() {
    ScanPages slow = new ScanPages(TestCluster.options(), () -> clock.addAndGet(5_000_000));
    for (boolean reverse : new boolean[] {false, true}) {
      ScanRequest.Builder rest =
          scan("k100010", "k100050").toBuilder().setCount(true).setReverse(reverse);
      long total = 0;
      ScanPage page;
      do {
        page = whole(begin(slow, rest.build()));
        assertThat(page.getEntriesCount()).isZero();
        assertThat(page.getCount()).isBetween(1L, 5L);
        total += page.getCount();
        rest = reverse ? rest.setEnd(page.getResumeKey()) : rest.setStart(page.getResumeKey());
      } while (page.getMore());
      assertThat(total).isEqualTo(40);
    }
  }

  @Test
  void anEntryLargerThanAPageIsAPage() {
    engine.put("a", "x".repeat(2 << 20));

    ScanPage page = read(scan("", ""));

    assertThat(page.getEntriesCount()).isEqualTo(1);
    assertThat(page.getResumeKey()).isEqualTo(ByteString.copyFromUtf8("k100000"));
  }

  @Test
  void anUnsignedLimitIsNotTakenForNegative() {
    ScanPage page = read(scan("k139990", "").toBuilder().setLimit(-1).build());

    assertThat(page.getEntriesCount()).isEqualTo(10);
    assertThat(page.getMore()).isFalse();
  }

  @Test
  void othersMayGoFirstAfterEachSliceAndTheStateStaysThatOfTheBeginning() {
    try (PageRead page = begin(pages, scan("", ""))) {
      assertThat(page.readOn()).isNull();
      engine.put("k100100", "changed");
      int stretches = 1;
      ScanPage read = page.readOn();
      while (read == null) {
        stretches++;
        read = page.readOn();
      }
      // 256 KiB in stretches of 1000 bytes, and a bit more for the last entry of each.
      assertThat(stretches).isBetween(240, 262);
      assertThat(read.getEntries(100).getValue().toStringUtf8()).isEqualTo("v".repeat(60));
    }
    assertThat(engine.openViews).hasValue(0);
  }

  @Test
  void aSliceEndsWhenItsTimeIsOver() {
    ScanPages slow = new ScanPages(TestCluster.options(), () -> clock.addAndGet(400_000));
    try (PageRead page = begin(slow, scan("", ""))) {
      assertThat(page.readOn()).isNull();
      int stretches = 1;
      while (page.readOn() == null) {
        stretches++;
      }
      assertThat(stretches).as("of 1 ms, in a page of 20 ms").isBetween(5, 20);
    }
  }

  @Test
  void aSliceHasTheConfiguredTime() {
    assertThat(stretchesOfAPage()).isGreaterThan(10);
    assertThat(stretchesOfAPage("requests.scan-micros=8ms")).isEqualTo(3);
  }

  /** The page has 20 ms, and each reading of the clock takes a tenth of a millisecond. */
  private int stretchesOfAPage(String... settings) {
    var slow =
        new ScanPages(NodeOptions.rpc(Configs.with(settings)), () -> clock.addAndGet(100_000));
    try (PageRead page = begin(slow, scan("", ""))) {
      int stretches = 1;
      while (page.readOn() == null) {
        stretches++;
      }
      return stretches;
    }
  }

  @Test
  void waitsDoNotEndAPageWhileItsCallHasTime() {
    assertThat(stretchesOfAPageThatWaits(0)).isEqualTo(1);
    assertThat(stretchesOfAPageThatWaits(800)).isEqualTo(5);
    assertThat(stretchesOfAPageThatWaits(60_000)).isEqualTo(11);
  }

  /** Each stretch is followed by a wait of 50 ms. */
  private int stretchesOfAPageThatWaits(long timeoutMillis) {
    try (PageRead page = begin(pages, scan("", ""))) {
      page.waitWithin(clock.get() + timeoutMillis * 1_000_000);
      int stretches = 0;
      for (; page.readOn() == null; stretches++) {
        clock.addAndGet(50_000_000);
      }
      return stretches;
    }
  }

  private ScanPage read(ScanRequest request) {
    return whole(begin(pages, request));
  }

  private PageRead begin(ScanPages reader, ScanRequest request) {
    ReadView view = engine.view();
    return reader.begin(view, view::close, expiresAt -> 0, request, shard);
  }

  private static ScanPage whole(PageRead reading) {
    try (reading) {
      ScanPage page = reading.readOn();
      while (page == null) {
        page = reading.readOn();
      }
      return page;
    }
  }

  private static long bytesOf(ScanPage page) {
    return page.getEntriesList().stream()
        .mapToLong(entry -> entry.getKey().size() + entry.getValue().size())
        .sum();
  }
}
