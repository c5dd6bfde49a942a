package io.silkkv.testkit.internal.network;

/** The link through which a node sends to other nodes. Other traffic may compete for it. */
@FunctionalInterface
public interface Uplink {
  /** One that delays nothing. */
  Uplink FREE = (bytes, now) -> 0;

  /** Sends bytes, and tells how long they take to pass. Does not wait itself. */
  long waitNanos(int bytes, long now);
}
