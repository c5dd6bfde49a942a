package io.silkkv.ops.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Handovers;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.CancelChangeRequest;
import io.silkkv.v1.CancelChangeResponse;
import io.silkkv.v1.ChangeEngineOptionsRequest;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ChangeReplicasResponse;
import io.silkkv.v1.EngineOptionStatus;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Event;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.ForgetNodeRequest;
import io.silkkv.v1.ForgetNodeResponse;
import io.silkkv.v1.GetEventsRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.HandOverShardRequest;
import io.silkkv.v1.HandOverShardResponse;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.MergeShardsResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.ReleasePlacementRequest;
import io.silkkv.v1.SetDrainingRequest;
import io.silkkv.v1.SetDrainingResponse;
import io.silkkv.v1.SetPlacementPausedRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.SplitShardResponse;
import io.silkkv.v1.TransferLeadershipRequest;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code silkkv.v1.Admin} of the nodes of a cluster, and has the channels for their other
 * services. Channels are kept per address until {@link #close}. Thread-safe.
 */
public final class AdminClient implements AutoCloseable {
  /** As the target of a handover: a group that is made for it. */
  public static final long NEW_GROUP = Handovers.NEW_GROUP;

  private static final GetNodeStatusRequest GROUPS_ONLY =
      GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build();

  /** Enough for an election, however short the deadline. */
  private static final int MIN_ATTEMPTS = 20;

  private static final long RETRY_MILLIS = 250;

  /** For calls that any node answers at once. Bulk commands have far longer deadlines. */
  private static final long QUICK_MILLIS = 10_000;

  private final Duration deadline;
  private final NodeRoutes routes;
  private final MapLookup maps;

  /** Version of the map with the last change that this client asked for. */
  private final AtomicLong decided = new AtomicLong();

  /** Without TLS. */
  public AdminClient(List<String> endpoints, Duration deadline) {
    this(endpoints, deadline, Credentials.PLAINTEXT);
  }

  /** For the cluster of the first endpoint that answers. */
  public AdminClient(List<String> endpoints, Duration deadline, Credentials credentials) {
    this(endpoints, deadline, Duration.ZERO, credentials, new ClusterPin(), false);
  }

  /**
   * @param endpoints host:port of nodes; the first that answers is asked for the shard map
   * @param deadline of each call
   * @param patience for how long the endpoints may all be down before the first answer
   * @param endpointsOnly whether other nodes are called only through a relay
   */
  public AdminClient(
      List<String> endpoints,
      Duration deadline,
      Duration patience,
      Credentials credentials,
      ClusterPin cluster,
      boolean endpointsOnly) {
    this.deadline = deadline;
    this.routes =
        new NodeRoutes(
            List.copyOf(endpoints), briefly(QUICK_MILLIS), credentials, cluster, endpointsOnly);
    this.maps = new MapLookup(List.copyOf(endpoints), deadline, patience, routes);
  }

  /**
   * The newest shard map and leaders that the nodes know; never a map from before a change that
   * this client has made.
   *
   * @throws OpsException when no node answers, or none that knows of that change
   */
  public ClusterMap map() {
    return maps.newest(decided.get());
  }

  private Duration briefly(long millis) {
    return Duration.ofMillis(Math.min(millis, deadline.toMillis()));
  }

  /** A node's answer, or why there is none. */
  public record StatusOrFailure(@Nullable NodeStatus status, String failure) {}

  /** Asks every node of the map; nodes that do not answer are part of the result. */
  public Map<NodeInfo, StatusOrFailure> statuses(ShardMap map) {
    Map<NodeInfo, StatusOrFailure> statuses = new LinkedHashMap<>();
    List<StatusRuntimeException> causes = new ArrayList<>();
    for (NodeInfo node : map.nodes()) {
      try {
        statuses.put(node, new StatusOrFailure(status(channel(node)), ""));
      } catch (StatusRuntimeException e) {
        String why =
            Addressee.isWrongCluster(e.getTrailers())
                ? "a node of another cluster answers at its address"
                : FailedCalls.reason(e);
        statuses.put(node, new StatusOrFailure(null, why));
        causes.add(e);
      }
    }
    if (causes.size() == statuses.size()) {
      causes.forEach(AuthFailures::check);
    }
    return statuses;
  }

  /**
   * State of one node.
   *
   * @throws StatusRuntimeException when it does not answer
   */
  public NodeStatus status(String address) {
    return status(channel(address));
  }

  private NodeStatus status(Channel node) {
    return AdminGrpc.newBlockingStub(node)
        .withDeadlineAfter(briefly(QUICK_MILLIS).toMillis(), TimeUnit.MILLISECONDS)
        .getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
  }

  /**
   * State of one node's groups; cheap with many shards.
   *
   * @throws StatusRuntimeException when it does not answer
   */
  public List<GroupStatus> groups(String address) {
    return stub(address).getNodeStatus(GROUPS_ONLY).getGroupsList();
  }

  /**
   * What happened to a node's replicas lately, oldest first.
   *
   * @throws StatusRuntimeException when it does not answer
   */
  public List<Event> events(String address) {
    return events(channel(address));
  }

  /** Like {@link #events(String)}, over whichever route reaches the node. */
  public List<Event> events(NodeInfo node) {
    return events(channel(node));
  }

  private List<Event> events(Channel node) {
    return stub(node).getEvents(GetEventsRequest.getDefaultInstance()).getEventsList();
  }

  /**
   * Changes options of the engines of a node.
   *
   * @param values none to change nothing
   * @return all options as of now
   * @throws OpsException with what is wrong
   */
  public List<EngineOptionStatus> changeEngineOptions(String address, Map<String, String> values) {
    return explained(() -> changeEngineOptions(channel(address), values));
  }

  /** Like {@link #changeEngineOptions(String, Map)}, over whichever route reaches the node. */
  public List<EngineOptionStatus> changeEngineOptions(NodeInfo node, Map<String, String> values) {
    return explained(() -> changeEngineOptions(channel(node), values));
  }

  private List<EngineOptionStatus> changeEngineOptions(Channel node, Map<String, String> values) {
    var request = ChangeEngineOptionsRequest.newBuilder().putAllValues(values).build();
    return stub(node).changeEngineOptions(request).getOptionsList();
  }

  private static <R> R explained(Supplier<R> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      AuthFailures.check(e);
      boolean bad = KvErrors.fromStatus(e).getReason() == Reason.INVALID_ARGUMENT;
      throw new OpsException(
          bad ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE, FailedCalls.describe(e), e);
    }
  }

  /** The node that leads a shard, by what any endpoint knows; empty when none knows one. */
  public Optional<String> leader(long shardId) {
    return Optional.ofNullable(map().leaders().get(shardId));
  }

  /** Moves a shard's leadership; returns when it is there. */
  public void transferLeadership(String address, long shardId, String targetNodeId) {
    MessageLite _ = stub(address).transferLeadership(transfer(shardId, targetNodeId));
  }

  /**
   * Moves a shard's leadership from wherever it is; returns when it is there.
   *
   * @throws OpsException with what is wrong
   */
  public void moveLeader(long shardId, String targetNodeId) {
    atLeader(
        shardId,
        leader ->
            AdminGrpc.newBlockingStub(leader).transferLeadership(transfer(shardId, targetNodeId)));
  }

  private static TransferLeadershipRequest transfer(long shardId, String targetNodeId) {
    return TransferLeadershipRequest.newBuilder()
        .setShardId(shardId)
        .setTargetNodeId(targetNodeId)
        .build();
  }

  /**
   * Adds a replica, removes one, or moves one; returns when that is decided.
   *
   * @param addNodeId the node that gets a replica; null for none
   * @param removeNodeId the node that gives its replica up; null for none
   * @throws OpsException with what is wrong
   */
  public void changeReplicas(
      long shardId, @Nullable String addNodeId, @Nullable String removeNodeId) {
    ChangeReplicasRequest request =
        ChangeReplicasRequest.newBuilder()
            .setShardId(shardId)
            .setAddNodeId(addNodeId == null ? "" : addNodeId)
            .setRemoveNodeId(removeNodeId == null ? "" : removeNodeId)
            .build();
    decide(admin -> admin.changeReplicas(request), ChangeReplicasResponse::getShardMapVersion);
  }

  /** Withdraws the pending changes of a shard's replicas; returns when that is decided. */
  public void cancelChange(long shardId) {
    CancelChangeRequest request = CancelChangeRequest.newBuilder().setShardId(shardId).build();
    decide(admin -> admin.cancelChange(request), CancelChangeResponse::getShardMapVersion);
  }

  /**
   * Makes two shards of one; returns when that is decided.
   *
   * @param at first key of the new shard
   * @return id of the new shard
   * @throws OpsException with what is wrong
   */
  public long splitShard(long shardId, ByteString at) {
    return splitShard(SplitShardRequest.newBuilder().setShardId(shardId).setAt(at).build());
  }

  /** Splits a shard with all options of the request. */
  public long splitShard(SplitShardRequest request) {
    return decide(admin -> admin.splitShard(request), SplitShardResponse::getShardMapVersion)
        .getNewShardId();
  }

  /**
   * Makes one shard of two adjacent ones; returns when that is decided.
   *
   * @return id of the shard that takes their place
   * @throws OpsException with what is wrong
   */
  public long mergeShards(long left, long right) {
    MergeShardsRequest request =
        MergeShardsRequest.newBuilder().setLeftShardId(left).setRightShardId(right).build();
    return decide(admin -> admin.mergeShards(request), MergeShardsResponse::getShardMapVersion)
        .getNewShardId();
  }

  /**
   * Moves a shard to another group on the same nodes; returns when that is decided.
   *
   * @param group its number, or {@link #NEW_GROUP}
   * @return number of the group that gets the shard
   * @throws OpsException with what is wrong
   */
  public long handOver(long shardId, long group) {
    HandOverShardRequest request =
        HandOverShardRequest.newBuilder().setShardId(shardId).setTargetGroup(group).build();
    return decide(admin -> admin.handOverShard(request), HandOverShardResponse::getShardMapVersion)
        .getTargetGroup();
  }

  /** Marks a node to be drained, or takes that back; returns when that is decided. */
  public void setDraining(String nodeId, boolean draining) {
    SetDrainingRequest request =
        SetDrainingRequest.newBuilder().setNodeId(nodeId).setDraining(draining).build();
    decide(admin -> admin.setDraining(request), SetDrainingResponse::getShardMapVersion);
  }

  /**
   * What the coordinator does and why.
   *
   * @throws OpsException when there is none
   */
  public PlacementReport placement() {
    return atLeader(ShardMap.META_SHARD_ID, AdminClient::explainPlacement);
  }

  /** Asks one node once for the coordinator's report; empty when that fails. */
  public Optional<PlacementReport> placementAt(NodeInfo node) {
    try {
      return Optional.of(explainPlacement(withDeadline(channel(node))));
    } catch (StatusRuntimeException e) {
      log().debug("{} does not explain the placement", node.nodeId(), e);
      return Optional.empty();
    }
  }

  private static PlacementReport explainPlacement(Channel channel) {
    return PlacementGrpc.newBlockingStub(channel)
        .explainPlacement(ExplainPlacementRequest.getDefaultInstance());
  }

  /** Stops or resumes automatic placement. */
  public void pausePlacement(boolean paused) {
    var request = SetPlacementPausedRequest.newBuilder().setPaused(paused).build();
    MessageLite _ =
        atLeader(
            ShardMap.META_SHARD_ID,
            leader -> PlacementGrpc.newBlockingStub(leader).setPlacementPaused(request));
  }

  /** Lets the planner change shards that were placed by hand; all of them if none is named. */
  public void releasePlacement(List<Long> shardIds) {
    var request = ReleasePlacementRequest.newBuilder().addAllShardIds(shardIds).build();
    MessageLite _ =
        atLeader(
            ShardMap.META_SHARD_ID,
            leader -> PlacementGrpc.newBlockingStub(leader).releasePlacement(request));
  }

  /**
   * Sets or clears the dates of the last backup and restore point.
   *
   * @throws OpsException with what is wrong
   */
  public void recordBackup(RecordBackupRequest dates) {
    MessageLite _ =
        atLeader(
            ShardMap.META_SHARD_ID,
            leader -> AdminGrpc.newBlockingStub(leader).recordBackup(dates));
  }

  /** Takes a node without replicas out of the cluster. */
  public void forgetNode(String nodeId) {
    ForgetNodeRequest request = ForgetNodeRequest.newBuilder().setNodeId(nodeId).build();
    decide(admin -> admin.forgetNode(request), ForgetNodeResponse::getShardMapVersion);
  }

  /** Makes a call that changes the map, and remembers the version in its answer. */
  private <R> R decide(Function<AdminGrpc.AdminBlockingStub, R> call, ToLongFunction<R> version) {
    R answer = atLeader(ShardMap.META_SHARD_ID, call.compose(AdminGrpc::newBlockingStub));
    decided.accumulateAndGet(version.applyAsLong(answer), Math::max);
    return answer;
  }

  /**
   * Calls a shard's leader, within {@link #deadline} unless the call has its own. The leadership
   * may move, or the leader die, between the lookup and the call. The leader may also not know of a
   * new shard yet, or ask for a retry.
   *
   * @throws OpsException with what is wrong
   */
  public <R> R atLeader(long shardId, Function<Channel, R> call) {
    Deadline end = Deadline.after(deadline.toMillis(), TimeUnit.MILLISECONDS);
    for (int attempt = 1; ; attempt++) {
      boolean last = attempt >= MIN_ATTEMPTS && end.isExpired();
      ClusterMap known = map();
      String leader = known.leaders().get(shardId);
      if (known.shards().byId(shardId) == null) {
        throw new OpsException(ExitCode.UNAVAILABLE, "shard " + shardId + " does not exist");
      }
      if (leader == null && last) {
        throw new OpsException(
            ExitCode.UNAVAILABLE,
            known.whyNoLeader(shardId) + ", so nothing is changed; see 'silkkv status'");
      }
      try {
        if (leader != null) {
          return call.apply(withDeadline(channel(known.shards().node(leader))));
        }
      } catch (StatusRuntimeException e) {
        ErrorDetail detail = KvErrors.fromStatus(e);
        Reason reason = detail.getReason();
        boolean passing =
            reason == Reason.NOT_LEADER
                || reason == Reason.NO_LEADER
                || reason == Reason.SHARD_NOT_FOUND
                || FailedCalls.asksForRetry(detail)
                || Addressee.isWrongNode(e.getTrailers())
                || FailedCalls.relayMissed(e)
                || e.getCause() instanceof ConnectException;
        if (!passing || last) {
          throw FailedCalls.explain(e);
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
    }
  }

  /** Flushes the memtables of all replicas of a node; returns when they are durable. */
  public void flush(String address) {
    MessageLite _ = stub(address).flush(FlushRequest.getDefaultInstance());
  }

  private AdminGrpc.AdminBlockingStub stub(String address) {
    return stub(channel(address));
  }

  private AdminGrpc.AdminBlockingStub stub(Channel channel) {
    return AdminGrpc.newBlockingStub(withDeadline(channel));
  }

  /** How long a call may take. */
  public Duration deadline() {
    return deadline;
  }

  private Channel withDeadline(Channel channel) {
    return ClientInterceptors.intercept(
        channel,
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(
                method,
                options.getDeadline() == null
                    ? options.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    : options);
          }
        });
  }

  /**
   * The channel to a node, through a relay if need be. Finding its address may take calls, so keep
   * the result. Any other node refuses its calls, and the next call resolves the name again.
   */
  public Channel channel(NodeInfo node) {
    return routes.to(node);
  }

  /** A channel without a deadline, which is closed with this client. */
  public Channel channel(String address) {
    return routes.at(address);
  }

  @Override
  public void close() {
    routes.close();
  }

  /** Not a constant: starting the logging library would cost every command much of its time. */
  private static Logger log() {
    return LoggerFactory.getLogger(AdminClient.class);
  }
}
