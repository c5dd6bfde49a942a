package io.silkkv.raftsm;

import org.jspecify.annotations.Nullable;

/**
 * Who waits for a command or a read. No method blocks or takes a lock, so queues may call them
 * under theirs. Thread-safe.
 */
public interface Caller {
  /** Such as a client's connection. When calls queue up, senders share the node evenly. */
  @Nullable Object sender();

  /** Whether its command renews locks or ephemeral keys, which are lost if it comes late. */
  default boolean renews() {
    return false;
  }

  /** When it stops waiting, on the node's nanosecond clock. */
  long deadlineNanos();

  /**
   * Whether it is still worth serving.
   *
   * @param queue see {@link Backlog#forecast}
   */
  boolean hasTime(long nowNanos, Backlog.@Nullable Forecast queue);

  /**
   * Its command is about to enter the log. Until then, the caller can give up and know that nothing
   * was applied.
   *
   * @return false if it has given up; the command must then be dropped
   */
  boolean claim();
}
