package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The streams by node address, one for each traffic class. An address may hide several nodes, so a
 * stream with lasting {@link Outages} gets a successor on a new connection. Confined to the I/O
 * thread.
 */
final class NodeStreams {
  /** A JVM keeps a resolved name for 30 s by default, and a tunnel may lead elsewhere for good. */
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Map<String, NodeStream> small = new HashMap<>();
  private final Map<String, NodeStream> bulk = new HashMap<>();
  private final List<Map<String, NodeStream>> all = List.of(small, bulk);
  private final Function<String, NodeStream> opener;

  /** Addresses that get a call only if no other can take it, until {@link Probes} reach them. */
  private final Set<String> unreachable = new HashSet<>();

  /** When each address last led to the wrong node. */
  private final Map<String, Long> reconnectedAt = new HashMap<>();

  /**
   * The only addresses that may be called; empty if any may. They stand in for others round-robin.
   */
  private final List<String> allowed;

  private final LongSupplier nanoTime;
  private final RetiredStreams retired;

  /** Those of the map. Each has one node, so a new connection would gain nothing. */
  private Set<String> nodeAddresses = Set.of();

  NodeStreams(
      Function<String, NodeStream> opener,
      List<HostPort> allowed,
      ClientLoop loop,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.retired = new RetiredStreams(loop, nanoTime);
    this.opener = opener;
    this.allowed = new ArrayList<>(allowed.stream().map(HostPort::toString).toList());
  }

  void mapChanged(ShardMap map) {
    nodeAddresses = map.nodes().stream().map(NodeInfo::address).collect(Collectors.toSet());
  }

  /** Whether the application keeps the client to some addresses. */
  boolean isConfined() {
    return !allowed.isEmpty();
  }

  /** Whether the application lets the client connect there. */
  boolean isAllowed(String address) {
    return allowed.isEmpty() || allowed.contains(address);
  }

  /** The address if it is allowed; else one that is, whose node forwards the call. */
  String allowedFor(String address) {
    if (isAllowed(address)) {
      return address;
    }
    Collections.rotate(allowed, 1);
    return allowed.stream().filter(this::isUsable).findFirst().orElse(allowed.get(0));
  }

  /** The stream to an address; made, but not connected, when it is asked for first. */
  NodeStream at(String address, TrafficClass link) {
    NodeStream stream =
        (link == TrafficClass.SHORT ? small : bulk).computeIfAbsent(address, opener);
    NodeStream other = stream.isUsable() ? null : established(address);
    return other == null ? stream : other;
  }

  /** The stream that takes a call which is meant for an address. */
  NodeStream forCall(StreamCall call, String address, TrafficClass link) {
    NodeStream holder = retired.holderOf(call);
    return holder != null ? holder : at(address, link);
  }

  /** A node at its limit of connections refuses a client's second one, and serves the first. */
  private @Nullable NodeStream established(String address) {
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null && stream.isEstablished()) {
        return stream;
      }
    }
    return null;
  }

  /** Whether a call to there needs no handshake. */
  boolean isEstablished(String address) {
    return established(address) != null;
  }

  /** A call has failed on this stream. */
  void failed(NodeStream stream) {
    if (stream.failedToConnect() && established(stream.address()) == null) {
      markUnreachable(stream.address());
    }
  }

  void served(Attempt attempt, StreamReply reply) {
    served(attempt.stream(), Need.of(attempt.operation(), attempt.shard()));
    if (reply.hasScan()) {
      retired.scanned(attempt, reply.getScan());
    }
  }

  void served(NodeStream stream, Need need) {
    stream.outages().served(need);
  }

  /** An attempt has failed, or has run out of time. */
  void unserved(Attempt attempt, Reason reason) {
    if (!RetryPolicy.mayBeOfTheNode(reason)) {
      return;
    }
    retired.failed(attempt);
    Need need = Need.of(attempt.operation(), attempt.shard());
    long since = attempt.sinceNanos();
    if (reason == Reason.SHUTTING_DOWN) {
      refused(attempt.stream(), need);
    } else if (attempt.window().answeredSince(since) || attempt.window().refusedSince(since)) {
      // Its wait indicates a busy group.
      unserved(attempt.stream(), need, 0);
    } else {
      unserved(attempt.stream(), need, attempt.waitedNanos(nanoTime.getAsLong()));
    }
  }

  /** The node has said that waiting for it is no use. */
  void refused(NodeStream stream, Need need) {
    unserved(stream, need, need.failoverNanos());
  }

  /** A call has waited so long in vain. Its stream is retired if that is worth a try. */
  void unserved(NodeStream stream, Need need, long waitedNanos) {
    long now = nanoTime.getAsLong();
    if (!isRetired(stream)
        && stream.outages().failed(need, waitedNanos, now)
        && !nodeAddresses.contains(stream.address())) {
      stream.outages().retired(now);
      NodeStream successor = new NodeStream(stream);
      all.forEach(streams -> streams.replace(stream.address(), stream, successor));
      retired.add(stream);
      // Calls in flight keep their connection.
      stream.channel().enterIdle();
    }
  }

  /** Whether new calls go over another connection. */
  boolean isRetired(NodeStream stream) {
    return small.get(stream.address()) != stream && bulk.get(stream.address()) != stream;
  }

  /** See {@link Outages#avoids}. */
  boolean isAvoided(String address, Need need) {
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null && stream.outages().avoids(need, nanoTime.getAsLong())) {
        return true;
      }
    }
    return false;
  }

  /** Another node answers there: the next call resolves the name again. */
  void reconnect(String address) {
    long nowNanos = nanoTime.getAsLong();
    Long last = reconnectedAt.get(address);
    if (last != null && nowNanos - last < RECONNECT_NANOS) {
      return;
    }
    reconnectedAt.put(address, nowNanos);
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null) {
        stream.reset("another node answers there");
        stream.channel().enterIdle();
      }
    }
  }

  void markUnreachable(String address) {
    if (isAllowed(address)) {
      unreachable.add(address);
    }
  }

  void markReachable(String address) {
    unreachable.remove(address);
  }

  List<String> unreachable() {
    return List.copyOf(unreachable);
  }

  /** Whether a call has a chance there now. */
  boolean isUsable(String address) {
    if (unreachable.contains(address) || !isAllowed(address)) {
      return false;
    }
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null && !stream.isUsable()) {
        return established(address) != null;
      }
    }
    return true;
  }

  /** Whether a stream to there has left a call of before this moment without any sign of life. */
  boolean isSilentSince(String address, long nanos) {
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null && stream.isSilentSince(nanos)) {
        return true;
      }
    }
    return false;
  }

  /** Gives up the connections to there that no call waits for, and that are silent. */
  void resetIfSilentSince(String address, long nanos) {
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      if (stream != null
          && !stream.isAwaited()
          && stream.isSilentSince(nanos)
          && !heardSince(stream, nanos)) {
        stream.reset("it does not answer");
      }
    }
  }

  /** Calls that wait there for an answer. */
  int outstanding(String address) {
    int calls = 0;
    for (Map<String, NodeStream> streams : all) {
      NodeStream stream = streams.get(address);
      calls += stream == null ? 0 : stream.outstanding();
    }
    return calls;
  }

  /**
   * Whether something arrived over a stream after this moment. For bulk an answer to a small call
   * counts too: a node that gives it lives, however long it takes over a large one. Not the other
   * way round: small calls wait for nothing, so their connection is dead when it is silent.
   */
  boolean heardSince(NodeStream stream, long nanos) {
    NodeStream other = small.get(stream.address());
    return stream.heardSince(nanos)
        || (other != null && stream == bulk.get(stream.address()) && other.heardSince(nanos));
  }

  void shutdown() {
    retired.close();
    for (Map<String, NodeStream> streams : all) {
      streams.values().forEach(NodeStream::shutdown);
      streams.clear();
    }
  }
}
