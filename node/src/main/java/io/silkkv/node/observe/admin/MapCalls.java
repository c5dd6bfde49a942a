package io.silkkv.node.observe.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.router.Group;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardLeader;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers requests for the shard map and its leaders. Thread-safe. */
final class MapCalls {
  private static final Logger LOG = LoggerFactory.getLogger(MapCalls.class);
  private static final int WAITING_MAPS = 1024;

  private final String nodeId;
  private final String peerId;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;

  /** Encodes what grows with the number of shards. */
  private final Executor largeAnswers;

  /** Bounds its tasks, which outlast calls that are cancelled. */
  private final Semaphore placesForMaps = new Semaphore(WAITING_MAPS);

  MapCalls(
      String nodeId,
      String peerId,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      Executor largeAnswers) {
    this.nodeId = nodeId;
    this.peerId = peerId;
    this.replicas = replicas;
    this.maps = maps;
    this.largeAnswers = largeAnswers;
  }

  /** Never waits, so an event loop may call it. */
  void answer(GetShardMapRequest request, StreamObserver<GetShardMapResponse> out) {
    if (!maps.confirmed()) {
      out.onError(KvErrors.toStatus(CallErrors.mapNotLoaded(nodeId)));
      return;
    }
    ShardMap map = request.getAsRecorded() ? maps.recorded() : maps.map();
    if (request.getIdentityOnly()) {
      out.onNext(
          GetShardMapResponse.newBuilder().setIdentity(ClusterIdentity.of(map).toString()).build());
      out.onCompleted();
      return;
    }
    if (request.getKnownVersion() == map.version() && request.getLeadersByGroup()) {
      sendMap(request, map, out);
      return;
    }
    if (!placesForMaps.tryAcquire()) {
      out.onError(
          KvErrors.toStatus(
              KvErrors.overloaded(
                  WAITING_MAPS + " requests for the shard map wait at this node; retry later")));
      return;
    }
    Context call = Context.current();
    try {
      largeAnswers.execute(() -> {
        placesForMaps.release();
        try {
          if (!call.isCancelled()) {
            sendMap(request, map, out);
          }
        } catch (RuntimeException failure) {
          LOG.warn("cannot send the shard map", failure);
          out.onError(failure);
        }
      });
    } catch (RejectedExecutionException stopping) {
      out.onError(KvErrors.toStatus(CallErrors.shuttingDown(nodeId)));
    }
  }

  private void sendMap(
      GetShardMapRequest request, ShardMap map, StreamObserver<GetShardMapResponse> out) {
    GetShardMapResponse.Builder response = maps.history().answer(request, map).setRelays(true);
    // The id of a node that was forgotten or replaced may be its successor's by now.
    if (map.nodes().stream().anyMatch(node -> node.peerId().equals(peerId))) {
      response.setNodeId(nodeId);
    }
    for (Group group : map.groups()) {
      ShardLeader leader = leader(map, group);
      if (leader == null) {
        continue;
      }
      if (request.getLeadersByGroup()) {
        response.addLeaders(leader);
      } else {
        for (Shard shard : map.shardsOf(group.number())) {
          response.addLeaders(leader.toBuilder().setShardId(shard.shardId()));
        }
      }
    }
    out.onNext(response.build());
    out.onCompleted();
  }

  private @Nullable ShardLeader leader(ShardMap map, Group group) {
    var member = replicas.group(group.number());
    if (member == null) {
      return null;
    }
    // The term first: with a later one, an outdated leader would replace its successor.
    long term = member.term();
    String node = StatusReport.leaderNode(map, member.leaderPeerId());
    return node.isEmpty()
        ? null
        : ShardLeader.newBuilder()
            .setGroup(group.number())
            .setNodeId(node)
            .setTerm(group.termBase() + term)
            .build();
  }
}
