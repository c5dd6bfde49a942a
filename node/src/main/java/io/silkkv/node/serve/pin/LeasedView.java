package io.silkkv.node.serve.pin;

import org.jspecify.annotations.Nullable;

/**
 * What a node keeps between the calls that name it. {@link PinnedViews} sets its fields, and guards
 * them with its lock.
 */
public abstract class LeasedView {
  /** Also read without the lock. */
  volatile long id;

  @Nullable Object owner;
  String user = "";
  long expiresAt;

  /** Calls that are using it. */
  int readers = 1;

  /** To be closed when the last of them ends. */
  boolean ended;

  /** Names it in the calls that come back for it; never 0. */
  public final long id() {
    return id;
  }

  /** Called often, by one thread, while it is kept. */
  protected void tick(long nowNanos) {}

  /** Called once, after the last call has given it back. */
  protected abstract void close();
}
