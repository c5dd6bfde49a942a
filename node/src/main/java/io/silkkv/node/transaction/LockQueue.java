package io.silkkv.node.transaction;

import com.google.common.collect.Lists;
import io.silkkv.node.runtime.EventLoops;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Latch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where reads and writes wait for locks. Nothing waits in the log: it answers {@code Locked}, and
 * the write is proposed again when the lock has ended. Until then it has a place in its shard's
 * line, and later transactions yield to it. So a stream of them cannot starve it.
 *
 * <p>Every wait has a limit, because a replica that is merged, replaced or cut off never ends its
 * locks. Thread-safe.
 */
public final class LockQueue {
  private static final CommandResult LOCKED = new CommandResult.Locked();

  /** Of one shard. Further writes wait without a place. */
  private static final int PLACES = 64;

  private final EventLoops threads;
  private final LongSupplier nanoTime;

  /** By shard, the newest last. No line is empty, and none changes. */
  private final ConcurrentMap<Long, List<Place>> lines = new ConcurrentHashMap<>();

  private record Place(Latch left, Access access) {}

  public LockQueue(EventLoops threads, LongSupplier nanoTime) {
    this.threads = threads;
    this.nanoTime = nanoTime;
  }

  /** Completes on an event loop, with whether all have opened within the limit. */
  public CompletableFuture<Boolean> await(List<Latch> latches, long limitNanos) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    AtomicInteger closed = new AtomicInteger(latches.size() + 1);
    Runnable opened =
        () -> {
          if (closed.decrementAndGet() == 0) {
            over.complete(true);
          }
        };
    Runnable expired = () -> over.complete(false);
    Future<?> timer = threads.loops().schedule(expired, limitNanos, TimeUnit.NANOSECONDS);
    latches.forEach(latch -> latch.whenOpen(opened));
    opened.run();
    return over.whenCompleteAsync(
        (inTime, failure) -> {
          timer.cancel(false);
          latches.forEach(latch -> latch.leave(opened));
        },
        threads.current());
  }

  /** Whether the locks of a prepare would be in the way of a write that waits. */
  public boolean wouldOvertake(long shardId, Command prepare) {
    List<Place> line = lines.get(shardId);
    return line != null && !ahead(line, Access.of(prepare)).isEmpty();
  }

  /**
   * Proposes a write as soon as its keys are free, and as often as it meets a new lock.
   *
   * @param takesLocks whether it is a prepare, which yields to those before it
   * @return its result; {@code Locked} at the limit
   */
  public CompletableFuture<CommandResult> inTurn(
      Replica replica,
      Access access,
      boolean takesLocks,
      long limitNanos,
      Supplier<CompletableFuture<CommandResult>> propose) {
    long shardId = replica.shardId();
    List<Latch> ahead =
        takesLocks ? ahead(lines.getOrDefault(shardId, List.of()), access) : List.of();
    Place place = new Place(new Latch(), access);
    lines.merge(
        shardId,
        List.of(place),
        (line, last) ->
            line.size() == PLACES ? line : Stream.concat(line.stream(), last.stream()).toList());
    Turn turn = new Turn(replica, access, nanoTime.getAsLong() + limitNanos, propose);
    return (ahead.isEmpty() ? turn.take() : turn.after(ahead))
        .whenComplete((result, failure) -> leave(shardId, place));
  }

  /** The last place that a prepare must wait for, if any. That one waits for those before it. */
  private static List<Latch> ahead(List<Place> line, Access prepare) {
    Predicate<Access> blocked = prepare.wouldBlock();
    return Lists.reverse(line).stream()
        .filter(place -> blocked.test(place.access()))
        .limit(1)
        .map(Place::left)
        .toList();
  }

  private void leave(long shardId, Place place) {
    lines.computeIfPresent(
        shardId,
        (id, line) -> {
          List<Place> rest =
              line.stream().filter(other -> !other.left().equals(place.left())).toList();
          return rest.isEmpty() ? null : rest;
        });
    place.left().open();
  }

  private final class Turn {
    private final Replica replica;
    private final Access access;
    private final long untilNanos;
    private final Supplier<CompletableFuture<CommandResult>> propose;

    Turn(
        Replica replica,
        Access access,
        long untilNanos,
        Supplier<CompletableFuture<CommandResult>> propose) {
      this.replica = replica;
      this.access = access;
      this.untilNanos = untilNanos;
      this.propose = propose;
    }

    CompletableFuture<CommandResult> take() {
      List<Latch> locks = replica.locks().inTheWayOf(access);
      if (!locks.isEmpty()) {
        return after(locks);
      }
      return propose
          .get()
          .thenCompose(
              result ->
                  result instanceof CommandResult.Locked
                      ? after(List.of())
                      : CompletableFuture.completedFuture(result));
    }

    CompletableFuture<CommandResult> after(List<Latch> latches) {
      long left = untilNanos - nanoTime.getAsLong();
      return left <= 0
          ? CompletableFuture.completedFuture(LOCKED)
          : await(latches, left)
              .thenCompose(open -> open ? take() : CompletableFuture.completedFuture(LOCKED));
    }
  }
}
