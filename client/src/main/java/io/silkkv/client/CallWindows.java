package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CallWindow} for each queue that a call can meet at a node: per group, for reads and
 * writes, small and large. So a stalled group holds up no other, and writes no reads. A window
 * belongs to the group and not to its leader, because a new leader is no faster than the old one.
 *
 * <p>A shard that has refused a write for its write rate is a queue of its own. It gets its own
 * windows, so that the other shards of its group do not wait behind it.
 *
 * <p>Confined to the I/O thread.
 */
final class CallWindows {
  private final long attemptNanos;
  private final Executor loop;
  private final LongSupplier nanoTime;
  private final Consumer<Operation<?>> resume;

  /** Only those in recent use. */
  private final Map<Long, CallWindow> windows = new LinkedHashMap<>();

  /** Whether any shard has ever had windows of its own. */
  private boolean anyOfShard;

  /** The call that is being resumed, which does not wait behind the others again. */
  private @Nullable Operation<?> released;

  private boolean releaseScheduled;

  /**
   * @param resume routes and sends a call that has waited, or ends it
   */
  CallWindows(
      long attemptNanos, Executor loop, LongSupplier nanoTime, Consumer<Operation<?>> resume) {
    this.attemptNanos = attemptNanos;
    this.loop = loop;
    this.nanoTime = nanoTime;
    this.resume = resume;
  }

  CallWindow of(Operation<?> operation, Shard shard) {
    boolean logged = operation.isWrite() || operation instanceof FenceOperation;
    long queue = shard.groupNumber() * 4 + (logged ? 2 : 0) + (isLarge(operation) ? 1 : 0);
    CallWindow window = logged && anyOfShard ? windows.get(ownQueue(operation, shard)) : null;
    window = window == null ? windows.get(queue) : window;
    if (window == null) {
      window = new CallWindow(attemptNanos, nanoTime.getAsLong());
      windows.put(queue, window);
    } else if (window.isLimited()) {
      window.age(nanoTime.getAsLong());
    }
    return window;
  }

  static boolean isLarge(Operation<?> operation) {
    return operation.weight() >= Limits.ALONE_BYTES || operation instanceof ScanPageOperation;
  }

  /** Negative, unlike the queues of groups. */
  private static long ownQueue(Operation<?> operation, Shard shard) {
    return -1 - shard.shardId() * 2 - (isLarge(operation) ? 1 : 0);
  }

  /** Whether the call may be sent. If not, it waits in the window. */
  @SuppressWarnings("ReferenceEquality")
  boolean admits(CallWindow window, Operation<?> operation) {
    if ((window.hasCapacity() && (window.held().isEmpty() || operation == released))
        || operation.isHousekeeping()) {
      return true;
    }
    window.held().add(operation);
    return false;
  }

  /**
   * @param byNewLeader whether another node has served it than the one that was believed to lead
   */
  void answered(Attempt attempt, int replyBytes, boolean byNewLeader) {
    if (attempt.isInWindow() && !attempt.operation().isHousekeeping()) {
      long now = nanoTime.getAsLong();
      attempt.window().replied(replyBytes >= Limits.ALONE_BYTES);
      if (byNewLeader) {
        attempt.window().served(now);
      } else {
        attempt.window().answered(attempt.sample(now), now);
      }
    }
    leave(attempt);
  }

  void failed(Attempt attempt, ErrorDetail failure) {
    if (attempt.isInWindow() && attempt.isSent()) {
      long now = nanoTime.getAsLong();
      if (failure.getReason() == Reason.OVERLOADED) {
        CallWindow window = attempt.window();
        if (failure.getField().equals(KvErrors.SHARD_FIELD)) {
          anyOfShard = true;
          window =
              windows.computeIfAbsent(
                  ownQueue(attempt.operation(), attempt.shard()),
                  queue -> new CallWindow(attemptNanos, now));
        }
        window.refused(attempt.sample(now), now);
      } else if (failure.getReason() == Reason.DEADLINE_EXCEEDED) {
        attempt.window().unanswered(attempt.sample(now), now);
        attempt.window().missed(attempt.sinceNanos());
      }
    }
    leave(attempt);
  }

  /** Its call has ended. Under a short deadline, that may be the only sign of congestion. */
  void abandoned(Attempt attempt) {
    if (attempt.isInWindow()) {
      attempt.window().missed(attempt.sinceNanos());
      if (attempt.isSent()) {
        sampleAbandoned(attempt, nanoTime.getAsLong());
      }
    }
    leave(attempt);
  }

  private static void sampleAbandoned(Attempt attempt, long now) {
    CallWindow.Sample call = attempt.sample(now);
    // A node that died just after the call was sent may still have answered earlier ones.
    if (attempt.stream().heardSince(now - call.tookNanos() / 2)) {
      attempt.window().unanswered(call, now);
    } else {
      attempt.window().unheard(call, now);
    }
  }

  /** Frees the place of an attempt, unless that has been done. */
  void leave(Attempt attempt) {
    if (attempt.leaveWindow() && !attempt.window().held().isEmpty() && !releaseScheduled) {
      // Not from here: a caller may be in the middle of a list of replies.
      releaseScheduled = true;
      loop.execute(this::release);
    }
  }

  /** Forgets what has ended. */
  void tick() {
    long now = nanoTime.getAsLong();
    windows.values().forEach(window -> window.held().dropEnded());
    windows.values().removeIf(window -> window.isUnused(now));
  }

  private void release() {
    releaseScheduled = false;
    long now = nanoTime.getAsLong();
    for (CallWindow window : List.copyOf(windows.values())) {
      window.held().release(window::hasCapacity, now, window.latencyNanos(now), this::resume);
    }
  }

  private void resume(Operation<?> operation) {
    released = operation;
    resume.accept(operation);
    released = null;
  }
}
