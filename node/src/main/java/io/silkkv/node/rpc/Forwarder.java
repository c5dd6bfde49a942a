package io.silkkv.node.rpc;

import io.silkkv.node.cluster.NodeChannels;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.shard.LeaderHints;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Link;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls that this node cannot serve to the node that leads their shard, over one stream per
 * node and link in which calls are packed. A call travels at most {@link #MAX_HOPS} times, so that
 * nodes which disagree about a leader cannot pass it around for ever. Thread-safe.
 */
final class Forwarder implements AutoCloseable {
  /** From the node that the client chose to the leader, and once more when it just moved. */
  static final int MAX_HOPS = 2;

  private final String nodeId;
  private final ShardLocator locator;
  private final LeaderHints leaders;
  private final InFlight inFlight;
  private final NodeChannels channels;
  private final LongSupplier nanoTime;
  private final LongAdder forwarded = new LongAdder();
  private final AtomicInteger turn = new AtomicInteger();

  private final Map<Route, PeerStream> streams = new ConcurrentHashMap<>();

  private record Route(String nodeId, Link link) {}

  /**
   * @param channels connections to the other nodes
   */
  Forwarder(
      String nodeId,
      ShardLocator locator,
      LeaderHints leaders,
      InFlight inFlight,
      NodeChannels channels,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.locator = locator;
    this.leaders = leaders;
    this.inFlight = inFlight;
    this.channels = channels;
    this.nanoTime = nanoTime;
  }

  /** Sends the call to the shard's leader, or answers why not. */
  void forward(PendingCall call, Shard shard) {
    String leader = leaderOf(shard, call);
    if (nodeId.equals(leader)) {
      // The shard, or the lead of its group, is just coming or going.
      locator.moved(call, shard.shardId());
      return;
    }
    if (leader == null) {
      locator.awaitLeader(call, Failures.noLeader(shard.shardId()));
      return;
    }
    int hops = call.header().getHops();
    if (hops < 0 || hops >= MAX_HOPS) {
      // This node may be about to apply what the sender has applied.
      locator.notServed(call, shard.shardId(), Failures.tooManyHops(shard.shardId(), nodeId, hops));
      return;
    }
    NodeInfo node = locator.map().findNode(leader);
    if (node == null) {
      locator.refreshSoon();
      locator.awaitLeader(call, Failures.noLeader(shard.shardId()));
      return;
    }
    if (hops == 0 && call.header().getRedirect()) {
      // A forwarded reply would tell it later, after all the calls that have piled up.
      call.answer(
          StreamReply.newBuilder()
              .setError(KvErrors.notLeader(shard.shardId(), leader))
              .setLeaderNodeId(leader));
      return;
    }
    call.became(CallKind.FORWARDED);
    if (inFlight.admit(call)) {
      forwarded.increment();
      call.timeline().enter(Stage.FORWARD, nanoTime.getAsLong());
      stream(node, call).send(call, shard);
    }
  }

  /**
   * A leader that hangs breaks no connection, so nothing would replace a hint at it. Another
   * replica knows who leads, and asking it costs one hop at worst.
   */
  private @Nullable String leaderOf(Shard shard, PendingCall call) {
    String leader = leaders.leaderOf(shard);
    if (leader == null || call.header().getHops() != 0 || !isSilent(leader, call)) {
      return leader;
    }
    leaders.disappointed(shard, leader);
    return leaders.leaderOf(shard);
  }

  private boolean isSilent(String peer, PendingCall call) {
    PeerStream stream = streams.get(new Route(peer, Link.of(call.call())));
    return stream != null && stream.isSilent();
  }

  /** Whether that is this node. */
  boolean isHere(String otherNodeId) {
    return nodeId.equals(otherNodeId);
  }

  /** This node. */
  String nodeId() {
    return nodeId;
  }

  /** Sends the call to a node that has what it names, whoever leads; or answers why not. */
  void forwardTo(PendingCall call, String target) {
    int hops = call.header().getHops();
    NodeInfo node = locator.map().findNode(target);
    if (hops != 0 || node == null) {
      call.fail(Failures.badField("view", "there is no node " + target + " that keeps it"));
      return;
    }
    call.became(CallKind.FORWARDED);
    if (inFlight.admit(call)) {
      forwarded.increment();
      call.timeline().enter(Stage.FORWARD, nanoTime.getAsLong());
      stream(node, call).send(call, null);
    }
  }

  /** Sends the call to another node, to the next one each time; or answers that there is none. */
  void forwardToAnother(PendingCall call) {
    List<NodeInfo> others =
        locator.map().nodes().stream().filter(node -> !isHere(node.nodeId())).toList();
    if (others.isEmpty()) {
      call.fail(Failures.noLeader(call.header().getShardId()));
    } else {
      forwardTo(call, others.get(Math.floorMod(turn.getAndIncrement(), others.size())).nodeId());
    }
  }

  long forwarded() {
    return forwarded.sum();
  }

  private PeerStream stream(NodeInfo node, PendingCall call) {
    return streams.computeIfAbsent(
        new Route(node.nodeId(), Link.of(call.call())),
        route ->
            new PeerStream(
                route.nodeId(),
                () -> channels.channel(route.nodeId(), route.link()),
                leaders,
                locator,
                channels.threads(),
                nanoTime));
  }

  @Override
  public void close() {
    streams.values().forEach(PeerStream::close);
    streams.clear();
  }
}
