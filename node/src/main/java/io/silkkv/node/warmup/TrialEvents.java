package io.silkkv.node.warmup;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.silkkv.router.Feature;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.TransferLeadershipRequest;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A split, a merge and a leader transfer under the trial's load. The JIT leaves out branches that
 * it has never seen taken, so the first real event would send the request path back to the
 * interpreter. For one thread.
 */
final class TrialEvents {
  private enum Event {
    SPLIT,
    MERGE,
    TRANSFER
  }

  private static final List<Event> EVENTS = List.of(Event.values());

  private final List<? extends Channel> nodes;
  private final ByteString splitKey;
  private @Nullable Future<?> request;
  private int node;
  private int accepted;

  TrialEvents(List<? extends Channel> nodes, ByteString splitKey) {
    this.nodes = nodes;
    this.splitKey = splitKey;
  }

  /** How many events the cluster has accepted. */
  int accepted() {
    return accepted;
  }

  /** Asks for the next event once the map shows the end of the last. Never waits. */
  void advance(ShardMap map) throws InterruptedException {
    if (request != null && request.isDone()) {
      try {
        request.get();
        accepted++;
      } catch (ExecutionException refused) {
        // The other node may be the leader.
        node = otherNode();
      }
      request = null;
    }
    if (request == null && accepted < EVENTS.size() && map.allows(Feature.SHARED_GROUPS)) {
      Event next = EVENTS.get(accepted);
      boolean isSplit = map.find(splitKey).start().equals(splitKey);
      if (isSplit == (next == Event.MERGE)) {
        request = ask(next, map);
      }
    }
  }

  private Future<?> ask(Event event, ShardMap map) {
    var admin = AdminGrpc.newFutureStub(nodes.get(node));
    long holder = map.find(splitKey).shardId();
    return switch (event) {
      case SPLIT ->
          admin.splitShard(
              SplitShardRequest.newBuilder().setShardId(holder).setAt(splitKey).build());
      case MERGE ->
          admin.mergeShards(
              MergeShardsRequest.newBuilder()
                  .setLeftShardId(map.shards().get(0).shardId())
                  .setRightShardId(holder)
                  .build());
      case TRANSFER ->
          admin.transferLeadership(
              TransferLeadershipRequest.newBuilder()
                  .setShardId(holder)
                  .setTargetNodeId(TrialCluster.NAME + otherNode())
                  .build());
    };
  }

  private int otherNode() {
    return (node + 1) % nodes.size();
  }
}
