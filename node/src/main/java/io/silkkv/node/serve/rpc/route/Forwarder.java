package io.silkkv.node.serve.rpc.route;

import io.silkkv.node.cluster.map.LeaderHints;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamReply;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls that this node cannot serve to the node that leads their shard, over one stream per
 * node and link in which calls are packed. A call travels at most {@link #MAX_HOPS} times, so that
 * nodes which disagree about a leader cannot pass it around for ever.
 *
 * <p>A replica holds calls while its leader's pulse is overdue, since a write that has left cannot
 * be sent to the next leader. If no election ends that soon, or if the leader is silent only on the
 * port of these calls, they go through one of the {@link Relays}. Thread-safe.
 */
public final class Forwarder implements AutoCloseable {
  /** From the node that the client chose to the leader, and once more when it just moved. */
  public static final int MAX_HOPS = 2;

  /** A probe and a leader transfer both take less than this. */
  private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final String nodeId;
  private final ShardLocator locator;
  private final LeaderHints leaders;
  private final InFlight inFlight;
  private final NodeChannels channels;
  private final LongSupplier nanoTime;
  private final Relays relays;
  private final LongAdder forwarded = new LongAdder();
  private final AtomicInteger turn = new AtomicInteger();
  private final AtomicBoolean tickIsDue = new AtomicBoolean();

  private final Map<Route, PeerStream> streams = new ConcurrentHashMap<>();

  private record Route(String nodeId, TrafficClass link) {
    /** The hash of an enum is an identity hash, whose order a simulation could not repeat. */
    static final Comparator<Route> ORDER =
        Comparator.comparing(Route::nodeId).thenComparing(Route::link);
  }

  /**
   * @param channels connections to the other nodes
   */
  public Forwarder(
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
    this.relays = new Relays(this::sendProbe, locator::wake, nanoTime);
    leaders.onLiveness(liveness -> locator.pulseChanged(liveness, nanoTime.getAsLong()));
    locator.onWake(this::tickSoon);
  }

  /** Sends the call to the shard's leader, or answers why not. */
  public void forward(PendingCall call, Shard shard) {
    String leader = leaderOf(shard, call);
    if (nodeId.equals(leader)) {
      locator.notLeading(call, shard.shardId());
      return;
    }
    boolean sendsBack = sendsBack(call, shard);
    if (!sendsBack && !isWithinReach(shard, leader) && goesRound(call, shard, leader)) {
      return;
    }
    if (leader == null) {
      locator.awaitLeader(call, shard.shardId(), CallErrors.noLeader(shard.shardId()));
      return;
    }
    int hops = call.header().getHops();
    if (hops < 0 || hops >= MAX_HOPS) {
      // This node may be about to apply what the sender has applied.
      locator.notServed(
          call, shard.shardId(), CallErrors.tooManyHops(shard.shardId(), nodeId, hops));
      return;
    }
    if (locator.map().findNode(leader) == null) {
      locator.refreshSoon();
      locator.awaitLeader(call, shard.shardId(), CallErrors.noLeader(shard.shardId()));
      return;
    }
    if (sendsBack || (hops == 0 && call.header().getRedirect())) {
      // A forwarded reply would tell it later, after all the calls that have piled up.
      call.answer(
          StreamReply.newBuilder()
              .setError(KvErrors.notLeader(shard.shardId(), leader))
              .setLeaderNodeId(leader));
      return;
    }
    send(call, leader, shard);
  }

  /**
   * After a leader has stepped down, the retries of all held calls arrive at once, and would be
   * lost on the way like the entries. A caller with a stream, and so with call ids, can go to the
   * leader itself.
   */
  private boolean sendsBack(PendingCall call, Shard shard) {
    return call.call().getCallId() != 0 && !call.isOwn() && leaders.hasJustFailedToReplicate(shard);
  }

  private boolean isWithinReach(Shard shard, @Nullable String leader) {
    return leader != null && !isSilent(leader) && !leaders.isOverdue(shard, leader);
  }

  /**
   * Sends the call through a relay, or holds it; false if it did neither.
   *
   * @param leader one that is silent or overdue, or null
   */
  private boolean goesRound(PendingCall call, Shard shard, @Nullable String leader) {
    RequestHeader header = call.header();
    boolean mayWait = locator.mayWait(call, shard.shardId());
    boolean overdue = leader != null && leaders.knows(shard) && leaders.isOverdue(shard, leader);
    boolean isYoung = mayWait && nanoTime.getAsLong() - call.arrivalNanos() < BRIEF_NANOS;
    // A replica that is cut off could not apply up to a read index. The map has its own way round.
    boolean takesRelay =
        header.getHops() == 0
            && (leader == null || overdue || !header.getRedirect())
            && !call.call().hasReadIndex()
            && shard.shardId() != ShardMap.META_SHARD_ID;
    String relay = takesRelay ? relayOf(shard) : null;
    if (takesRelay && (relay != null || !isYoung)) {
      relays.probe(shard);
    }
    if (relay != null) {
      send(call, relay, shard);
      return true;
    }
    if (leader != null && (overdue ? mayWait : takesRelay && isYoung && isSilent(leader))) {
      long shardId = shard.shardId();
      locator.awaitLeader(
          call, shardId, CallErrors.peerNotReached(shardId, leader, "it is silent"));
      return true;
    }
    return false;
  }

  private @Nullable String relayOf(Shard shard) {
    String relay = relays.of(shard);
    return relay == null || isSilent(relay) ? null : relay;
  }

  private void sendProbe(PendingCall probe, String peer) {
    if (!isHere(peer)) {
      PeerStream stream = stream(peer, TrafficClass.SHORT);
      if (stream.takesProbe() && inFlight.admit(probe)) {
        stream.send(probe, null);
      }
    }
  }

  /**
   * Takes back the calls that wait for an unreachable node, once they have a relay or another
   * leader. Call it often.
   */
  public void tick() {
    if (streams.isEmpty()) {
      return;
    }
    streams.entrySet().stream()
        .filter(entry -> entry.getValue().isAwaited())
        .filter(entry -> entry.getValue().isSilent() || isSuspected(entry.getKey().nodeId()))
        .sorted(Map.Entry.comparingByKey(Route.ORDER))
        .forEach(entry -> recall(entry.getKey(), entry.getValue()));
  }

  /** A call for that very node fails, so that its view can move on, or its caller try again. */
  private void recall(Route route, PeerStream stream) {
    boolean lost =
        isSuspected(route.nodeId())
            && stream(route.nodeId(), TrafficClass.SHORT).isSilentFor(BRIEF_NANOS);
    stream.recall(shard -> isBypassed(route, shard), lost);
  }

  private boolean isSuspected(String peer) {
    NodeInfo node = locator.map().findNode(peer);
    return node != null && leaders.isSuspected(node);
  }

  /** Not on the caller's thread, which may hold a lock of Raft. */
  private void tickSoon() {
    if (!streams.isEmpty() && tickIsDue.compareAndSet(false, true)) {
      try {
        channels
            .threads()
            .loops()
            .execute(() -> {
              tickIsDue.set(false);
              tick();
            });
      } catch (RejectedExecutionException stopping) {
        // The node's stop ends all calls.
      }
    }
  }

  /**
   * Silence alone proves nothing: a healthy relay is silent too while its calls wait for locks. Nor
   * does a lost pulse, which may be a fault of the Raft port alone.
   */
  private boolean isBypassed(Route route, Shard shard) {
    String peer = route.nodeId();
    PeerStream small = stream(peer, TrafficClass.SHORT);
    boolean suspected = isSuspected(peer);
    String leader = leaders.knows(shard) ? leaders.leaderOf(shard) : null;
    if (suspected && leader != null && !leader.equals(peer)) {
      return true;
    }
    if (stream(peer, route.link()).isSilentFor(BRIEF_NANOS)) {
      relays.probe(shard);
    }
    String relay = relayOf(shard);
    return suspected
        ? small.isSilentFor(BRIEF_NANOS) && relay != null && !relay.equals(peer)
        : small.isUnreachable() && ((leader != null && !isSilent(leader)) || relay != null);
  }

  private void send(PendingCall call, String peer, @Nullable Shard shard) {
    call.became(CallKind.FORWARDED);
    if (inFlight.admit(call)) {
      forwarded.increment();
      call.timeline().enter(Stage.FORWARD, nanoTime.getAsLong());
      if (shard != null) {
        leaders.expect(shard, peer);
      }
      stream(peer, TrafficClass.of(call.call())).send(call, shard);
    }
  }

  /**
   * A leader that hangs breaks no connection, so nothing would replace a hint at it. Another
   * replica knows who leads, and asking it costs one hop at worst.
   */
  private @Nullable String leaderOf(Shard shard, PendingCall call) {
    String leader = leaders.leaderOf(shard);
    if (leader == null || call.header().getHops() != 0 || isWithinReach(shard, leader)) {
      return leader;
    }
    if (isSilent(leader)) {
      relays.probe(shard);
    }
    leaders.passOver(shard, leader);
    return leaders.leaderOf(shard);
  }

  /** By small calls and probes: a large call may take long on a healthy link. */
  private boolean isSilent(String peer) {
    PeerStream stream = streams.get(new Route(peer, TrafficClass.SHORT));
    return stream != null && stream.isSilent();
  }

  /** Whether that is this node. */
  public boolean isHere(String otherNodeId) {
    return nodeId.equals(otherNodeId);
  }

  /** This node. */
  public String nodeId() {
    return nodeId;
  }

  /**
   * Sends the call to a node that has what it names, whoever leads; or answers why not. If this
   * node does not hear that one, a third passes the call on.
   */
  public void forwardTo(PendingCall call, String target) {
    int hops = call.header().getHops();
    NodeInfo node = locator.map().findNode(target);
    if (hops < 0 || hops >= MAX_HOPS || node == null) {
      call.fail(CallErrors.badField("view", "there is no node " + target + " that keeps it"));
    } else {
      send(call, hops == 0 && !isHeard(target) ? detourTo(target) : target, null);
    }
  }

  private boolean isHeard(String peer) {
    return !isSuspected(peer) && !isSilent(peer);
  }

  private String detourTo(String target) {
    return locator.map().nodes().stream()
        .map(NodeInfo::nodeId)
        .filter(other -> !isHere(other) && isHeard(other))
        .findFirst()
        .orElse(target);
  }

  /** Sends the call to another node, to the next one each time; or answers that there is none. */
  public void forwardToAnother(PendingCall call) {
    List<NodeInfo> others =
        locator.map().nodes().stream().filter(node -> !isHere(node.nodeId())).toList();
    if (others.isEmpty()) {
      call.fail(CallErrors.noLeader(call.header().getShardId()));
    } else {
      forwardTo(call, others.get(Math.floorMod(turn.getAndIncrement(), others.size())).nodeId());
    }
  }

  public long forwarded() {
    return forwarded.sum();
  }

  private PeerStream stream(String peer, TrafficClass link) {
    return streams.computeIfAbsent(
        new Route(peer, link),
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
    streams.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Route.ORDER))
        .forEach(entry -> entry.getValue().close());
    streams.clear();
  }
}
