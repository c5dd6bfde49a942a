package io.silkkv.raftsm;

import org.jspecify.annotations.Nullable;

/**
 * Who waits for a command or a read. No method blocks or takes a lock, so queues may call them
 * under theirs. Thread-safe.
 */
public interface Caller {
  /** Such as a client's connection. When calls queue up, senders share the node evenly. */
  @Nullable Object sender();

  /** The order in which commands get their turns while a {@link WriteRate} holds them back. */
  enum Rank {
    /** Renews locks or ephemeral keys, which are lost if it comes late, or frees a full disk. */
    URGENT,
    ORDINARY,
    /** Gets what the others leave. */
    BACKGROUND
  }

  default Rank rank() {
    return Rank.ORDINARY;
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
