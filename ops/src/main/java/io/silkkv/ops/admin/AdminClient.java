package io.silkkv.ops.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeEngineOptionsRequest;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.EngineOptionStatus;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Event;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.ForgetNodeRequest;
import io.silkkv.v1.GetEventsRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.SetDrainingRequest;
import io.silkkv.v1.ShardLeader;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.TransferLeadershipRequest;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code silkkv.v1.Admin} of the nodes of a cluster. Channels are kept per address until
 * {@link #close}. Thread-safe.
 */
public final class AdminClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminClient.class);

  private static final int ATTEMPTS = 20;
  private static final long RETRY_MILLIS = 250;

  private final List<String> endpoints;
  private final Duration deadline;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  /**
   * @param endpoints host:port of nodes; the first that answers is asked for the shard map
   * @param deadline of each call
   */
  public AdminClient(List<String> endpoints, Duration deadline) {
    this.endpoints = List.copyOf(endpoints);
    this.deadline = deadline;
  }

  /**
   * The shard map that the first answering end point knows, and the leaders. A node knows those of
   * its own replicas for certain, so for what it does not know, the others are asked.
   *
   * @throws OpsException when none answers
   */
  public ClusterMap map() {
    List<String> failures = new ArrayList<>();
    for (String endpoint : endpoints) {
      try {
        GetShardMapResponse answer = shardMap(endpoint);
        ShardMap map = ShardMap.fromProto(answer.getMap());
        Map<Long, String> leaders = new LinkedHashMap<>();
        addLeaders(answer, leaders);
        addLeadersOfOthers(map, endpoint, leaders);
        return new ClusterMap(map, leaders);
      } catch (StatusRuntimeException e) {
        String why = text(e);
        failures.add(why.equals("not reachable") ? endpoint : endpoint + " (" + why + ")");
      }
    }
    throw new OpsException(
        ExitCode.UNAVAILABLE,
        "no node answers at "
            + String.join(", ", failures)
            + "; start a cluster with 'silkkv up', or name a running node with --endpoint");
  }

  private GetShardMapResponse shardMap(String endpoint) {
    return stub(endpoint).getShardMap(GetShardMapRequest.getDefaultInstance());
  }

  private static void addLeaders(GetShardMapResponse answer, Map<Long, String> leaders) {
    for (ShardLeader leader : answer.getLeadersList()) {
      if (!leader.getNodeId().isEmpty()) {
        leaders.putIfAbsent(leader.getShardId(), leader.getNodeId());
      }
    }
  }

  private void addLeadersOfOthers(ShardMap map, String asked, Map<Long, String> leaders) {
    Set<String> others = new LinkedHashSet<>(endpoints);
    map.nodes().forEach(node -> others.add(node.address()));
    others.remove(asked);
    for (String other : others) {
      if (map.all().stream().allMatch(shard -> leaders.containsKey(shard.shardId()))) {
        return;
      }
      try {
        addLeaders(shardMap(other), leaders);
      } catch (StatusRuntimeException e) {
        LOG.debug("{} does not say which shards it leads", other, e);
      }
    }
  }

  /** A node's answer, or why there is none. */
  public record StatusOrFailure(@Nullable NodeStatus status, String failure) {}

  /** Asks every node of the map; nodes that do not answer are part of the result. */
  public Map<NodeInfo, StatusOrFailure> statuses(ShardMap map) {
    Map<NodeInfo, StatusOrFailure> statuses = new LinkedHashMap<>();
    for (NodeInfo node : map.nodes()) {
      try {
        statuses.put(node, new StatusOrFailure(status(address(node)), ""));
      } catch (StatusRuntimeException e) {
        statuses.put(node, new StatusOrFailure(null, text(e)));
      }
    }
    return statuses;
  }

  /**
   * Where a node is reached from here: the end point at which it answers when the map's address is
   * none of the end points, because that may mean nothing outside of the nodes' network.
   */
  private String address(NodeInfo node) {
    if (!endpoints.contains(node.address())) {
      for (String endpoint : endpoints) {
        if (nodeAt(endpoint).equals(node.nodeId())) {
          return endpoint;
        }
      }
    }
    return node.address();
  }

  /** Node id, or empty when none answers. */
  private String nodeAt(String endpoint) {
    try {
      return status(endpoint).getNodeId();
    } catch (StatusRuntimeException e) {
      return "";
    }
  }

  /**
   * State of one node.
   *
   * @throws StatusRuntimeException when it does not answer
   */
  public NodeStatus status(String address) {
    return stub(address).getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
  }

  /**
   * What happened to a node's replicas lately, oldest first.
   *
   * @throws StatusRuntimeException when it does not answer
   */
  public List<Event> events(String address) {
    return stub(address).getEvents(GetEventsRequest.getDefaultInstance()).getEventsList();
  }

  /**
   * Changes options of the engines of a node.
   *
   * @param values none to change nothing
   * @return all options as of now
   * @throws OpsException with what is wrong
   */
  public List<EngineOptionStatus> changeEngineOptions(String address, Map<String, String> values) {
    try {
      return stub(address)
          .changeEngineOptions(ChangeEngineOptionsRequest.newBuilder().putAllValues(values).build())
          .getOptionsList();
    } catch (StatusRuntimeException e) {
      ErrorDetail detail = KvErrors.fromStatus(e);
      boolean bad = detail.getReason() == Reason.INVALID_ARGUMENT;
      throw new OpsException(
          bad ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE,
          bad ? detail.getMessage() : address + ": " + text(e),
          e);
    }
  }

  /** The node that leads a shard, by what any end point knows; empty when none knows one. */
  public Optional<String> leader(long shardId) {
    return Optional.ofNullable(map().leaders().get(shardId));
  }

  /** Moves a shard's leadership; returns when it is there. */
  public void transferLeadership(String address, long shardId, String targetNodeId) {
    MessageLite unused =
        stub(address)
            .transferLeadership(
                TransferLeadershipRequest.newBuilder()
                    .setShardId(shardId)
                    .setTargetNodeId(targetNodeId)
                    .build());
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
    atMetaLeader(admin -> admin.changeReplicas(request));
  }

  /**
   * Makes two shards of one; returns when that is decided.
   *
   * @param at first key of the new shard
   * @throws OpsException with what is wrong
   */
  public void splitShard(long shardId, ByteString at) {
    SplitShardRequest request =
        SplitShardRequest.newBuilder().setShardId(shardId).setAt(at).build();
    atMetaLeader(admin -> admin.splitShard(request));
  }

  /** Marks a node to be emptied, or takes that back; returns when that is decided. */
  public void setDraining(String nodeId, boolean draining) {
    SetDrainingRequest request =
        SetDrainingRequest.newBuilder().setNodeId(nodeId).setDraining(draining).build();
    atMetaLeader(admin -> admin.setDraining(request));
  }

  /** Takes a node without replicas out of the cluster. */
  public void forgetNode(String nodeId) {
    ForgetNodeRequest request = ForgetNodeRequest.newBuilder().setNodeId(nodeId).build();
    atMetaLeader(admin -> admin.forgetNode(request));
  }

  /** The lead may move between the question who has it and the call. */
  private void atMetaLeader(Function<AdminGrpc.AdminBlockingStub, MessageLite> call) {
    for (int attempt = 1; ; attempt++) {
      ClusterMap known = map();
      String leader = known.leaders().get(ShardMap.META_SHARD_ID);
      try {
        if (leader != null) {
          MessageLite unused = call.apply(stub(address(known.shards().node(leader))));
          return;
        }
      } catch (StatusRuntimeException e) {
        ErrorDetail detail = KvErrors.fromStatus(e);
        if (detail.getReason() != Reason.NOT_LEADER || attempt == ATTEMPTS) {
          throw new OpsException(
              detail.getReason() == Reason.INVALID_ARGUMENT
                  ? ExitCode.BAD_INPUT
                  : ExitCode.UNAVAILABLE,
              detail.getMessage(),
              e);
        }
      }
      if (attempt == ATTEMPTS) {
        throw new OpsException(
            ExitCode.UNAVAILABLE,
            "the meta shard has no leader now, and only that one changes members; try again");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
    }
  }

  /** Flushes the memtables of all replicas of a node; returns when they are durable. */
  public void flush(String address) {
    MessageLite unused = stub(address).flush(FlushRequest.getDefaultInstance());
  }

  private AdminGrpc.AdminBlockingStub stub(String address) {
    return stub(address, AdminGrpc::newBlockingStub)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private <T> T stub(String address, Function<ManagedChannel, T> create) {
    return create.apply(
        channels.computeIfAbsent(
            address,
            target ->
                NettyChannelBuilder.forTarget("dns:///" + target)
                    .usePlaintext()
                    // The JVM's https.proxyHost is for the web, not for a cluster.
                    .proxyDetector(unused -> null)
                    .build()));
  }

  /** Short words for the usual cases, because a table or a list has little room. */
  private static String text(StatusRuntimeException e) {
    Status status = e.getStatus();
    Throwable cause = status.getCause();
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> "no answer in time";
      case UNAVAILABLE ->
          cause == null || cause instanceof ConnectException
              ? "not reachable"
              : "not reachable (" + cause.getClass().getSimpleName() + ")";
      default -> status.getCode() + " " + status.getDescription();
    };
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
