package io.silkkv.node.warmup;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.TransferLeadershipRequest;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Leader transfers, a split and a merge under the trial's load. They bring redirects and lines of
 * the audit log along. For one thread.
 *
 * <p>The first round begins at once, since a first event loads hundreds of classes, and so gains
 * most from a short warm-up. The second waits until the JIT records branches. It leaves out those
 * that it has never seen taken, so a real event would send the request path back to the
 * interpreter.
 */
final class TrialEvents {
  /** The most frequent first. */
  enum Event {
    TRANSFER,
    SPLIT,
    MERGE
  }

  private static final List<Event> ROUND = List.of(Event.values());

  private final List<? extends Channel> nodes;
  private final ByteString splitKey;
  private @Nullable Future<?> request;
  private int node;
  private int accepted;

  TrialEvents(List<? extends Channel> nodes, ByteString splitKey) {
    this.nodes = nodes;
    this.splitKey = splitKey;
  }

  /** The events that the cluster has accepted, in their order. */
  List<Event> accepted() {
    return IntStream.range(0, accepted).mapToObj(TrialEvents::event).toList();
  }

  private static Event event(int number) {
    return ROUND.get(number % ROUND.size());
  }

  /**
   * Asks for the next event once the map shows the end of the last. Never waits.
   *
   * @param rounds how many may have begun by now
   */
  void advance(ShardMap map, int rounds) throws InterruptedException {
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
    if (request == null && accepted < rounds * ROUND.size()) {
      Event next = event(accepted);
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
