package io.silkkv.node.api;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.runtime.ControlLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;

/**
 * Turns repeated requests for the shard map into long polls. A client before 0.3.0 polls up to ten
 * times a second while its calls are slow, which takes the CPU that they lack. It has one poll
 * under way at a time, so a late answer slows it down. A poll waits only while its connection would
 * get the same routes as the last time.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
final class MapPolls {
  /** Such a client gives a poll one second. */
  static final Duration DELAY = Duration.ofMillis(700);

  private static final Duration LOOK = Duration.ofMillis(100);

  /** Further polls are answered at once. */
  static final int MOST_HELD = 4096;

  private record Held(Object connection, Object routes, long dueNanos, Runnable answer) {}

  private final Supplier<?> routes;
  private final ControlLoop loop;

  /** The routes that each open connection was told last. */
  @GuardedBy("this")
  private final Map<Object, Object> told = new WeakHashMap<>();

  @GuardedBy("this")
  private final List<Held> held = new ArrayList<>();

  /**
   * @param routes what a poll can learn; small, and equal for as long as nothing changes
   */
  MapPolls(Supplier<?> routes, ControlLoop loop) {
    this.routes = routes;
    this.loop = loop;
  }

  /**
   * Runs the answer now or later.
   *
   * @param lagNanos how long the poll has waited to be read
   */
  void answer(Object connection, long lagNanos, Runnable answer) {
    Object current = routes.get();
    long delay = DELAY.toNanos() - lagNanos;
    var poll = new Held(connection, current, loop.nanoTime().getAsLong() + delay, answer);
    boolean holds;
    boolean first;
    synchronized (this) {
      holds = current.equals(told.put(connection, current)) && delay > 0 && held.size() < MOST_HELD;
      first = holds && held.isEmpty();
      if (holds) {
        held.add(poll);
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
      held.removeIf(
          poll -> (now - poll.dueNanos() >= 0 || !current.equals(poll.routes())) && due.add(poll));
      due.forEach(poll -> told.put(poll.connection(), current));
      more = !held.isEmpty();
    }
    if (more) {
      loop.after(LOOK, this::look);
    }
    due.forEach(poll -> poll.answer().run());
  }
}
