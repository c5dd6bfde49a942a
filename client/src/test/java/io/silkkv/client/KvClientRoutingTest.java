package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvClientRoutingTest {
  private final FakeCluster cluster = new FakeCluster(3, "m");
  private final KvClient client = cluster.client().build();

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void callsGoStraightToTheLeader() {
    for (int i = 0; i < 10; i++) {
      client.put("a" + i, "1");
      client.put("z" + i, "1");
    }
    assertThat(cluster.leaderOf("a").calls()).isEqualTo(10);
    assertThat(cluster.leaderOf("z").calls()).isEqualTo(10);
    assertThat(cluster.calls()).isEqualTo(20);
  }

  @Test
  void aConnectionOnWhichAnotherNodeAnswersIsClosed() {
    FakeNode leader = cluster.leaderOf("a");
    FakeNode other = cluster.node(leader.id().equals("n1") ? "n2" : "n1");
    cluster.misaddress(leader.id(), other);
    cluster.forwarding(true);
    AtomicLong now = new AtomicLong();
    KvClientBuilder builder =
        KvClient.builder().endpoint(other.address()).deadline(FakeCluster.PATIENT);
    try (KvClient misled = cluster.client(builder, now::get)) {
      while (other.opened() < 2) {
        assertThat(misled.get("a")).isEmpty();
        now.addAndGet(Duration.ofSeconds(1).toNanos());
      }
    }
    assertThat(leader.calls()).isZero();
  }

  @Test
  void nodesAreReachedAtTheGivenEndpointsWhereTheirOwnAddressesMeanNothing() {
    cluster.advertiseElsewhere();
    for (int i = 0; i < 10; i++) {
      client.put("a" + i, "1");
      client.put("z" + i, "1");
    }
    assertThat(cluster.leaderOf("a").calls()).isEqualTo(10);
    assertThat(cluster.leaderOf("z").calls()).isEqualTo(10);
    assertThat(cluster.calls()).isEqualTo(20);
  }

  @Test
  void oneEndpointIsEnoughToReachLeadersThatNoAddressLeadsTo() {
    cluster.advertiseElsewhere();
    cluster.forwarding(true);
    cluster.lead("a", "n3");
    try (KvClient narrow =
        KvClient.builder()
            .endpoint(cluster.node("n1").address())
            .deadline(FakeCluster.PATIENT)
            .build()) {
      narrow.put("a", "1");
      assertThat(narrow.get("a")).isPresent();
    }
    assertThat(cluster.node("n1").calls()).isEqualTo(2);
  }

  @Test
  void aLeaderHintInAnErrorIsFollowedAndRemembered() {
    client.get("a");
    cluster.lead("a", "n3");
    long before = cluster.node("n3").calls();

    client.get("a");
    client.get("a");

    assertThat(cluster.node("n3").calls()).isEqualTo(before + 2);
    assertThat(cluster.node("n1").calls()).isEqualTo(2);
  }

  @Test
  void oneRedirectServesAllShardsOfAGroup() {
    cluster.shareOneGroup();
    client.get("a");
    cluster.lead("a", "n3");

    client.get("a");
    long before = cluster.calls();
    client.get("z");

    assertThat(cluster.calls()).isEqualTo(before + 1);
  }

  @Test
  void callsThatAreRefusedTogetherNeedNoNewMap() {
    cluster.shareOneGroup();
    try (KvClient timeless = cluster.client(() -> 0)) {
      timeless.put("z", "1");
      long asked = mapRequests();
      cluster.merge("m");

      assertThat(timeless.batchGet(List.of(bytes("a"), bytes("z"))).get(1)).isPresent();
      assertThat(mapRequests()).isEqualTo(asked);
    }
  }

  @Test
  void aSplitIsLearnedFromTheErrorWithoutAsking() {
    client.get("a");
    long asked = mapRequests();
    cluster.split("f");

    assertThat(client.get("g")).isEmpty();
    client.put("g", "1");
    assertThat(client.get("g")).isPresent();

    // One refusal told the routing.
    assertThat(cluster.calls()).isEqualTo(5);
    assertThat(mapRequests()).isEqualTo(asked);
  }

  @Test
  void aBatchGetOverAShardThatIsSplitMeanwhileIsAnswered() {
    client.put("b", "1");
    client.put("g", "2");
    cluster.split("f");
    cluster.lead("f", "n2");

    var found = client.batchGet(List.of(bytes("g"), bytes("b")));
    assertThat(found.get(0).orElseThrow().valueText()).isEqualTo("2");
    assertThat(found.get(1).orElseThrow().valueText()).isEqualTo("1");
  }

  @Test
  void aBatchGetWhoseReplyIsTooLargeIsHalved() {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 10; i < 90; i++) {
      cluster.put("a" + i, "v" + i);
      keys.add(bytes("a" + i));
    }
    cluster.script((node, call) ->
        call.getBatchGet().getKeysCount() <= 9
            ? null
            : FakeCluster.error(KvErrors.refused(Reason.BATCH_TOO_LARGE, "too many values")));

    var found = client.batchGet(keys);

    assertThat(found).hasSize(80);
    for (int i = 10; i < 90; i++) {
      assertThat(found.get(i - 10).orElseThrow().valueText()).isEqualTo("v" + i);
    }
    assertThat(client.callsInFlight()).isZero();
  }

  /** Its keys are more than the client may have in flight, and than a node takes at once. */
  @Test
  void aBatchGetOfAnySizeIsAnswered() {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < 800; i++) {
      String key = (i % 2 == 0 ? "a" : "z") + i + "k".repeat(16_000);
      cluster.put(key, "v" + i);
      keys.add(bytes(key));
    }
    cluster.script((node, call) ->
        Limits.DEFAULT.check(call.getBatchGet()) == null
            ? null
            : FakeCluster.error(KvErrors.refused(Reason.INVALID_ARGUMENT, "too large")));

    try (KvClient small =
        cluster.client().maxInFlightBytes(8 << 20).deadline(Duration.ofMinutes(2)).build()) {
      for (var found : List.of(small.batchGet(keys), small.async().batchGet(keys).join())) {
        assertThat(found.stream().map(entry -> entry.orElseThrow().valueText()))
            .containsExactlyElementsOf(IntStream.range(0, 800).mapToObj(i -> "v" + i).toList());
      }
      assertThat(small.callsInFlight()).isZero();
    }
  }

  @Test
  void oneFailedPartFailsABatchGet() {
    cluster.script((node, call) ->
        call.getBatchGet().getKeys(0).toStringUtf8().equals("z")
            ? FakeCluster.error(KvErrors.refused(Reason.INVALID_ARGUMENT, "no z"))
            : null);
    assertThatThrownBy(() -> client.batchGet(List.of(bytes("a"), bytes("z"))))
        .isInstanceOf(KvException.InvalidRequest.class)
        .hasMessage("no z");
  }

  @Test
  void aDeadLeaderIsReplacedByAnotherNode() {
    client.put("a", "1");
    cluster.leaderOf("a").stop();
    cluster.lead("a", "n2");

    client.put("a", "2");

    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("2");
    assertThat(cluster.applied()).isEqualTo(2);
  }

  @Test
  void aNodeThatForwardsIsEnoughWhileTheLeaderIsUnknown() {
    cluster.forwarding(true);
    client.put("a", "1");
    cluster.node("n1").stop();

    client.put("a", "2");
    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("2");
  }

  @Test
  void aSilentLeaderIsLeftAfterTheAttemptTimeout() {
    try (KvClient hasty = cluster.client().attemptTimeout(Duration.ofSeconds(1)).build()) {
      hasty.put("a", "1");
      cluster.leaderOf("a").silent(true);
      cluster.lead("a", "n3");

      hasty.put("a", "2");

      assertThat(hasty.get("a").orElseThrow().valueText()).isEqualTo("2");
    }
    assertThat(cluster.applied()).isEqualTo(2);
  }

  @Test
  void aRestartedNodeIsUsedAgain() {
    client.put("a", "1");
    FakeNode leader = cluster.leaderOf("a");
    leader.stop();
    leader.restart();

    client.put("a", "2");
    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("2");
  }

  @Test
  void anyOneReachableEndpointIsEnough() {
    cluster.node("n1").stop();
    cluster.lead("a", "n2");
    try (KvClient lucky =
        KvClient.builder()
            .endpoint("127.0.0.1:1")
            .endpoint(cluster.node("n1").address())
            .endpoint(cluster.node("n3").address())
            .build()) {
      lucky.put("a", "1");
      assertThat(lucky.get("a")).isPresent();
    }
  }

  @Test
  void aClientMadeBeforeItsClusterWaitsForIt() {
    FakeNode node = cluster.node("n1");
    node.stop();
    try (KvClient early =
        KvClient.builder().endpoint(node.address()).deadline(FakeCluster.PATIENT).build()) {
      var put = early.async().put("a", "1");
      Awaitility.await().pollDelay(Duration.ofMillis(200)).until(() -> !put.isDone());
      node.restart();
      assertThat(put.join()).isPositive();
    }
  }

  private long mapRequests() {
    return cluster.node("n1").mapRequests()
        + cluster.node("n2").mapRequests()
        + cluster.node("n3").mapRequests();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void theCallAfterAForwardedOneGoesToTheLeaderThatItsReplyNames() {
    try (KvClient stopped = cluster.client(() -> 0)) {
      stopped.put("a", "1");
      FakeNode old = cluster.leaderOf("a");
      FakeNode next = cluster.node(old.id().equals("n1") ? "n2" : "n1");
      cluster.forwarding(true);
      cluster.lead("a", next.id());
      cluster.script((node, call) ->
          StreamReply.newBuilder()
              .setGet(GetResponse.getDefaultInstance())
              .setLeaderNodeId(node.equals(old) ? next.id() : ""));
      assertThat(stopped.get("a")).isEmpty();
      long atOld = old.calls();

      assertThat(stopped.get("a")).isEmpty();

      assertThat(old.calls()).isEqualTo(atOld);
    }
  }

  @Test
  void aRedirectIsAskedForOnceAndOutlastsAMapThatDoesNotShowItYet() {
    try (KvClient stopped = cluster.client(() -> 0)) {
      stopped.put("a", "1");
      FakeNode old = cluster.leaderOf("a");
      String next = old.id().equals("n1") ? "n2" : "n1";
      List<String> seen = new CopyOnWriteArrayList<>();
      cluster.forwarding(true);
      cluster.script((node, call) -> {
        seen.add(node.id() + " " + call.getGet().getHeader().getRedirect());
        return node.equals(old)
            ? FakeCluster.error(KvErrors.notLeader(2, next)).setLeaderNodeId(next)
            : null;
      });
      long asked = mapRequests();

      assertThat(stopped.get("a")).isPresent();
      Awaitility.await().until(() -> mapRequests() > asked);
      assertThat(stopped.get("a")).isPresent();

      assertThat(seen).containsExactly(old.id() + " true", next + " false", next + " true");
    }
  }

  @Test
  void afterAHandOverCallsGoToTheNewLeaderAlthoughTheOldOneForwards() {
    // The clock stands still, so no periodic refresh helps.
    try (KvClient stopped = cluster.client(() -> 0)) {
      stopped.put("a", "1");
      FakeNode old = cluster.leaderOf("a");
      FakeNode next = cluster.node(old.id().equals("n1") ? "n2" : "n1");
      cluster.forwarding(true);
      cluster.script((node, call) -> {
        cluster.script((anyNode, anyCall) -> null);
        cluster.lead("a", next.id());
        return FakeCluster.error(KvErrors.retryLater(Reason.NO_LEADER, 1, "handing over"));
      });
      long before = next.calls();
      while (next.calls() == before) {
        stopped.put("a", "2");
      }
      long atOld = old.calls();
      stopped.put("a", "3");
      assertThat(old.calls()).isEqualTo(atOld);
    }
  }
}
