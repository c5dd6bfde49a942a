package io.silkkv.client;

import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds out when an unreachable node answers again, so that no call of the application has to wait
 * for a timeout to learn that it does not. A probe is a request for the shard map. Confined to the
 * I/O thread.
 */
final class Probes {
  /** Between probes. It doubles with each failure in a row, up to two seconds. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int MAX_DOUBLINGS = 3;

  private final CallContext context;
  private final NodeStreams streams;
  private final RouteCache routes;

  /** The addresses whose probe, or the pause after it, has not ended. */
  private final Set<String> probing = new HashSet<>();

  /** Failed probes in a row, by unreachable address. */
  private final Map<String, Integer> failures = new HashMap<>();

  /**
   * By address, for a minute after its last probe. A node that {@link Scouts} get round has none:
   * its next failure costs less than a detour of seconds.
   */
  private final Map<String, Probation> probations = new HashMap<>();

  Probes(CallContext context) {
    this.context = context;
    this.streams = context.streams();
    this.routes = context.routes();
  }

  /** Sends the probes that are due. An idle client does not call this, and so sends none. */
  void tick() {
    for (String address : streams.unreachable()) {
      if (!isOfMember(address)) {
        streams.markReachable(address);
      } else if (probing.add(address)) {
        context.loader().probe(address, answered -> ended(address, answered));
      }
    }
  }

  /** A call has waited there for a whole timeout, and nothing has come. */
  void costATimeout(String address) {
    long now = context.now();
    probations.values().removeIf(old -> old.hasEnded(now));
    var _ = probations.computeIfAbsent(address, _ -> new Probation()).passes(false, now);
  }

  private boolean isOfMember(String address) {
    ShardMap map = routes.map();
    return map != null && map.nodes().stream().map(routes::address).anyMatch(address::equals);
  }

  private void ended(String address, boolean answered) {
    probations.values().removeIf(old -> old.hasEnded(context.now()));
    Probation probation = probations.get(address);
    boolean passes = probation == null ? answered : probation.passes(answered, context.now());
    if (passes) {
      streams.markReachable(address);
      probing.remove(address);
    }
    failures.keySet().retainAll(streams.unreachable());
    if (answered) {
      failures.remove(address);
      if (!passes) {
        context.loop().schedule(() -> probing.remove(address), PAUSE_NANOS);
      }
      return;
    }
    // Its calls have left, so none of them would give up a dead connection.
    streams.resetIfSilentSince(address, context.now() - context.options().attemptNanos());
    int doublings = Math.min(failures.merge(address, 1, Integer::sum), MAX_DOUBLINGS);
    context.loop().schedule(() -> probing.remove(address), PAUSE_NANOS << doublings);
  }
}
