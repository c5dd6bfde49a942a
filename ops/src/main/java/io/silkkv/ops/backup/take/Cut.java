package io.silkkv.ops.backup.take;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PinCutRequest;
import io.silkkv.v1.PinCutResponse;
import io.silkkv.v1.ReleaseWritesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a consistent cut, which pins all shards of a map at one moment. It then owns the
 * pins. For one thread.
 */
final class Cut implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Cut.class);

  private final ShardMap map;
  private final ReplicaSelector sources;
  private final Map<String, CutNode> nodes = new HashMap<>();
  private final Map<CutNode, List<Long>> led = new LinkedHashMap<>();
  private final Map<CutNode, List<Shard>> pinned = new LinkedHashMap<>();

  Cut(UUID id, Function<NodeInfo, Channel> channels, ClusterMap cluster, ReplicaSelector sources) {
    this.map = cluster.shards();
    this.sources = sources;
    Function<String, CutNode> connect =
        node -> new CutNode(node, channels.apply(map.node(node)), map.clusterId(), id);
    for (Shard shard : map.shards()) {
      String leaderId = cluster.leaders().get(shard.shardId());
      if (leaderId == null) {
        throw new CutFailedException(
            CutFailedException.Kind.CHANGED, cluster.whyNoLeader(shard.shardId()));
      }
      CutNode leader = nodes.computeIfAbsent(leaderId, connect);
      CutNode source = nodes.computeIfAbsent(sources.nodeOf(shard), connect);
      led.computeIfAbsent(leader, node -> new ArrayList<>()).add(shard.shardId());
      pinned.computeIfAbsent(source, node -> new ArrayList<>()).add(shard);
    }
  }

  ShardMap map() {
    return map;
  }

  /** The shards by the node that has their pin. */
  Map<CutNode, List<Shard>> pinned() {
    return pinned;
  }

  /**
   * Runs the four rounds.
   *
   * @param lease how long writes may be held
   * @param wait how long a replica may take to reach its mark
   * @return whether writes were held throughout, which makes the pins consistent
   * @throws CutFailedException when a round fails
   */
  @CanIgnoreReturnValue
  boolean make(Duration lease, Duration wait) throws InterruptedException {
    return make(lease, wait, () -> {}, () -> {});
  }

  /**
   * Makes the cut, and calls back at the moments that a caller may time.
   *
   * @param held runs at the moment of the cut: it has all writes that were acknowledged by then,
   *     and none that begin later
   * @param done runs when writes are about to go on
   */
  @CanIgnoreReturnValue
  boolean make(Duration lease, Duration wait, Runnable held, Runnable done)
      throws InterruptedException {
    List<CutNode.Call<ReleaseWritesResponse>> releases;
    try {
      awaitAll(
          led.entrySet().stream().map(each -> each.getKey().hold(each.getValue(), lease)).toList());
      held.run();
      Map<Long, Long> marks = new HashMap<>();
      awaitAll(led.keySet().stream().map(CutNode::mark).toList())
          .forEach(answer -> marks.putAll(answer.getIndexesMap()));
      pin(marks, wait);
      done.run();
    } finally {
      releases = led.keySet().stream().map(CutNode::release).toList();
    }
    return awaitAll(releases).stream().noneMatch(ReleaseWritesResponse::getExpired);
  }

  private void pin(Map<Long, Long> marks, Duration wait) throws InterruptedException {
    Map<CutNode, CutNode.Call<PinCutResponse>> calls = new LinkedHashMap<>();
    pinned.forEach((node, shards) ->
        calls.put(node, node.pin(shards.stream().map(shard -> at(marks, shard)).toList(), wait)));
    settle(calls.values());
    for (var call : calls.entrySet()) {
      CutNode node = call.getKey();
      List<Long> behind;
      try {
        behind = call.getValue().await().getBehindList();
      } catch (CutFailedException e) {
        map.shards().forEach(shard -> sources.blame(shard.shardId(), node.id(), e.kind()));
        throw e;
      }
      if (!behind.isEmpty()) {
        behind.forEach(shardId -> sources.blame(shardId, node.id(), CutFailedException.Kind.SLOW));
        throw new CutFailedException(
            CutFailedException.Kind.SLOW, node.id() + " is behind in shard " + behind.get(0));
      }
    }
  }

  private static PinCutRequest.Shard at(Map<Long, Long> marks, Shard shard) {
    return PinCutRequest.Shard.newBuilder()
        .setShardId(shard.shardId())
        .setIndex(Objects.requireNonNull(marks.get(shard.shardId())))
        .setEnd(Objects.requireNonNullElse(shard.end(), ByteString.EMPTY))
        .build();
  }

  @CanIgnoreReturnValue
  private static <R> List<R> awaitAll(List<CutNode.Call<R>> calls) throws InterruptedException {
    settle(calls);
    List<R> answers = new ArrayList<>();
    for (CutNode.Call<R> call : calls) {
      answers.add(call.await());
    }
    return answers;
  }

  /** After one node has failed, the release and the drop must not overtake the calls to others. */
  private static <R> void settle(Collection<CutNode.Call<R>> calls) throws InterruptedException {
    for (CutNode.Call<R> call : calls) {
      try {
        call.await();
      } catch (CutFailedException e) {
        LOG.debug("a round of a cut fails", e);
      }
    }
  }

  @Override
  public void close() {
    for (var call : nodes.values().stream().map(CutNode::drop).toList()) {
      try {
        call.await();
      } catch (CutFailedException | OpsException e) {
        LOG.debug("a node keeps a cut until its lease ends", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
