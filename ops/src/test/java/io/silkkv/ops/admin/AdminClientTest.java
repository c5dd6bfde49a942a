package io.silkkv.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.FlushResponse;
import io.silkkv.v1.GetEventsRequest;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ShardLeader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes, two shards: what the tools learn from nodes that know different things. */
class AdminClientTest {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final long FIRST = ShardMap.META_SHARD_ID;

  /** A node that answers what a test gives it. */
  private static final class FakeAdmin extends AdminGrpc.AdminImplBase {
    private volatile GetShardMapResponse answer = GetShardMapResponse.getDefaultInstance();
    private volatile NodeStatus status = NodeStatus.getDefaultInstance();

    @Override
    public void getNodeStatus(GetNodeStatusRequest request, StreamObserver<NodeStatus> response) {
      response.onNext(status);
      response.onCompleted();
    }

    @Override
    public void getShardMap(
        GetShardMapRequest request, StreamObserver<GetShardMapResponse> response) {
      if (answer == null) {
        response.onError(KvErrors.toStatus(KvErrors.retryLater(Reason.UNAVAILABLE, 20, "no map")));
        return;
      }
      response.onNext(answer);
      response.onCompleted();
    }

    @Override
    public void getEvents(GetEventsRequest request, StreamObserver<GetEventsResponse> response) {
      response.onError(Status.UNAVAILABLE.withDescription("broken").asRuntimeException());
    }

    @Override
    public void flush(FlushRequest request, StreamObserver<FlushResponse> response) {
      response.onError(Status.UNAVAILABLE.withDescription("broken").asRuntimeException());
    }
  }

  private final List<Server> servers = new ArrayList<>();
  private final List<FakeAdmin> nodes = new ArrayList<>();
  private final AtomicInteger balanced = new AtomicInteger();
  private ShardMap map;

  @BeforeEach
  void startNodes() throws IOException {
    List<NodeInfo> infos = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      FakeAdmin node = new FakeAdmin();
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(node)
              .build()
              .start();
      nodes.add(node);
      servers.add(server);
      String address = "127.0.0.1:" + server.getPort();
      infos.add(new NodeInfo("n" + i, address, "unused:" + i, "unused:" + (10 + i)));
    }
    map = ShardMap.initial(new UUID(7, 0), infos, List.of(ByteString.copyFromUtf8("m")));
    for (int i = 1; i <= 3; i++) {
      knows(i, Map.of());
    }
  }

  @AfterEach
  void stopNodes() throws InterruptedException {
    for (Server server : servers) {
      server.shutdownNow().awaitTermination();
    }
  }

  private String address(int node) {
    return map.node("n" + node).address();
  }

  private void knows(int node, Map<Long, String> leaders) {
    GetShardMapResponse.Builder answer = GetShardMapResponse.newBuilder().setMap(map.toProto());
    leaders.forEach((shard, leader) ->
        answer.addLeaders(
            ShardLeader.newBuilder().setShardId(shard).setGroup(shard).setNodeId(leader)));
    nodes.get(node - 1).answer = answer.build();
  }

  /** An address whose connections get these answers in turn; null is a node without a map. */
  private String balancer(GetShardMapResponse... answers) throws IOException {
    FakeAdmin hidden = new FakeAdmin();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(hidden)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    hidden.answer = answers[balanced.getAndIncrement() % answers.length];
                    return attributes;
                  }
                })
            .build()
            .start();
    servers.add(server);
    return "127.0.0.1:" + server.getPort();
  }

  private GetShardMapResponse answerOf(int node) {
    return nodes.get(node - 1).answer.toBuilder().setNodeId("n" + node).build();
  }

  private static AdminClient only(String endpoint) {
    return new AdminClient(
        List.of(endpoint), DEADLINE, Duration.ZERO, Credentials.PLAINTEXT, new ClusterPin(), true);
  }

  @Test
  void nodesWithoutAMapOrALeaderAreLeftForAnotherBehindTheSameAddress() throws IOException {
    knows(2, Map.of(FIRST, "n2", FIRST + 1, "n2", FIRST + 2, "n2"));

    try (AdminClient admin = only(balancer(null, answerOf(1), answerOf(2)))) {
      assertThat(admin.leader(FIRST)).contains("n2");
      assertThat(admin.leader(FIRST)).contains("n2");
    }
    assertThat(balanced).hasValue(3);
  }

  @Test
  void aCommandWaitsForAStartingNodeOnlyIfItIsGivenADeadline() throws IOException {
    GetShardMapResponse[] answers = new GetShardMapResponse[8];
    answers[7] = answerOf(1);
    String endpoint = "--endpoint=" + balancer(answers);

    try (AdminClient admin = ConnectionOptionsTest.of(endpoint).admin(600)) {
      assertThatThrownBy(admin::map).hasMessageContaining("no node answers");
    }
    balanced.set(0);
    try (AdminClient admin = ConnectionOptionsTest.of(endpoint, "--deadline=600").admin(5)) {
      assertThat(admin.map().shards().clusterId()).isEqualTo(map.clusterId());
    }
  }

  @Test
  void withEndpointsOnlyOtherNodesAreAskedThroughTheEndpoint() {
    nodes.get(1).status = NodeStatus.newBuilder().setNodeId("reached directly").build();

    try (AdminClient admin = only(address(1))) {
      assertThat(admin.statuses(map).get(map.node("n2")).failure()).contains("--endpoints-only");

      nodes.get(0).answer = answerOf(1).toBuilder().setRelays(true).build();
      assertThat(admin.statuses(admin.map().shards()).get(map.node("n2")).status())
          .isEqualTo(nodes.get(0).status);
    }
  }

  @Test
  void aForgottenNodeIsNotTakenForItsSuccessor() {
    NodeStatus.Builder status = NodeStatus.newBuilder().setNodeId("n2");
    nodes.get(0).status = status.setPeerId("n2-forgotten").build();
    nodes.get(1).status = status.setPeerId("n2").build();
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThat(admin.statuses(map).get(map.node("n2")).status()).isEqualTo(nodes.get(1).status);
    }
  }

  @Test
  void leadersThatTheFirstNodeDoesNotKnowAreAskedOfTheOthers() {
    knows(1, Map.of(FIRST, "", FIRST + 1, "n2"));
    knows(2, Map.of(FIRST + 1, "n2"));
    knows(3, Map.of(FIRST, "n3", FIRST + 2, "n3"));
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThat(admin.map().leaders())
          .isEqualTo(Map.of(FIRST, "n3", FIRST + 1, "n2", FIRST + 2, "n3"));
      assertThat(admin.leader(FIRST)).contains("n3");
    }
  }

  @Test
  void whatTheFirstNodeKnowsCountsMoreThanWhatOthersBelieve() {
    knows(1, Map.of(FIRST, "n1"));
    knows(2, Map.of(FIRST, "n2"));
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThat(admin.map().leaders()).isEqualTo(Map.of(FIRST, "n1"));
    }
  }

  @Test
  void nodesThatDoNotAnswerArePassedOver() throws InterruptedException {
    knows(3, Map.of(FIRST, "n3"));
    servers.get(0).shutdownNow().awaitTermination();
    servers.get(1).shutdownNow().awaitTermination();
    try (AdminClient admin = new AdminClient(List.of(address(1), address(3)), DEADLINE)) {
      assertThat(admin.map().leaders()).isEqualTo(Map.of(FIRST, "n3"));
      assertThat(admin.leader(FIRST + 1)).isEmpty();
    }
  }

  @Test
  void aCallIsRepeatedWhenTheLeaderAsksForThatButNotWhenItRefuses() {
    knows(1, Map.of(FIRST, "n1"));
    Iterator<ErrorDetail> answers =
        List.of(
                KvErrors.retryLater(Reason.UNAVAILABLE, 1, "not yet"),
                KvErrors.refused(Reason.PERMISSION_DENIED, "no admin"))
            .iterator();
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThatThrownBy(() ->
              admin.atLeader(
                  FIRST,
                  leader -> {
                    throw KvErrors.toStatus(answers.next());
                  }))
          .hasMessageContaining("no admin")
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.DENIED));
    }
  }

  @Test
  void aFailedCallNamesItsNodeAndWarnsOnlyOfAChangeThatWasSent() throws InterruptedException {
    servers.get(1).shutdownNow().awaitTermination();
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThat(explained(() -> admin.events(address(1)))).isEqualTo(address(1) + ": broken");
      assertThat(explained(() -> admin.flush(address(1))))
          .startsWith(address(1) + ": broken; the change may have been made");
      assertThat(explained(() -> admin.flush(address(2))))
          .isEqualTo(address(2) + " cannot be reached from here: connection refused");
    }
  }

  @Test
  void aNodeOutOfReachThatNoEndpointRelaysToIsNamedWithTheRemedy() throws InterruptedException {
    servers.get(1).shutdownNow().awaitTermination();
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThat(explained(() -> admin.events(map.node("n2"))))
          .startsWith(address(2) + " cannot be reached from here: connection refused")
          .contains("does not relay", "nodes' network", "--endpoint");
    }
  }

  @Test
  void replicasOutOfReachAreNamedInsteadOfAMissingLeader() {
    assertThat(new ClusterMap(map, Map.of(), Set.of("n1", "n2", "n3")).whyNoLeader(FIRST))
        .contains(address(1), address(2), address(3))
        .doesNotContain("leader");
    assertThat(new ClusterMap(map, Map.of(), Set.of("n1", "n2")).whyNoLeader(FIRST))
        .isEqualTo("the meta shard has no leader now");
  }

  private static String explained(ThrowingCallable call) {
    return FailedCalls.explain(catchThrowableOfType(StatusRuntimeException.class, call))
        .getMessage();
  }

  @Test
  void aClusterThatIsDownIsAnErrorThatNamesTheNodes() throws InterruptedException {
    for (Server server : servers) {
      server.shutdownNow().awaitTermination();
    }
    try (AdminClient admin = new AdminClient(List.of(address(1)), DEADLINE)) {
      assertThatThrownBy(admin::map)
          .isInstanceOf(OpsException.class)
          .hasMessageContaining(address(1));
    }
  }
}
