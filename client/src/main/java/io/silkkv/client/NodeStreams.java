package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.Link;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The streams by node address, one for each link. Confined to the I/O thread. */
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

  /** The only addresses that may be called; empty if any may. They take turns as stand-ins. */
  private final List<String> allowed;

  NodeStreams(Function<String, NodeStream> opener, List<HostPort> allowed) {
    this.opener = opener;
    this.allowed = new ArrayList<>(allowed.stream().map(HostPort::toString).toList());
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
  NodeStream at(String address, Link link) {
    NodeStream stream = (link == Link.SHORT ? small : bulk).computeIfAbsent(address, opener);
    NodeStream other = stream.isUsable() ? null : established(address);
    return other == null ? stream : other;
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

  /** A call has failed on this stream. */
  void failed(NodeStream stream) {
    if (stream.failedToConnect() && established(stream.address()) == null) {
      markUnreachable(stream.address());
    }
  }

  /** Another node answers there: the next call resolves the name again. */
  void reconnect(String address, long nowNanos) {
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
    for (Map<String, NodeStream> streams : all) {
      streams.values().forEach(NodeStream::shutdown);
      streams.clear();
    }
  }
}
