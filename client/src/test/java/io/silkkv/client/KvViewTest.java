package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The nodes number their views, and each value is the number of the view that has read it. */
class KvViewTest {
  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client = cluster.client().build();
  private final AtomicLong views = new AtomicLong();
  private final List<Long> previous = new CopyOnWriteArrayList<>();
  private final List<Long> released = new CopyOnWriteArrayList<>();
  private final List<Long> renewed = new CopyOnWriteArrayList<>();
  private final Map<Long, Reason> failing = new ConcurrentHashMap<>();

  @BeforeEach
  void script() {
    cluster.script((node, call) -> answer(node.id(), call));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private StreamReply.Builder answer(String node, StreamCall call) {
    StreamReply.Builder reply = StreamReply.newBuilder();
    if (call.hasOpenView()) {
      previous.add(call.getOpenView().getPrevious().getId());
      var view = PinnedView.newBuilder().setNodeId(node).setId(views.incrementAndGet());
      return reply.setOpenView(OpenViewResponse.newBuilder().setView(view).setLeaseMillis(200));
    } else if (call.hasReleaseView()) {
      released.add(call.getReleaseView().getView().getId());
      return reply.setReleaseView(ReleaseViewResponse.getDefaultInstance());
    } else if (call.hasScan()) {
      renewed.add(call.getScan().getView().getId());
      return reply.setScan(ScanPage.getDefaultInstance());
    }
    long view = call.getBatchGet().getView().getId();
    if (call.getBatchGet().getOpenView()) {
      return opening(node, call.getBatchGet().getKeysCount());
    }
    int keys = call.getBatchGet().getKeysCount();
    Reason failure = keys > 2 ? Reason.BATCH_TOO_LARGE : failing.get(view);
    if (failure != null) {
      return reply.setError(KvErrors.refused(failure, "as scripted"));
    }
    return values(keys, view);
  }

  private StreamReply.Builder opening(String node, int keys) {
    if (keys > 2) {
      return FakeCluster.error(KvErrors.refused(Reason.BATCH_TOO_LARGE, "as scripted"));
    }
    return opened(node, keys, views.incrementAndGet());
  }

  private static StreamReply.Builder opened(String node, int keys, long view) {
    StreamReply.Builder reply = values(keys, view);
    reply.getBatchGetBuilder().setLeaseMillis(200).getViewBuilder().setNodeId(node).setId(view);
    return reply;
  }

  private static StreamReply.Builder values(int keys, long view) {
    BatchGetResponse.Builder values = BatchGetResponse.newBuilder();
    for (int i = 0; i < keys; i++) {
      values.addValues(
          GetResponse.newBuilder().setFound(true).setValue(ByteString.copyFromUtf8("" + view)));
    }
    return StreamReply.newBuilder().setBatchGet(values);
  }

  @Test
  void aRunWhoseViewOrNodeIsGoneDoesNotCountEvenIfItCatchesThat() {
    failing.putAll(Map.of(1L, Reason.VIEW_EXPIRED, 2L, Reason.UNAVAILABLE));
    String found =
        client.read(view -> {
          try {
            var _ = view.get("first");
            return view.get("a").orElseThrow().valueText();
          } catch (KvException swallowed) {
            return "nothing";
          }
        });

    assertThat(found).isEqualTo("3");
    assertThat(previous).containsExactly(1L, 2L);
    Awaitility.await().until(() -> released.equals(List.of(3L)));
  }

  @Test
  void anAsynchronousFunctionRunsAgainToo() {
    failing.put(1L, Reason.VIEW_EXPIRED);
    var found =
        client.async().read(view -> view.batchGetAsync(Requests.utf8("a", "b", "c", "d", "e")));

    assertThat(found.join()).hasSize(5).allMatch(e -> e.orElseThrow().valueText().equals("2"));
    Awaitility.await().until(() -> released.equals(List.of(2L)));
  }

  @Test
  void aViewReadsMoreKeysThanAMessageHolds() {
    List<byte[]> keys = Collections.nCopies(600, new byte[Limits.MAX_KEY_BYTES]);
    cluster.script((node, call) ->
        !call.hasBatchGet()
            ? answer(node.id(), call)
            : Limits.DEFAULT.check(call.getBatchGet()) != null
                ? FakeCluster.error(KvErrors.refused(Reason.INVALID_ARGUMENT, "too large"))
                : opened(node.id(), call.getBatchGet().getKeysCount(), 1));
    KvClient patient = client.withDeadline(Duration.ofMinutes(2));

    assertThat(patient.<Integer>read(view -> view.batchGet(keys).size())).isEqualTo(600);
    assertThat(patient.async().read(view -> view.batchGetAsync(keys)).join()).hasSize(600);
    assertThatThrownBy(() -> client.snapshotGet(keys))
        .hasMessageContaining("the limit is 2162688 bytes")
        .hasMessageContaining("in a view");
  }

  @Test
  void aFunctionThatOutlastsTheDeadlineRunsAgainButNotForEver() {
    AtomicLong nanos = new AtomicLong();
    try (KvClient timed = cluster.client(nanos::get)) {
      Function<KvView, String> slow =
          view -> {
            var _ = view.get("first");
            nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
            return view.get("a").orElseThrow().valueText();
          };
      failing.put(1L, Reason.VIEW_EXPIRED);
      assertThat(timed.read(slow)).isEqualTo("2");

      LongStream.range(3, 100).forEach(view -> failing.put(view, Reason.VIEW_EXPIRED));
      assertThatThrownBy(() -> timed.read(slow))
          .isInstanceOf(KvException.DeadlineExceeded.class)
          .hasMessageContaining("lost its view in each of its 5 runs");
    }
  }

  @Test
  void aViewIsRenewedUntilItsCallerGivesUp() {
    var call =
        client.async().read(view -> view.getAsync("a").thenCompose(a -> new CompletableFuture<>()));
    Awaitility.await().until(() -> renewed.size() >= 3);
    assertThat(released).isEmpty();

    call.cancel(false);
    Awaitility.await().until(() -> released.contains(1L));
  }

  @Test
  void anExceptionOfTheFunctionEndsTheCallAndTheView() {
    assertThatThrownBy(() ->
            client.read(view -> {
              throw new ArithmeticException("of " + view.batchGet("a", "b", "c").size());
            }))
        .hasMessage("of 3");
    Awaitility.await().until(() -> released.equals(List.of(1L)));

    KvView escaped = client.read(view -> view);
    assertThatThrownBy(() -> escaped.get("a")).hasMessageContaining("only within its function");
  }
}
