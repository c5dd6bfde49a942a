package io.silkkv.client;

import io.silkkv.router.ShardMap;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds out when an unreachable node answers again, so that no call of the application has to wait
 * for a timeout to learn that it does not. A probe is a request for the shard map. Confined to the
 * I/O thread.
 */
final class Probes {
  /** After a failed probe. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final NodeStreams streams;
  private final RouteCache routes;
  private final ClientLoop loop;

  /** The addresses whose probe, or the pause after it, has not ended. */
  private final Set<String> probing = new HashSet<>();

  Probes(NodeStreams streams, RouteCache routes, ClientLoop loop) {
    this.streams = streams;
    this.routes = routes;
    this.loop = loop;
  }

  /** Sends the probes that are due. An idle client does not call this, and so sends none. */
  void tick() {
    for (String address : streams.unreachable()) {
      if (!isOfMember(address)) {
        streams.markReachable(address);
      } else if (probing.add(address)) {
        routes.probe(address, answered -> ended(address, answered));
      }
    }
  }

  private boolean isOfMember(String address) {
    ShardMap map = routes.map();
    return map != null && map.nodes().stream().map(routes::address).anyMatch(address::equals);
  }

  private void ended(String address, boolean answered) {
    if (answered) {
      streams.markReachable(address);
      probing.remove(address);
    } else {
      loop.schedule(() -> probing.remove(address), PAUSE_NANOS);
    }
  }
}
