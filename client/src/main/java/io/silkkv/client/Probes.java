package io.silkkv.client;

import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds out when an unreachable node answers again, so that no call of the application has to wait
 * for a timeout to learn that it does not. A probe is a request for the shard map. Confined to the
 * I/O thread.
 */
final class Probes {
  /** Between probes. It doubles with each failure in a row, up to two seconds. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int MAX_DOUBLINGS = 3;

  private final NodeStreams streams;
  private final RouteCache routes;
  private final MapLoader loader;
  private final ClientLoop loop;
  private final LongSupplier nanoTime;

  /** The addresses whose probe, or the pause after it, has not ended. */
  private final Set<String> probing = new HashSet<>();

  /** By address; bounded by the nodes of the map. */
  private final Map<String, Probation> probations = new HashMap<>();

  Probes(
      NodeStreams streams,
      RouteCache routes,
      MapLoader loader,
      ClientLoop loop,
      LongSupplier nanoTime) {
    this.streams = streams;
    this.routes = routes;
    this.loader = loader;
    this.loop = loop;
    this.nanoTime = nanoTime;
  }

  /** Sends the probes that are due. An idle client does not call this, and so sends none. */
  void tick() {
    for (String address : streams.unreachable()) {
      if (!isOfMember(address)) {
        streams.markReachable(address);
      } else if (probing.add(address)) {
        loader.probe(address, answered -> ended(address, answered));
      }
    }
  }

  private boolean isOfMember(String address) {
    ShardMap map = routes.map();
    return map != null && map.nodes().stream().map(routes::address).anyMatch(address::equals);
  }

  private void ended(String address, boolean answered) {
    probations.keySet().removeIf(known -> !isOfMember(known));
    Probation probation = probations.computeIfAbsent(address, first -> new Probation());
    if (probation.passes(answered, nanoTime.getAsLong())) {
      streams.markReachable(address);
      probing.remove(address);
    } else {
      loop.schedule(
          () -> probing.remove(address),
          PAUSE_NANOS << Math.min(probation.failures(), MAX_DOUBLINGS));
    }
  }
}
