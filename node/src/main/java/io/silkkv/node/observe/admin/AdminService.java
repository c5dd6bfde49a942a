package io.silkkv.node.observe.admin;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.serve.backup.LastBackups;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Handover;
import io.silkkv.router.Handovers;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Membership;
import io.silkkv.router.Merging;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CancelChangeRequest;
import io.silkkv.v1.CancelChangeResponse;
import io.silkkv.v1.ChangeEngineOptionsRequest;
import io.silkkv.v1.ChangeEngineOptionsResponse;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ChangeReplicasResponse;
import io.silkkv.v1.EngineOptionStatus;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.FlushResponse;
import io.silkkv.v1.ForgetNodeRequest;
import io.silkkv.v1.ForgetNodeResponse;
import io.silkkv.v1.GetEventsRequest;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.HandOverShardRequest;
import io.silkkv.v1.HandOverShardResponse;
import io.silkkv.v1.JoinClusterRequest;
import io.silkkv.v1.JoinClusterResponse;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.MergeShardsResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.RecordBackupResponse;
import io.silkkv.v1.RefreshShardMapRequest;
import io.silkkv.v1.RefreshShardMapResponse;
import io.silkkv.v1.SetDrainingRequest;
import io.silkkv.v1.SetDrainingResponse;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.SplitShardResponse;
import io.silkkv.v1.TransferLeadershipRequest;
import io.silkkv.v1.TransferLeadershipResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code silkkv.v1.Admin}: what this node knows and does itself. An operator who asks a node means
 * that node, and the errors name the right one. Only a call that asks for it is relayed.
 */
public final class AdminService extends AdminGrpc.AdminImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);

  private final LeaderTransfer successors;
  private final String nodeId;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final StatusReport status;
  private final Supplier<GetEventsResponse> events;
  private final MembershipCalls membership;
  private final MapCalls mapCalls;
  private final Runnable refreshMap;
  private final EngineSettings engine;
  private final LastBackups backups;

  public AdminService(
      StatusInputs inputs,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      StatusReport status,
      DataPlane data,
      Peers peers,
      ControlLoop loop) {
    this.successors = new LeaderTransfer(maps, peers, loop);
    this.nodeId = inputs.nodeId();
    this.events = inputs.events();
    this.engine = inputs.engine();
    this.backups = inputs.backups();
    this.membership = new MembershipCalls(data.mapWriter(), replicas, maps, peers);
    this.refreshMap = data::refreshMap;
    this.replicas = replicas;
    this.maps = maps;
    this.status = status;
    this.mapCalls = new MapCalls(nodeId, inputs.peerId(), replicas, maps, loop.serialExecutor());
  }

  /** On an event loop. */
  @Override
  public void getShardMap(GetShardMapRequest request, StreamObserver<GetShardMapResponse> out) {
    mapCalls.answer(request, out);
  }

  @Override
  public void getNodeStatus(GetNodeStatusRequest request, StreamObserver<NodeStatus> out) {
    out.onNext(request.getGroupsOnly() ? status.brief() : status.now());
    out.onCompleted();
  }

  @Override
  public void changeReplicas(
      ChangeReplicasRequest request, StreamObserver<ChangeReplicasResponse> out) {
    membership.answer(
        membership.changeReplicas(request),
        out,
        map -> ChangeReplicasResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void cancelChange(CancelChangeRequest request, StreamObserver<CancelChangeResponse> out) {
    long shardId = request.getShardId();
    membership.answer(
        membership.changeShard(shardId, map -> Membership.withdraw(map, shardId)),
        out,
        map -> CancelChangeResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void splitShard(SplitShardRequest request, StreamObserver<SplitShardResponse> out) {
    long shardId = request.getShardId();
    membership.answer(
        membership.changeShard(
            shardId,
            map ->
                Splitting.plan(
                    map,
                    shardId,
                    request.getAt(),
                    request.getAlsoAtList(),
                    !request.getMergeable())),
        out,
        map -> {
          Shard holder = map.find(request.getAt());
          boolean made = holder.start().equals(request.getAt());
          return SplitShardResponse.newBuilder()
              .setShardMapVersion(map.version())
              .setNewShardId(
                  made ? holder.shardId() : Objects.requireNonNull(holder.split()).newShardId())
              .build();
        });
  }

  @Override
  public void mergeShards(MergeShardsRequest request, StreamObserver<MergeShardsResponse> out) {
    long left = request.getLeftShardId();
    membership.answer(
        membership.changeShard(left, map -> Merging.plan(map, left, request.getRightShardId())),
        out,
        map ->
            MergeShardsResponse.newBuilder()
                .setShardMapVersion(map.version())
                .setNewShardId(Objects.requireNonNull(map.merge(left)).newShardId())
                .build());
  }

  @Override
  public void handOverShard(
      HandOverShardRequest request, StreamObserver<HandOverShardResponse> out) {
    long shardId = request.getShardId();
    membership.answer(
        membership.changeShard(
            shardId, map -> Handovers.plan(map, shardId, request.getTargetGroup())),
        out,
        map -> {
          // There is none when the shard is in that group already.
          Handover handover = map.handover(shardId);
          return HandOverShardResponse.newBuilder()
              .setShardMapVersion(map.version())
              .setTargetGroup(handover == null ? request.getTargetGroup() : handover.to())
              .build();
        });
  }

  @Override
  public void setDraining(SetDrainingRequest request, StreamObserver<SetDrainingResponse> out) {
    membership.answer(
        membership.change(map -> Membership.drain(map, request.getNodeId(), request.getDraining())),
        out,
        map -> SetDrainingResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void joinCluster(JoinClusterRequest request, StreamObserver<JoinClusterResponse> out) {
    membership.answer(
        membership.join(request),
        out,
        map -> JoinClusterResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void forgetNode(ForgetNodeRequest request, StreamObserver<ForgetNodeResponse> out) {
    membership.answer(
        membership.change(map -> Membership.forget(map, request.getNodeId())),
        out,
        map -> ForgetNodeResponse.newBuilder().setShardMapVersion(map.version()).build());
  }

  @Override
  public void recordBackup(RecordBackupRequest request, StreamObserver<RecordBackupResponse> out) {
    membership.answer(
        "the date of the last backup",
        backups.record(request),
        out,
        done -> RecordBackupResponse.getDefaultInstance());
  }

  @Override
  public void refreshShardMap(
      RefreshShardMapRequest request, StreamObserver<RefreshShardMapResponse> out) {
    refreshMap.run();
    out.onNext(RefreshShardMapResponse.getDefaultInstance());
    out.onCompleted();
  }

  @Override
  public void getEvents(GetEventsRequest request, StreamObserver<GetEventsResponse> out) {
    out.onNext(events.get());
    out.onCompleted();
  }

  @Override
  public void changeEngineOptions(
      ChangeEngineOptionsRequest request, StreamObserver<ChangeEngineOptionsResponse> out) {
    EngineOptions now;
    try {
      now = engine.change(request.getValuesMap());
    } catch (IllegalArgumentException e) {
      out.onError(KvErrors.toStatus(CallErrors.badField("values", String.valueOf(e.getMessage()))));
      return;
    }
    if (request.getValuesCount() > 0) {
      LOG.info("engine options changed until this node ends: {}", request.getValuesMap());
    }
    ChangeEngineOptionsResponse.Builder answer = ChangeEngineOptionsResponse.newBuilder();
    for (EngineOption<?> option : EngineOption.CATALOG.all()) {
      answer.addOptions(
          EngineOptionStatus.newBuilder()
              .setName(option.key())
              .setValue(now.text(option))
              .setDefaultValue(EngineOptions.DEFAULTS.text(option))
              .setUnit(option.type().unit())
              .setRange(option.type().description())
              .setLive(option.isLive())
              .setEffect(option.meaning()));
    }
    out.onNext(answer.build());
    out.onCompleted();
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> out) {
    ShardMap map = maps.map();
    Shard shard = map.byId(request.getShardId());
    Replica replica = replicas.replica(request.getShardId());
    if (shard == null || replica == null) {
      out.onError(KvErrors.toStatus(notOnThisNode(request.getShardId())));
      return;
    }
    ReplicaRef target = shard.replicaOn(request.getTargetNodeId());
    if (target == null) {
      List<String> nodes = shard.replicas().stream().map(ReplicaRef::nodeId).toList();
      out.onError(
          KvErrors.toStatus(
              CallErrors.badField(
                  "target_node_id",
                  "shard "
                      + shard.shardId()
                      + " has no replica on node '"
                      + request.getTargetNodeId()
                      + "'; it has on "
                      + nodes)));
      return;
    }
    if (!replica.group().leads()) {
      String leader = StatusReport.leaderNode(map, replica.leaderPeerId());
      out.onError(
          KvErrors.toStatus(KvErrors.notLeader(shard.shardId(), leader.isEmpty() ? null : leader)));
      return;
    }
    answerWhenDone(
        target.nodeId().equals(nodeId)
            ? replica.group().readBarrier()
            : transfer(replica, target)
                .exceptionallyCompose(
                    failure -> CompletableFuture.failedFuture(laterIfBusy(shard, failure))),
        out,
        TransferLeadershipResponse.getDefaultInstance(),
        "moving the leadership of shard " + shard.shardId());
  }

  private CompletableFuture<Void> transfer(Replica replica, ReplicaRef target) {
    String why =
        "node "
            + target.nodeId()
            + " cannot lead shard "
            + replica.shardId()
            + ": it does not answer or has no vote yet";
    return successors
        .handOver(replica.group(), target.peerId())
        .thenAccept(taken -> {
          if (!taken) {
            throw KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, why));
          }
        });
  }

  /** Raft keeps the leadership where it is while the voters change. */
  private Throwable laterIfBusy(Shard asked, Throwable failure) {
    ShardMap map = maps.map();
    Shard now = Objects.requireNonNullElse(map.byId(asked.shardId()), asked);
    if (!PlannedChanges.isChanging(map, asked) && !PlannedChanges.isChanging(map, now)) {
      return failure;
    }
    return KvErrors.toStatus(
        KvErrors.retryLater(
            Reason.UNAVAILABLE,
            MembershipCalls.BUSY_RETRY_MILLIS,
            "the replicas of shard " + asked.shardId() + " are changing"));
  }

  @Override
  public void flush(FlushRequest request, StreamObserver<FlushResponse> out) {
    Collection<Replica> chosen;
    if (request.getShardId() == 0) {
      chosen = replicas.replicas();
    } else {
      Replica replica = replicas.replica(request.getShardId());
      if (replica == null) {
        out.onError(KvErrors.toStatus(notOnThisNode(request.getShardId())));
        return;
      }
      chosen = List.of(replica);
    }
    List<CompletableFuture<?>> flushes = new ArrayList<>();
    for (Replica replica : chosen) {
      flushes.add(replica.flush());
    }
    answerWhenDone(
        CompletableFuture.allOf(flushes.toArray(CompletableFuture<?>[]::new)),
        out,
        FlushResponse.getDefaultInstance(),
        "a flush");
  }

  private static <R> void answerWhenDone(
      CompletableFuture<?> work, StreamObserver<R> out, R response, String what) {
    // With a handler, what is sent to a client that went away is dropped instead of thrown.
    ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {});
    var _ =
        work.whenComplete((done, failure) -> {
          if (failure == null) {
            out.onNext(response);
            out.onCompleted();
          } else {
            out.onError(KvErrors.toStatus(failed(CallErrors.unwrap(failure), what)));
          }
        });
  }

  private static ErrorDetail failed(Throwable failure, String what) {
    if (failure instanceof StatusRuntimeException) {
      return KvErrors.fromStatus(failure);
    }
    if (failure instanceof ProposalException refusal) {
      return KvErrors.detail(
          Reason.UNAVAILABLE, Applied.MAYBE, what + " failed: " + refusal.getMessage());
    }
    LOG.warn("{} failed", what, failure);
    return KvErrors.detail(
        Reason.INTERNAL, Applied.MAYBE, what + " failed on this node; see its log");
  }

  private ErrorDetail notOnThisNode(long shardId) {
    Shard elsewhere = maps.map().byId(shardId);
    return KvErrors.withCurrentShards(
        KvErrors.badField(
            Reason.SHARD_NOT_FOUND,
            "shard_id",
            "node " + nodeId + " has no replica of shard " + shardId),
        elsewhere == null ? List.of() : List.of(elsewhere));
  }
}
