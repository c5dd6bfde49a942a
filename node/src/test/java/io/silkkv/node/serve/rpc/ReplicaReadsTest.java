package io.silkkv.node.serve.rpc;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.errorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.raftsm.Refusals;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.ReadIndexRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads at replicas that do not lead. Shard 2 is led by n1, shard 3 by n3. */
class ReplicaReadsTest {
  private TestCluster cluster;
  private FakeShard shard;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.of(3);
    shard = cluster.shard(2);
    shard.engine.put("a", "1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static RequestHeader anyReplica() {
    return RequestHeader.newBuilder().setRead(ReadMode.READ_ANY_REPLICA).build();
  }

  private static RequestHeader stale(int millis) {
    return RequestHeader.newBuilder().setRead(ReadMode.READ_STALE).setMaxAgeMillis(millis).build();
  }

  private static GetRequest get(RequestHeader header) {
    return GetRequest.newBuilder().setHeader(header).setKey(bytes("a")).build();
  }

  @Test
  void aFollowerAnswersALinearizableReadItselfAndAsksTheLeaderForAnIndexOnly() {
    assertThat(cluster.node(2).kv().get(get(anyReplica())).getValue()).isEqualTo(bytes("1"));
    assertThat(cluster.node(2).services.anyReplicaReads()).isEqualTo(1);
    assertThat(cluster.node(2).services.readFigures().rounds()).isEqualTo(1);
    assertThat(cluster.node(1).services.anyReplicaReads()).isZero();
    assertThat(shard.told).as("the followers wait for no heartbeat").hasValue(1);
  }

  @Test
  void aFollowerThatIsBehindAnswersWhenItHasApplied() throws Exception {
    shard.applied.put("n2", 20L);
    TestStream stream = cluster.node(2).stream();
    stream.send(StreamCall.newBuilder().setCallId(7).setGet(get(anyReplica())).build());
    await().until(() -> cluster.node(2).services.readFigures().shared() == 1);
    stream.send(Requests.getCall(8, "zz"));
    assertThat(stream.next(1).get(0).getCallId()).as("others do not wait").isEqualTo(8);

    shard.applied.put("n2", 29L);
    // The answer of the leader may still be on its way: as often as the log is applied.
    await()
        .until(() -> {
          cluster.node(2).replicas.replica(2).reads().applied(29);
          return cluster.node(2).services.callsInFlight() == 0;
        });
    assertThat(stream.next(1).get(0).getGet().getValue()).isEqualTo(bytes("1"));
  }

  @Test
  void batchGetsOverShardsAndScansAreReadAtTheFollowerToo() {
    cluster.shard(3).engine.put("z", "2");
    BatchGetRequest both =
        BatchGetRequest.newBuilder()
            .setHeader(anyReplica())
            .addKeys(bytes("a"))
            .addKeys(bytes("z"))
            .build();
    assertThat(cluster.node(2).kv().batchGet(both).getValuesList())
        .extracting(value -> value.getValue().toStringUtf8())
        .containsExactly("1", "2");
    ScanRequest all = ScanRequest.newBuilder().setHeader(stale(60_000)).build();
    int[] entries = new int[1];
    cluster.node(2).kv().scan(all).forEachRemaining(page -> entries[0] += page.getEntriesCount());
    assertThat(entries[0]).isEqualTo(2);
    assertThat(cluster.node(2).services.readFigures().rounds())
        .as("the scan asks nobody")
        .isEqualTo(2);
    assertThat(cluster.node(2).services.anyReplicaReads()).isEqualTo(2);
    assertThat(cluster.node(2).services.staleReads()).isEqualTo(2);
  }

  @Test
  void aReadWithAnAgeAsksTheLeaderOnceAndThenNobody() {
    for (int i = 0; i < 5; i++) {
      assertThat(cluster.node(2).kv().get(get(stale(600_000))).getFound()).isTrue();
    }
    assertThat(cluster.node(2).services.staleReads()).isEqualTo(5);
    assertThat(cluster.node(2).services.readFigures().rounds()).isEqualTo(1);
  }

  @Test
  void aFollowerThatKnowsNoLeaderRefusesWhatItCannotProve() {
    assertThat(cluster.node(2).kv().get(get(stale(600_000))).getFound()).isTrue();
    shard.leader = null;

    assertThat(cluster.node(2).kv().get(get(stale(600_000))).getFound())
        .as("young enough by what the leader said before")
        .isTrue();
    assertThat(errorOf(() -> cluster.node(2).kv().get(get(anyReplica()))).getReason())
        .isEqualTo(Reason.TOO_STALE);
    assertThat(errorOf(() -> cluster.node(3).kv().get(get(stale(600_000)))).getReason())
        .isEqualTo(Reason.TOO_STALE);
  }

  @Test
  void aLeaderThatNoMajorityConfirmsRefusesToo() {
    shard.lease = false;
    shard.barrier = CompletableFuture.failedFuture(Refusals.of(ProposalException.Reason.NO_LEADER));
    assertThat(errorOf(() -> cluster.node(1).kv().get(get(stale(1000)))).getReason())
        .isEqualTo(Reason.TOO_STALE);
    assertThat(errorOf(() -> cluster.node(2).kv().get(get(anyReplica()))).getReason())
        .isEqualTo(Reason.TOO_STALE);

    shard.barrier = CompletableFuture.completedFuture(null);
    assertThat(cluster.node(1).kv().get(get(stale(60_000))).getFound()).isTrue();
    assertThat(cluster.node(2).kv().get(get(anyReplica())).getFound()).isTrue();
  }

  @Test
  void aNodeWithoutAReplicaLetsTheLeaderAnswer() {
    cluster.node(2).replicas.remove(2);
    assertThat(cluster.node(2).kv().get(get(stale(1000))).getFound()).isTrue();
    assertThat(cluster.node(2).kv().get(get(anyReplica())).getFound()).isTrue();
  }

  @Test
  void anAnswerThatGrewTooOldWhileItWasReadIsNotGiven() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    shard.engine.inFiles = true;
    shard.engine.readGate = gate;
    TestStream stream = cluster.node(1).stream();
    stream.send(StreamCall.newBuilder().setCallId(1).setGet(get(stale(1000))).build());
    await().until(() -> shard.engine.fileReads.get() == 1);
    // The check before the read has passed.
    shard.lease = false;
    gate.countDown();
    assertThat(stream.next(1).get(0).getError().getReason()).isEqualTo(Reason.TOO_STALE);
  }

  @Test
  void anAgeIsNeededAndUnknownModesAreRefused() {
    assertThat(errorOf(() -> cluster.node(2).kv().get(get(stale(0)))).getField())
        .isEqualTo("header.max_age_millis");
    RequestHeader unknown = RequestHeader.newBuilder().setReadValue(77).build();
    assertThat(errorOf(() -> cluster.node(2).kv().get(get(unknown))).getField())
        .isEqualTo("header.read");
  }

  @Test
  void theIndexOfAShardThatDoesNotExistIsAnError() throws Exception {
    TestStream stream = cluster.node(1).stream();
    stream.send(
        StreamCall.newBuilder()
            .setCallId(1)
            .setReadIndex(
                ReadIndexRequest.newBuilder().setHeader(RequestHeader.newBuilder().setShardId(99)))
            .build());
    assertThat(stream.next(1).get(0).getError().getReason()).isEqualTo(Reason.SHARD_NOT_FOUND);
  }

  @Test
  void fiftyReadsAtOnceShareFewQuestions() throws Exception {
    TestStream stream = cluster.node(2).stream();
    StreamCall[] calls = new StreamCall[50];
    for (int i = 0; i < calls.length; i++) {
      calls[i] = StreamCall.newBuilder().setCallId(i).setGet(get(anyReplica())).build();
    }
    stream.send(calls);
    assertThat(stream.next(calls.length)).allMatch(reply -> reply.getGet().getFound());
    // All came in one message: the first begins a question, the others share the next.
    assertThat(cluster.node(2).services.readFigures().rounds()).isLessThanOrEqualTo(2);
    assertThat(Duration.ofNanos(cluster.node(2).replicas.replica(2).reads().ageNanos()))
        .isLessThan(Duration.ofMinutes(5));
  }
}
