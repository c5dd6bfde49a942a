package io.silkkv.client;

import io.silkkv.router.Shard;
import java.util.concurrent.TimeUnit;

/**
 * The kind of a call and its group: the unit in which {@link Outages} are tracked. A node may serve
 * one and not another: one that is cut off still has a map and stale values, and one group may be
 * down while the others serve.
 *
 * @param group its number; 0 if the call has none, or the client no map
 */
record Need(Kind kind, long group) {
  static final Need MAP = new Need(Kind.MAP, 0);

  enum Kind {
    MAP,
    WATCH,
    WRITE,
    READ,
    STALE_READ,
    PINNED_VIEW
  }

  static Need of(Operation<?> operation, Shard shard) {
    return new Need(kindOf(operation), shard.groupNumber());
  }

  /**
   * How long it may go unserved before another node is worth a try. Most elections end sooner, and
   * a call with the default deadline has time left. The map waits longer, because it is the first
   * call of a connection, which a busy machine is slow to open.
   */
  long failoverNanos() {
    return TimeUnit.SECONDS.toNanos(kind == Kind.MAP ? 8 : 2);
  }

  private static Kind kindOf(Operation<?> operation) {
    if (operation.isWrite() || operation instanceof FenceOperation) {
      return Kind.WRITE;
    }
    if (operation.wantedNode() != null) {
      return Kind.PINNED_VIEW;
    }
    return operation.readMode().kind() == ReadMode.Kind.STALE ? Kind.STALE_READ : Kind.READ;
  }
}
