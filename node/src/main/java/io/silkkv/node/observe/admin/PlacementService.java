package io.silkkv.node.observe.admin;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.load.LoadSampler;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ManualPlacements;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ChangeSettingsRequest;
import io.silkkv.v1.ChangeSettingsResponse;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleasePlacementRequest;
import io.silkkv.v1.ReleasePlacementResponse;
import io.silkkv.v1.SetPlacementPausedRequest;
import io.silkkv.v1.SetPlacementPausedResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code silkkv.v1.Placement}. Thread-safe. */
public final class PlacementService extends PlacementGrpc.PlacementImplBase {
  private static final long EXPLAIN_SECONDS = 2;

  private final Self self;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final Placer placer;
  private final LoadSampler sampler;
  private final MembershipCalls membership;
  private final PeerClient peers;

  /** What this node's configuration says. */
  public record Self(String nodeId, String zone, ClusterSettings given) {}

  public PlacementService(
      Self self,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      Placer placer,
      LoadSampler sampler,
      MapWriter writer,
      PeerClient peers) {
    this.self = self;
    this.replicas = replicas;
    this.maps = maps;
    this.placer = placer;
    this.sampler = sampler;
    this.peers = peers;
    this.membership = new MembershipCalls(writer, replicas, maps, peers);
  }

  @Override
  public void explainPlacement(
      ExplainPlacementRequest request, StreamObserver<PlacementReport> out) {
    var _ =
        explain(request)
            .whenComplete((report, failure) -> {
              if (failure == null) {
                out.onNext(report);
                out.onCompleted();
              } else {
                out.onError(
                    KvErrors.toStatus(
                        KvErrors.refused(
                            Reason.NO_LEADER, "no coordinator answers now; see 'silkkv status'")));
              }
            });
  }

  private CompletableFuture<PlacementReport> explain(ExplainPlacementRequest request) {
    Replica meta = replicas.replica(ShardMap.META_SHARD_ID);
    PlacementReport here =
        meta != null && meta.leads() ? placer.report(!request.getWithoutShards()) : null;
    if (here != null) {
      return CompletableFuture.completedFuture(
          here.toBuilder().setCoordinatorNodeId(self.nodeId).build());
    }
    CompletableFuture<PlacementReport> report =
        CompletableFuture.failedFuture(new IllegalStateException("not the coordinator"));
    ExplainPlacementRequest passed = request.toBuilder().setForwarded(true).build();
    for (String nodeId : request.getForwarded() ? List.<String>of() : coordinators(meta)) {
      report =
          report.exceptionallyCompose(failure -> peers.explain(nodeId, passed, EXPLAIN_SECONDS));
    }
    return report;
  }

  /** The meta shard's leader; where that is unknown, all that may be. */
  private List<String> coordinators(@Nullable Replica meta) {
    ShardMap map = maps.map();
    String leader = meta == null ? "" : StatusReport.leaderNode(map, meta.leaderPeerId());
    return leader.isEmpty()
        ? map.meta().replicas().stream().map(replica -> replica.nodeId()).toList()
        : List.of(leader);
  }

  @Override
  public void setPlacementPaused(
      SetPlacementPausedRequest request, StreamObserver<SetPlacementPausedResponse> out) {
    membership.answer(
        membership.change(map -> map.withPolicy(map.policy().withPaused(request.getPaused()))),
        out,
        map -> SetPlacementPausedResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void releasePlacement(
      ReleasePlacementRequest request, StreamObserver<ReleasePlacementResponse> out) {
    membership.answer(
        membership.change(map -> released(map, request.getShardIdsList())),
        out,
        map -> ReleasePlacementResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  private static ShardMap released(ShardMap map, List<Long> shardIds) {
    ShardMap next = shardIds.isEmpty() ? ManualPlacements.releaseAll(map) : map;
    for (long shardId : shardIds) {
      next = ManualPlacements.release(next, shardId);
    }
    return next;
  }

  @Override
  public void changeSettings(
      ChangeSettingsRequest request, StreamObserver<ChangeSettingsResponse> out) {
    membership.answer(
        membership.change(map -> {
          ClusterSettings now = new ClusterSettings(map.policy().settings());
          ClusterSettings next = now.commanded(request.getValuesMap());
          return next.equals(now) || !(request.getAcceptLosses() || now.losses(next).isEmpty())
              ? map
              : map.withPolicy(next.storedIn(map.policy()));
        }),
        out,
        map -> {
          ClusterSettings now = new ClusterSettings(map.policy().settings());
          return ChangeSettingsResponse.newBuilder()
              .addAllLosses(now.losses(now.commanded(request.getValuesMap())))
              .putAllSettings(now.inForce())
              .build();
        });
  }

  @Override
  public void getFigures(GetFiguresRequest request, StreamObserver<GetFiguresResponse> out) {
    out.onNext(figures(request));
    out.onCompleted();
  }

  /** May wait for the disk. */
  public GetFiguresResponse figures(GetFiguresRequest request) {
    return GetFiguresResponse.newBuilder()
        .setZone(self.zone)
        .putAllSettings(self.given.texts())
        .addAllReplicas(sampler.survey(maps.map(), request))
        .addAllSightings(placer.liveness().exchange(request.getSightingsList()))
        .build();
  }
}
