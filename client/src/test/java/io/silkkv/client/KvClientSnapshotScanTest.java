package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Entry;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One shard of keys "a" to "f", an entry a page; the view is kept by n2, which does not lead. */
class KvClientSnapshotScanTest {
  private static final PinnedView VIEW = PinnedView.newBuilder().setNodeId("n2").setId(-7).build();
  private static final PinnedView OTHER_VIEW = VIEW.toBuilder().setId(8).build();

  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client = cluster.client().build();
  private final List<ScanRequest> pages = new CopyOnWriteArrayList<>();
  private final List<String> nodes = new CopyOnWriteArrayList<>();
  private final Map<Long, String> released = new ConcurrentHashMap<>();
  private final List<PinnedView> renewed = new CopyOnWriteArrayList<>();
  private volatile boolean expired;

  @BeforeEach
  void script() {
    client.put("x", "1");
    cluster.script((node, call) -> {
      if (call.hasReleaseView()) {
        released.put(call.getReleaseView().getView().getId(), node.id());
        return StreamReply.newBuilder().setReleaseView(ReleaseViewResponse.getDefaultInstance());
      }
      return call.hasScan() ? answer(node.id(), call) : null;
    });
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private StreamReply.Builder answer(String node, StreamCall call) {
    ScanRequest request = call.getScan();
    if (!request.getEnd().isEmpty() && request.getEnd().equals(request.getStart())) {
      renewed.add(request.getView());
      return StreamReply.newBuilder().setScan(ScanPage.getDefaultInstance());
    }
    pages.add(request);
    nodes.add(node);
    if (expired && request.hasView()) {
      return StreamReply.newBuilder()
          .setError(KvErrors.refused(Reason.VIEW_EXPIRED, "it was too slow"));
    }
    int at = request.getStart().isEmpty() ? 'a' : request.getStart().byteAt(0);
    ScanPage.Builder page =
        ScanPage.newBuilder()
            .addEntries(Entry.newBuilder().setKey(key(at)).setValue(key(at)).setVersion(1));
    if (at < 'f') {
      page.setMore(true).setResumeKey(key(at + 1));
      if (request.getPin()) {
        // A scan with an end has a view of its own.
        page.setView(request.getEnd().isEmpty() ? VIEW : OTHER_VIEW).setLeaseMillis(1000);
      }
    }
    return StreamReply.newBuilder().setScan(page);
  }

  private static ByteString key(int letter) {
    return ByteString.copyFromUtf8(Character.toString(letter));
  }

  @Test
  void eachPageAfterTheFirstNamesTheViewAtTheNodeThatKeepsIt() {
    try (KvScan scan = client.scan(ScanOptions.all().snapshot())) {
      assertThat(scan.stream().map(KvEntry::keyText)).containsExactly("a", "b", "c", "d", "e", "f");
    }
    assertThat(pages).hasSize(6).allMatch(ScanRequest::getPin);
    assertThat(pages.get(0).hasView()).isFalse();
    assertThat(pages.subList(1, 6)).allMatch(page -> page.getView().equals(VIEW));
    assertThat(pages.subList(1, 6)).allMatch(page -> page.getHeader().getShardId() == 0);
    assertThat(nodes.subList(1, 6)).containsOnly("n2");
    assertThat(released).as("it ended with the shard").isEmpty();
  }

  @Test
  void aPausedScanIsRenewedOnlyIfItAskedForThatOrItsReaderGoesOn() {
    try (KvScan idle = client.scan(ScanOptions.all().snapshot());
        KvScan kept = client.scan(ScanOptions.range("a", "z").snapshotUntilClosed())) {
      assertThat(idle.hasNext()).isTrue();
      assertThat(kept.hasNext()).isTrue();

      Awaitility.await().until(() -> renewed.size() >= 3);
      assertThat(renewed).containsOnly(OTHER_VIEW);

      assertThat(idle.next().keyText()).isEqualTo("a");
      Awaitility.await().until(() -> renewed.contains(VIEW));
    }
  }

  @Test
  void otherScansPinNothing() {
    try (KvScan scan = client.scan(ScanOptions.all())) {
      assertThat(scan.stream()).hasSize(6);
    }
    assertThat(pages).noneMatch(ScanRequest::getPin).noneMatch(ScanRequest::hasView);
  }

  @Test
  void aScanThatIsClosedEarlyGivesTheViewUp() {
    try (KvScan scan = client.scan(ScanOptions.all().snapshot())) {
      assertThat(scan.next().keyText()).isEqualTo("a");
    }
    Awaitility.await().until(() -> "n2".equals(released.get(VIEW.getId())));
  }

  @Test
  void aScanThatReachesItsLimitGivesTheViewUp() {
    try (KvScan scan = client.scan(ScanOptions.all().snapshot().limit(2))) {
      assertThat(scan.stream().map(KvEntry::keyText)).containsExactly("a", "b");
      Awaitility.await().until(() -> "n2".equals(released.get(VIEW.getId())));
    }
  }

  @Test
  void aViewThatExpiredIsToldAndNotRepeated() {
    expired = true;
    try (KvScan scan = client.scan(ScanOptions.all().snapshot())) {
      assertThat(scan.next().keyText()).isEqualTo("a");
      assertThatThrownBy(scan::next)
          .isInstanceOf(KvException.ViewExpired.class)
          .hasMessageContaining("too slow");
    }
    assertThat(pages).hasSize(2);
  }

  @Test
  void everyChangeOfTheOptionsKeepsTheSnapshot() {
    ScanOptions options =
        ScanOptions.all()
            .snapshot()
            .from(new byte[] {1})
            .to(new byte[] {2})
            .reversed()
            .limit(3)
            .keysOnly()
            .pageBytes(2048);
    assertThat(options.isSnapshot()).isTrue();
    assertThat(options.snapshot().limit()).isEqualTo(3);
    assertThat(ScanOptions.prefix("a").isSnapshot()).isFalse();
  }
}
