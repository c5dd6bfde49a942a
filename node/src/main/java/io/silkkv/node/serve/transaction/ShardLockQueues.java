package io.silkkv.node.serve.transaction;

import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Latch;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that wait for locks, in one queue for each shard. A queue is ordered by the age of the
 * calls, so a transaction has the same rank in all its shards and attempts, and none starves.
 * Prepares yield to older writes of their keys; plain writes take no locks, and yield to nobody.
 * Thread-safe.
 */
final class ShardLockQueues {
  /** The most prepares that may wait for the same keys. Other writes go all at once. */
  static final int MAX_RIVALS = 256;

  /** With {@link #MAX_KEYS}, it bounds the time that an event loop takes to walk a queue. */
  private static final int MAX_PLACES = 1024;

  private static final int MAX_KEYS = 16_384;

  private static final Comparator<Place> OLDEST_FIRST =
      (one, other) ->
          one.beganNanos == other.beganNanos
              ? Long.compare(one.number, other.number)
              : Long.signum(one.beganNanos - other.beganNanos);

  /** By shard. No queue is empty. */
  private final ConcurrentMap<Long, Queue> queues = new ConcurrentHashMap<>();

  private final AtomicLong lastNumber = new AtomicLong();

  /** Changed only within the map's {@code compute}. Any thread may walk the places. */
  private static final class Queue {
    private final NavigableSet<Place> places = new ConcurrentSkipListSet<>(OLDEST_FIRST);
    private int keys;
  }

  boolean isEmpty(long shardId) {
    return !queues.containsKey(shardId);
  }

  /** The place of a read, or of a write that takes no locks; not yet in the queue. */
  Place placeOf(long shardId, Access write, long beganNanos) {
    return new Place(shardId, write, beganNanos, false, other -> false, other -> false);
  }

  /** The place of a prepare; not yet in the queue. */
  Place placeOf(long shardId, Command prepare, long beganNanos) {
    Access access = Access.of(prepare);
    List<Access.Keys> mustNotChange =
        prepare.conditions().stream()
            .filter(condition -> !(condition instanceof Condition.Present))
            .map(Access::of)
            .toList();
    return new Place(
        shardId,
        access,
        beganNanos,
        true,
        access.wouldBlock(),
        new Access(mustNotChange).wouldBlock());
  }

  /** One write's rank in the queue of its shard. */
  final class Place {
    private final long number = lastNumber.incrementAndGet();
    private final long shardId;
    private final Access access;
    private final long beganNanos;
    private final boolean takesLocks;
    private final Predicate<Access> yieldsTo;

    /**
     * The writes that would make a condition of this one fail. It follows them into the log without
     * waiting for their result: a queue of outdated read-modify-writes then fails in one log entry,
     * instead of one each.
     */
    private final Predicate<Access> failsAfter;

    private final Latch proposed = new Latch();
    private final Latch left = new Latch();

    /** Set before {@link #proposed} opens. */
    private volatile boolean wasProposed;

    private Place(
        long shardId,
        Access access,
        long beganNanos,
        boolean takesLocks,
        Predicate<Access> yieldsTo,
        Predicate<Access> failsAfter) {
      this.shardId = shardId;
      this.access = access;
      this.beganNanos = beganNanos;
      this.takesLocks = takesLocks;
      this.yieldsTo = yieldsTo;
      this.failsAfter = failsAfter;
    }

    boolean takesLocks() {
      return takesLocks;
    }

    Access access() {
      return access;
    }

    /** Whether too many older prepares wait for its keys. */
    boolean hasTooManyRivals() {
      return older().stream()
              .filter(other -> other.takesLocks() && yieldsTo.test(other.access))
              .count()
          >= MAX_RIVALS;
    }

    /** Joins the queue, unless that is full. Without a place it still yields, but is overtaken. */
    void enter() {
      queues.compute(
          shardId,
          (id, known) -> {
            Queue queue = known == null ? new Queue() : known;
            if (queue.places.size() < MAX_PLACES && queue.keys < MAX_KEYS) {
              queue.places.add(this);
              queue.keys += access.keys().size();
            }
            return queue;
          });
    }

    /** What opens when the nearest write that it yields to is out of its way; null without one. */
    @Nullable Latch ahead() {
      for (Place other : older().descendingSet()) {
        if (failsAfter.test(other.access)) {
          if (!other.wasProposed) {
            return other.proposed;
          }
        } else if (yieldsTo.test(other.access)) {
          return other.left;
        }
      }
      return null;
    }

    private NavigableSet<Place> older() {
      Queue queue = queues.get(shardId);
      return queue == null ? Collections.emptyNavigableSet() : queue.places.headSet(this, false);
    }

    void markProposed() {
      wasProposed = true;
      proposed.open();
    }

    /** Idempotent. */
    void leave() {
      queues.computeIfPresent(
          shardId,
          (id, queue) -> {
            if (queue.places.remove(this)) {
              queue.keys -= access.keys().size();
            }
            return queue.places.isEmpty() ? null : queue;
          });
      proposed.open();
      left.open();
    }
  }
}
