package io.silkkv.node.serve.rpc;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.scan;
import static io.silkkv.node.serve.rpc.Requests.scanCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.serve.pin.ViewOptions;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Parts;
import io.silkkv.raftsm.transaction.PreparedWrite;
import io.silkkv.v1.Entry;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scans whose pages show one state. Shard 2 (up to "m") is led by n1, shard 3 by n3. */
class ScanViewTest {
  private TestCluster cluster;
  private FakeShard shard;
  private TestStream stream;

  @BeforeEach
  void start() throws Exception {
    use(TestCluster.of(3));
  }

  private void use(TestCluster made) {
    cluster = made;
    shard = cluster.shard(2);
    for (int i = 0; i < 6; i++) {
      shard.engine.put("k" + i, "old");
      cluster.shard(3).engine.put("z" + i, "old");
    }
    stream = cluster.node(1).stream();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** One or two entries a page. */
  private static ScanRequest.Builder pinned(String start, String end) {
    return scan(start, end).toBuilder().setPageBytes(8).setPin(true);
  }

  private ScanPage page(TestStream from, ScanRequest.Builder request) throws InterruptedException {
    StreamReply reply = from.call(scanCall(1, request.build()));
    assertThat(reply.hasScan()).as("%s", reply).isTrue();
    return reply.getScan();
  }

  private Reason refusal(TestStream from, ScanRequest.Builder request) throws InterruptedException {
    return from.call(scanCall(1, request.build())).getError().getReason();
  }

  private static ScanRequest.Builder next(ScanPage page, String end) {
    return pinned("", end).setStart(page.getResumeKey()).setView(page.getView());
  }

  private static List<String> texts(List<Entry> entries) {
    return entries.stream()
        .map(entry -> entry.getKey().toStringUtf8() + "=" + entry.getValue().toStringUtf8())
        .toList();
  }

  @Test
  void allPagesOfAShardShowTheStateOfTheFirst() throws Exception {
    ScanPage page = page(stream, pinned("k", "l"));
    assertThat(page.getView().getNodeId()).isEqualTo("n1");
    assertThat(page.getLeaseMillis()).isEqualTo(30_000);
    List<Entry> all = new ArrayList<>(page.getEntriesList());
    while (page.getMore()) {
      shard.engine.put("k0", "new");
      shard.engine.put("k5", "new");
      shard.engine.put("k55", "new");
      page = page(stream, next(page, "l"));
      all.addAll(page.getEntriesList());
    }
    assertThat(texts(all))
        .containsExactly("k0=old", "k1=old", "k2=old", "k3=old", "k4=old", "k5=old");
    assertThat(page.hasView()).isFalse();
    assertThat(shard.engine.openViews).as("nothing stays behind").hasValue(0);
    assertThat(cluster.node(1).services.views().open()).isZero();
  }

  @Test
  void backwardToo() throws Exception {
    ScanRequest.Builder backward = pinned("a", "l").setReverse(true);
    ScanPage page = page(stream, backward);
    List<Entry> all = new ArrayList<>(page.getEntriesList());
    while (page.getMore()) {
      assertThat(page.hasView()).isTrue();
      shard.engine.put("k0", "new");
      page = page(stream, backward.clone().setEnd(page.getResumeKey()).setView(page.getView()));
      all.addAll(page.getEntriesList());
    }
    assertThat(texts(all)).endsWith("k1=old", "k0=old");
    assertThat(shard.engine.openViews).hasValue(0);
  }

  @Test
  void aShardThatTheScanHasPassedIsReleased() throws Exception {
    ScanRequest.Builder wide = pinned("k", "z9").setPageBytes(0);
    ScanPage first = page(stream, wide);
    assertThat(first.getResumeKey()).isEqualTo(bytes("m"));
    assertThat(cluster.shard(3).engine.openViews).hasValue(1);

    page(stream, wide.setStart(first.getResumeKey()).setView(first.getView()).setPageBytes(1));
    await().until(() -> shard.engine.openViews.get() == 0);
    assertThat(cluster.shard(3).engine.openViews).hasValue(1);
  }

  @Test
  void everyNodeFindsTheNodeThatKeepsAView() throws Exception {
    TestStream elsewhere = cluster.node(2).stream();
    ScanPage page = page(elsewhere, pinned("k", "l"));
    assertThat(page.getView().getNodeId()).isEqualTo("n1");
    shard.engine.put("k5", "new");
    // Whoever leads now: the view is where it was pinned.
    shard.leader = "n3";
    List<Entry> all = new ArrayList<>(page.getEntriesList());
    while (page.getMore()) {
      page = page(cluster.node(3).stream(), next(page, "l"));
      all.addAll(page.getEntriesList());
    }
    assertThat(texts(all)).hasSize(6).endsWith("k5=old");
  }

  @Test
  void aViewThatIsGoneIsSaidToBe() throws Exception {
    ScanPage page = page(stream, pinned("k", "l"));
    ScanRequest.Builder unknown =
        next(page, "l").setView(PinnedView.newBuilder().setNodeId("n1").setId(99));
    assertThat(refusal(stream, unknown)).isEqualTo(Reason.VIEW_EXPIRED);

    stream.call(
        StreamCall.newBuilder()
            .setCallId(2)
            .setReleaseView(ReleaseViewRequest.newBuilder().setView(page.getView()))
            .build());
    assertThat(shard.engine.openViews).hasValue(0);
    assertThat(refusal(stream, next(page, "l"))).isEqualTo(Reason.VIEW_EXPIRED);
  }

  @Test
  void aViewWhoseReplicaIsReplacedIsGone() throws Exception {
    ScanPage page = page(stream, pinned("k", "l"));
    shard.engine.viewsClosed = new EngineClosedException("the engine");
    assertThat(refusal(stream, next(page, "l"))).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(cluster.node(1).services.views().open()).isZero();
  }

  @Test
  void aNodeThatShutsDownSaysThatItsViewsAreGone() throws Exception {
    ScanPage page = page(stream, pinned("k", "l"));
    cluster.node(1).services.beginShutdown();
    assertThat(refusal(stream, next(page, "l"))).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(refusal(stream, pinned("k", "l"))).isEqualTo(Reason.SHUTTING_DOWN);
  }

  @Test
  void theLeaseEndsWithoutAnyCall() throws Exception {
    cluster.close();
    use(
        new TestCluster(
            1,
            options ->
                RequestPathOptions.of(
                    options.limits(),
                    options.requests(),
                    new ViewOptions(Duration.ofMillis(1), 1, 1 << 20),
                    Duration.ZERO)));
    ScanPage page = page(stream, pinned("k", "l"));
    await().until(() -> shard.engine.openViews.get() == 0);
    assertThat(refusal(stream, next(page, "l"))).isEqualTo(Reason.VIEW_EXPIRED);
  }

  @Test
  void aPageOfAnEmptyRangeRenewsTheLease() throws Exception {
    cluster.close();
    use(
        new TestCluster(
            1,
            options ->
                RequestPathOptions.of(
                    options.limits(),
                    options.requests(),
                    new ViewOptions(Duration.ofHours(3), 2, 1 << 20),
                    Duration.ZERO)));
    ScanPage renewed = page(stream, pinned("k", "l"));
    ScanPage forgotten = page(stream, pinned("k", "l"));

    for (int hours = 0; hours < 4; hours++) {
      cluster.node(1).skippedNanos.addAndGet(Duration.ofHours(1).toNanos());
      assertThat(page(stream, pinned("k", "k").setView(renewed.getView())).getEntriesList())
          .isEmpty();
    }

    assertThat(page(stream, next(renewed, "l")).getEntriesList()).isNotEmpty();
    assertThat(refusal(stream, next(forgotten, "l"))).isEqualTo(Reason.VIEW_EXPIRED);
  }

  @Test
  void moreViewsThanAllowedAreRefused() throws Exception {
    cluster.close();
    use(
        new TestCluster(
            1,
            options ->
                RequestPathOptions.of(
                    options.limits(),
                    options.requests(),
                    new ViewOptions(Duration.ofHours(1), 1, 1 << 20),
                    Duration.ZERO)));
    ScanPage page = page(stream, pinned("k", "l"));
    assertThat(refusal(stream, pinned("k", "l"))).isEqualTo(Reason.OVERLOADED);
    assertThat(page(stream, pinned("k", "l").setPin(false)).getMore()).isTrue();
    assertThat(page(stream, next(page, "l")).getEntriesCount()).isPositive();
  }

  @Test
  void aPageTellsTheSequenceOfItsState() throws Exception {
    long sequence = shard.engine.put("k5", "new");
    assertThat(page(stream, scan("k", "l").toBuilder()).getSequence()).isEqualTo(sequence);
  }

  @ParameterizedTest
  @EnumSource(names = {"READ_LEADER", "READ_ANY_REPLICA", "READ_STALE"})
  void aSnapshotWaitsForALockThatCameJustBeforeItsPin(ReadMode mode) throws Exception {
    lockJustBeforeTheNextRead();
    ScanRequest.Builder hasty = pinned("k", "l");
    hasty.getHeaderBuilder().setTimeoutMillis(500).setRead(mode).setMaxAgeMillis(60_000);

    assertThat(refusal(stream, hasty)).isEqualTo(Reason.DEADLINE_EXCEEDED);
  }

  private void lockJustBeforeTheNextRead() {
    Slice key = Slice.utf8("k5");
    var writes = List.of(PreparedWrite.of(new WriteBatch.Delete(key)));
    var spans = List.of(new PartSpan(key, key));
    var intent =
        new Intent(
            new TransactionAttempt(1, 1, 1),
            new Parts(spans, 1, Map.of(0, spans.get(0))),
            false,
            null,
            List.of(),
            List.of(),
            writes,
            Map.of(),
            0,
            null);
    shard.engine.readGate =
        new CountDownLatch(0) {
          @Override
          public void await() {
            shard.engine.readGate = null;
            shard.intents.put(intent);
          }
        };
  }

  @Test
  void aViewGoesWithItsClient() throws Exception {
    page(stream, pinned("k", "l"));
    assertThat(shard.engine.openViews).hasValue(1);
    stream.cancel();
    await().until(() -> shard.engine.openViews.get() == 0);
  }

  @Test
  void aRangeOutsideOfTheViewsShardIsRefused() throws Exception {
    ScanPage page = page(stream, pinned("k", "l"));
    assertThat(refusal(stream, pinned("z", "zz").setView(page.getView())))
        .isEqualTo(Reason.INVALID_ARGUMENT);
    assertThat(refusal(stream, pinned("k", "zz").setReverse(true).setView(page.getView())))
        .isEqualTo(Reason.INVALID_ARGUMENT);
  }

  @Test
  void aScanWithAStreamOfItsOwnShowsOneStateOfAllShards() {
    List<Entry> all = new ArrayList<>();
    cluster
        .node(2)
        .kv()
        .scan(pinned("a", "zz").build())
        .forEachRemaining(page -> {
          assertThat(page.hasView() && !page.getMore()).isFalse();
          all.addAll(page.getEntriesList());
          shard.engine.put("k5", "new");
          cluster.shard(3).engine.put("z5", "new");
        });
    assertThat(texts(all)).hasSize(12).contains("k5=old");
    await()
        .until(() -> shard.engine.openViews.get() + cluster.shard(3).engine.openViews.get() == 0);
  }

  @Test
  void aCancelledScanGivesItsViewUpAlsoOnAnotherNode() {
    KvGrpc.newStub(cluster.node(2).client)
        .scan(
            pinned("a", "zz").build(),
            new ClientResponseObserver<ScanRequest, ScanPage>() {
              private ClientCallStreamObserver<ScanRequest> out;

              @Override
              public void beforeStart(ClientCallStreamObserver<ScanRequest> requests) {
                out = requests;
                requests.disableAutoRequestWithInitial(1);
              }

              @Override
              public void onNext(ScanPage page) {
                out.cancel("enough", null);
              }

              @Override
              public void onError(Throwable failure) {}

              @Override
              public void onCompleted() {}
            });
    await()
        .until(() ->
            cluster.node(1).services.views().pinned() > 0 && shard.engine.openViews.get() == 0);
  }
}
