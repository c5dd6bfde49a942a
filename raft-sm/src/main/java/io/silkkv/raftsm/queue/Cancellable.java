package io.silkkv.raftsm.queue;

import org.jspecify.annotations.Nullable;

/**
 * Something that a client can cancel, such as a stream or a call. It is also cancelled with its
 * parent, so the end of a stream need not visit its calls. Thread-safe.
 */
public class Cancellable {
  private final @Nullable Cancellable parent;
  private volatile boolean cancelled;

  public Cancellable(@Nullable Cancellable parent) {
    this.parent = parent;
  }

  public final void cancel() {
    cancelled = true;
  }

  public final boolean isCancelled() {
    return cancelled || (parent != null && parent.isCancelled());
  }
}
