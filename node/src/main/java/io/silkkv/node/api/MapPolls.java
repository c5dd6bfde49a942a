package io.silkkv.node.api;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.runtime.ControlLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the answers to polls for the shard map that would bring no news. A client before 0.3.0
 * polls four times a second while its calls are slow, which takes the CPU that they lack. It has
 * one poll under way at a time, and gives it a second. News ends all delays.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
final class MapPolls {
  private static final Duration DELAY = Duration.ofMillis(700);
  private static final Duration LOOK = Duration.ofMillis(100);

  /** Until all clients have heard of a change, a poll may bring news. */
  private static final Duration NEWS = Duration.ofSeconds(2);

  /** Further polls are answered at once. */
  private static final int MOST_HELD = 4096;

  private record Held(Runnable answer, long dueNanos) {}

  private final Supplier<?> routes;
  private final ControlLoop loop;

  @GuardedBy("this")
  private final Queue<Held> held = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable Object known;

  @GuardedBy("this")
  private long changedNanos;

  /**
   * @param routes what a poll can learn; equal for as long as nothing changes
   */
  MapPolls(Supplier<?> routes, ControlLoop loop) {
    this.routes = routes;
    this.loop = loop;
  }

  /**
   * Runs the answer now or later.
   *
   * @param lagNanos how long the poll has waited to be read; its answer may wait as long
   */
  void answer(Runnable answer, long lagNanos) {
    Object current = routes.get();
    long now = loop.nanoTime().getAsLong();
    long delay = DELAY.toNanos() - LOOK.toNanos() - 2 * lagNanos;
    boolean holds;
    boolean first;
    synchronized (this) {
      holds = !isNews(current, now) && delay > 0 && held.size() < MOST_HELD;
      first = holds && held.isEmpty();
      if (holds) {
        held.add(new Held(answer, now + delay));
      }
    }
    if (!holds) {
      answer.run();
    } else if (first) {
      loop.after(LOOK, this::look);
    }
  }

  private void look() {
    Object current = routes.get();
    long now = loop.nanoTime().getAsLong();
    List<Held> due = new ArrayList<>();
    boolean more;
    synchronized (this) {
      boolean news = isNews(current, now);
      held.removeIf(poll -> (news || now - poll.dueNanos() >= 0) && due.add(poll));
      more = !held.isEmpty();
    }
    if (more) {
      loop.after(LOOK, this::look);
    }
    due.forEach(poll -> poll.answer().run());
  }

  @GuardedBy("this")
  private boolean isNews(Object current, long now) {
    if (!current.equals(known)) {
      known = current;
      changedNanos = now;
    }
    return now - changedNanos < NEWS.toNanos();
  }
}
