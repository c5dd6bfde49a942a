package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KvClientReadModeTest {
  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client = cluster.client().build();
  private final Set<String> tooStale = ConcurrentHashMap.newKeySet();
  private final Set<String> silent = ConcurrentHashMap.newKeySet();

  /** Who was asked, and how. */
  private final List<String> asked = new CopyOnWriteArrayList<>();

  private final List<RequestHeader> headers = new CopyOnWriteArrayList<>();

  @BeforeEach
  void everyReplicaAnswers() {
    client.put("a", "1");
    cluster.script((node, call) -> {
      RequestHeader header = header(call);
      if (header == null) {
        return null;
      }
      asked.add(node.id());
      headers.add(header);
      if (silent.contains(node.id())) {
        return FakeCluster.NO_REPLY;
      }
      if (tooStale.contains(node.id())) {
        return StreamReply.newBuilder()
            .setError(KvErrors.refused(Reason.TOO_STALE, node.id() + " is behind"));
      }
      return answer(call);
    });
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private static RequestHeader header(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> call.getGet().getHeader();
      case BATCH_GET -> call.getBatchGet().getHeader();
      case SCAN -> call.getScan().getHeader();
      default -> null;
    };
  }

  private static StreamReply.Builder answer(StreamCall call) {
    GetResponse one =
        GetResponse.newBuilder().setFound(true).setValue(ByteString.copyFromUtf8("1")).build();
    StreamReply.Builder reply = StreamReply.newBuilder();
    return switch (call.getCallCase()) {
      case GET -> reply.setGet(one);
      case BATCH_GET -> reply.setBatchGet(BatchGetResponse.newBuilder().addValues(one));
      default -> reply.setScan(ScanPage.getDefaultInstance());
    };
  }

  @Test
  void readsOfTheLeaderSayNothingAboutTheirMode() {
    client.get("a");
    assertThat(headers.get(0).getRead()).isEqualTo(io.silkkv.v1.ReadMode.READ_LEADER);
    assertThat(asked).containsExactly(cluster.leaderOf("a").id());
  }

  @Test
  void readsThatAnyReplicaMayAnswerAreSpreadEvenly() {
    KvClient spread = client.reading(ReadMode.ANY_REPLICA);
    for (int i = 0; i < 30; i++) {
      assertThat(spread.get("a")).isPresent();
    }
    for (String node : List.of("n1", "n2", "n3")) {
      assertThat(asked.stream().filter(node::equals)).as(node).hasSize(10);
    }
    assertThat(headers).allMatch(h -> h.getRead() == io.silkkv.v1.ReadMode.READ_ANY_REPLICA);
  }

  @Test
  void getsBatchGetsAndScansCarryTheLargestAge() throws Exception {
    KvClient stale = client.reading(ReadMode.stale(Duration.ofMillis(1500)));
    stale.get("a");
    stale.batchGet(List.of("a".getBytes(UTF_8)));
    stale.async().get("a").get();
    try (KvScan scan = stale.scan(ScanOptions.all())) {
      assertThat(scan.hasNext()).isFalse();
    }
    assertThat(headers).hasSize(4);
    assertThat(headers)
        .allMatch(
            h -> h.getRead() == io.silkkv.v1.ReadMode.READ_STALE && h.getMaxAgeMillis() == 1500);
  }

  @Test
  void aReplicaThatIsNotFreshEnoughIsPassedOver() {
    tooStale.addAll(List.of("n1", "n2"));
    for (int i = 0; i < 10; i++) {
      asked.clear();
      assertThat(client.reading(ReadMode.stale(Duration.ofMillis(10))).get("a")).isPresent();
      assertThat(asked).doesNotHaveDuplicates().endsWith("n3");
    }
  }

  @Test
  void aReplicaThatWasNotFreshEnoughIsAskedAgainWhenAllAre() {
    tooStale.addAll(List.of("n1", "n2", "n3"));
    CompletableFuture<Optional<KvEntry>> read =
        client.withDeadline(Duration.ofSeconds(30)).reading(ReadMode.ANY_REPLICA).async().get("a");
    Awaitility.await().until(() -> asked.size() >= 6 && Set.copyOf(asked).size() == 3);
    tooStale.clear();
    assertThat(read.join()).isPresent();
  }

  @Test
  void whenNoReplicaIsFreshEnoughTheFailureSaysSo() {
    tooStale.addAll(List.of("n1", "n2", "n3"));
    KvClient impatient =
        client.withDeadline(Duration.ofMillis(200)).reading(ReadMode.stale(Duration.ofMillis(1)));
    assertThatThrownBy(() -> impatient.get("a"))
        .isInstanceOfSatisfying(
            KvException.DeadlineExceeded.class,
            late -> {
              assertThat(late.maybeApplied()).isFalse();
              assertThat(((KvException) late.getCause()).reason()).isEqualTo(ErrorReason.TOO_STALE);
            });
  }

  @Test
  void aReplicaWithManyCallsInFlightGetsFewerNewOnes() {
    silent.add("n2");
    KvClient spread = client.withDeadline(Duration.ofSeconds(30)).reading(ReadMode.ANY_REPLICA);
    List<CompletableFuture<Optional<KvEntry>>> stuck = new ArrayList<>();
    while (!asked.contains("n2")) {
      stuck.add(spread.async().get("a"));
      Awaitility.await().until(() -> asked.size() == stuck.size());
    }
    asked.clear();
    for (int i = 0; i < 20; i++) {
      assertThat(spread.get("a")).isPresent();
    }
    assertThat(asked).doesNotContain("n2");
    stuck.forEach(each -> each.cancel(false));
  }

  @Test
  void anAgeThatMeansNothingIsRefused() {
    assertThatThrownBy(() -> ReadMode.stale(Duration.ZERO)).hasMessageContaining("1 ms");
    assertThatThrownBy(() -> ReadMode.stale(Duration.ofDays(30))).hasMessageContaining("24 days");
    assertThat(ReadMode.stale(Duration.ofSeconds(1))).hasToString("stale(1000 ms)");
  }
}
