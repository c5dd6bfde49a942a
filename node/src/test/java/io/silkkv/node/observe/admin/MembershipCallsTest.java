package io.silkkv.node.observe.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.MapBootstrap;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.FakePeers;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.JoinClusterRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the meta leader refuses. n1 leads shard 2 with n2 and n3; n4 holds nothing. */
class MembershipCallsTest {
  private final FakePeers peers = new FakePeers();
  private final ShardMap first =
      Membership.join(
          ShardMap.initial(new UUID(1, 0), List.of(node(1), node(2), node(3)), List.of()), node(4));
  private final ShardMapHolder maps = new ShardMapHolder(first, true);
  private final FakeShard meta = new FakeShard(1);
  private MembershipCalls calls;

  private static NodeInfo node(int number) {
    return new NodeInfo("n" + number, "h:" + number, "h:1" + number, "h:2" + number);
  }

  @BeforeEach
  void start() {
    meta.leader = "n1";
    meta.engine.apply(
        new WriteBatch()
            .put(
                Slice.wrap(MapBootstrap.MAP_KEY.toByteArray()),
                Slice.wrap(first.toProto().toByteArray())));
    FakeReplicas replicas = new FakeReplicas().add(meta.on("n1"));
    calls =
        new MembershipCalls(
            new MapWriter(replicas.metaStore(), maps, Runnable::run), replicas, maps, peers);
    peers.follow(first);
  }

  private Shard change(String add, String remove) {
    return calls
        .changeReplicas(
            ChangeReplicasRequest.newBuilder()
                .setShardId(2)
                .setAddNodeId(add)
                .setRemoveNodeId(remove)
                .build())
        .join()
        .byId(2);
  }

  private ShardMap join(NodeInfo node) {
    return calls
        .join(
            JoinClusterRequest.newBuilder()
                .setNode(node.toProto())
                .setSupportedFeatureLevel(FeatureLevel.CURRENT)
                .build())
        .join();
  }

  @Test
  void withOneOfThreeDownOnlyThatOneMayBeRemoved() {
    peers.down.add("n3");
    for (String live : List.of("n1", "n2")) {
      assertThatThrownBy(() -> change("", live)).hasMessageContainingAll("no quorum", "[n3]");
    }
    assertThat(maps.map()).isEqualTo(first);
    assertThat(change("", "n3").changing()).isTrue();
  }

  @Test
  void aMoveThatKeepsTheQuorumIsAllowed() {
    peers.down.add("n3");
    assertThat(change("n4", "n2").changing()).isTrue();
  }

  @Test
  void aShardOnAFullDiskMayBeSplitSoThatHalfOfItCanMove() {
    peers.full.add("n3");
    calls.changeShard(2, map -> Splitting.plan(map, 2, ByteString.copyFromUtf8("m"))).join();
    assertThat(maps.map().atRest(2)).isFalse();
  }

  @Test
  void whatCannotFinishIsNotBegun() {
    peers.full.addAll(List.of("n3", "n4"));
    assertThatThrownBy(() -> change("n4", "")).hasMessageContaining("n4 is full");
    peers.down.add("n4");
    assertThatThrownBy(() -> change("n4", "n2")).hasMessageContaining("n4 does not answer");
    peers.leaders.remove(2L);
    assertThatThrownBy(() -> change("", "n3")).hasMessageContaining("no leader");
    assertThat(maps.map()).isEqualTo(first);
  }

  @Test
  void aChangeIsWithdrawnWhileItsTargetIsDown() {
    change("n4", "");
    peers.down.add("n4");
    assertThat(change("", "n4").withdrawing()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_LEADER", "NO_LEADER", "NOT_READY", "OVERLOADED", "CLOSED"})
  void aChangeThatNeverReachedTheLogMayBeRetried(ProposalException.Reason reason) {
    ProposalException refusal = ProposalException.of(reason, "refused");
    meta.proposals = command -> CompletableFuture.failedFuture(refusal);
    ErrorDetail ofWrite = failureOfAChange();
    meta.barrier = CompletableFuture.failedFuture(refusal);

    assertThat(List.of(ofWrite, failureOfAChange()))
        .allMatch(detail -> detail.getApplied() == Applied.NEVER)
        .allMatch(detail -> detail.getRetryAfterMillis() > 0);
  }

  @Test
  void aChangeWhoseOutcomeWasNotSeenMayHaveBeenMade() {
    meta.proposals =
        command ->
            CompletableFuture.failedFuture(ProposalException.unknownOutcome("lost", null, null));

    assertThat(failureOfAChange().getApplied()).isEqualTo(Applied.MAYBE);
  }

  private ErrorDetail failureOfAChange() {
    CompletableFuture<ShardMap> answer = new CompletableFuture<>();
    calls.answer(
        calls.change(map -> Membership.add(map, 2, "n4")),
        new StreamObserver<ShardMap>() {
          @Override
          public void onNext(ShardMap map) {
            answer.complete(map);
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        },
        map -> map);
    return answer.handle((map, failure) -> KvErrors.fromStatus(failure)).join();
  }

  @Test
  void nobodyTakesThePlaceOfANodeThatRuns() {
    NodeInfo copy = new NodeInfo("n3", "x:1", "x:2", "x:3");
    NodeInfo namesake = new NodeInfo("n3", "x:1", "x:2", "x:3", "n3-b", false);
    for (NodeInfo node : List.of(copy, namesake)) {
      assertThatThrownBy(() -> join(node)).hasMessageContaining("n3 runs at h:3");
    }
    peers.down.add("n3");
    assertThat(join(namesake).node("n3")).isEqualTo(namesake);
  }
}
