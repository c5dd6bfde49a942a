package io.silkkv.testkit.internal.network;

import static io.silkkv.testkit.internal.network.Network.CLIENTS;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The faults that a {@link TcpProxy} makes at present. Guarded by the proxy's lock. */
final class LinkRules {
  private record Direction(String from, String to) {}

  private final Map<Direction, LinkState> links = new HashMap<>();
  private final Set<String> partitioned = new HashSet<>();
  private final Set<String> unplugged = new HashSet<>();
  private final Set<String> ended = new HashSet<>();

  /** The state of a link between two nodes that no fault has struck. */
  private LinkState healthy = LinkState.FREE;

  void setHealthy(LinkState state) {
    healthy = state;
  }

  void set(String from, String to, LinkState state) {
    links.put(new Direction(from, to), state);
  }

  void apply(LinkCommand order) {
    Direction direction = new Direction(order.from(), order.to());
    LinkState before = links.getOrDefault(direction, LinkState.FREE);
    switch (order.kind()) {
      case DELAY -> links.put(direction, before.withDelay(order.amount()));
      case THROTTLE -> links.put(direction, before.withRate(order.amount()));
      case CUT -> links.put(direction, before.withCut());
      case HEAL -> links.remove(direction);
      case PARTITION -> mark(partitioned, order);
      case UNPLUG -> mark(unplugged, order);
      case END -> mark(ended, order);
      case RESET -> {
        // It leaves no rule behind.
      }
    }
  }

  private static void mark(Set<String> nodes, LinkCommand order) {
    if (order.amount() == 0) {
      nodes.remove(order.from());
    } else {
      nodes.add(order.from());
    }
  }

  void clear() {
    links.clear();
    partitioned.clear();
    unplugged.clear();
    ended.clear();
  }

  /** Whether there may be a connection between two places. */
  boolean connects(String one, String other) {
    return !ended.contains(one) && !ended.contains(other);
  }

  LinkState of(String from, String to) {
    boolean ofClient = from.equals(CLIENTS) || to.equals(CLIENTS);
    boolean ofPeers = !ofClient && !from.equals(to);
    if (unplugged.contains(from)
        || unplugged.contains(to)
        || (ofPeers && (partitioned.contains(from) || partitioned.contains(to)))) {
      return LinkState.CUT;
    }
    return links.getOrDefault(new Direction(from, to), ofClient ? LinkState.FREE : healthy);
  }
}
