package io.silkkv.node.transport;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * While an event loop lags, tells its clients not to count that time against their attempts. They
 * would otherwise reconnect and go through followers, which costs the CPU that is lacking. A sign
 * also reaches a client whose calls all lie unread in its socket.
 *
 * <p>Pure: times come with each call, in nanoseconds. Confined to the loop.
 */
final class BusySigns {
  /** A quarter of the time after which a client takes a silent node for dead. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The calls that the loop has read late still wait for the node's other threads. */
  private static final long LINGER_NANOS = 4 * PERIOD_NANOS;

  /** A client's default deadline. One that has sent nothing for so long is idle or cut off. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A connection of the loop. */
  interface Client {
    boolean wasReadSince(long nanos);

    void tellBusy(long forNanos, long lagNanos);
  }

  /** Bounded by the limit on connections. */
  private final Set<Client> clients = new LinkedHashSet<>();

  private boolean busy;
  private long laggedNanos;
  private long untoldSinceNanos;

  void add(Client client) {
    clients.add(client);
  }

  void remove(Client client) {
    clients.remove(client);
  }

  /**
   * Sends the signs that are due.
   *
   * @param lagNanos see {@link LoopLag}
   */
  void tick(long now, long lagNanos) {
    if (lagNanos >= LoopLag.PERIOD_NANOS) {
      untoldSinceNanos = busy ? untoldSinceNanos : now - lagNanos;
      laggedNanos = now;
      busy = true;
    }
    long untold = now - untoldSinceNanos;
    if (!busy || untold < PERIOD_NANOS) {
      return;
    }
    untoldSinceNanos = now;
    busy = now - laggedNanos < LINGER_NANOS;
    for (Client client : List.copyOf(clients)) {
      if (client.wasReadSince(now - IDLE_NANOS)) {
        client.tellBusy(untold, lagNanos);
      }
    }
  }
}
