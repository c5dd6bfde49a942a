package io.silkkv.node.serve.transaction;

import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.serve.transaction.ShardLockQueues.Place;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Latch;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.Locks.Held;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where reads and writes wait for locks. Nothing waits in the log: it answers {@code Locked}, and
 * the write is proposed again when the lock has ended. Until then it has a place in {@link
 * ShardLockQueues}.
 *
 * <p>Every wait has a limit, because a replica that is merged, replaced or cut off never ends its
 * locks. Thread-safe.
 */
public final class LockQueue {
  private static final long FIRST_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONGEST_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final EventLoops threads;
  private final LongSupplier nanoTime;
  private final LockReport report;
  private final ShardLockQueues queues = new ShardLockQueues();

  /** How the wait of a write has ended. */
  public sealed interface Outcome {
    /** The log has a result other than {@code Locked}. */
    record Logged(CommandResult result) implements Outcome {}

    /**
     * Nothing has changed, and the shard may have another leader or owner, or the wait be a
     * deadlock.
     */
    record StartOver() implements Outcome {}

    /** Nothing has changed, and the write can wait no longer. */
    record Refused(String why) implements Outcome {}
  }

  public LockQueue(EventLoops threads, LongSupplier nanoTime, LockReport report) {
    this.threads = threads;
    this.nanoTime = nanoTime;
    this.report = report;
  }

  public LockReport report() {
    return report;
  }

  /** How long a call waits before it checks its route again, after this many earlier checks. */
  public static long checkAfterNanos(int checks) {
    return Math.min(FIRST_CHECK_NANOS * (checks + 1L), LONGEST_CHECK_NANOS);
  }

  /** Completes on an event loop, with whether all locks have ended within the limit. */
  public CompletableFuture<Boolean> await(List<Held> locks, long limitNanos) {
    return awaitOpen(locks.stream().map(Held::released).distinct().toList(), limitNanos);
  }

  private CompletableFuture<Boolean> awaitOpen(List<Latch> latches, long limitNanos) {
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

  /**
   * Makes younger prepares yield to a read, so that the commuting locks on its keys run out.
   *
   * @return ends that
   */
  public Runnable holdBack(long shardId, Access read, long beganNanos) {
    Place place = queues.placeOf(shardId, read, beganNanos);
    place.enter();
    return place::leave;
  }

  /** Whether the locks of a prepare would be in the way of an older write that waits. */
  public boolean wouldOvertake(long shardId, Command prepare, long beganNanos) {
    return !queues.isEmpty(shardId) && queues.placeOf(shardId, prepare, beganNanos).ahead() != null;
  }

  /**
   * Proposes a write as soon as its keys are free, and as often as it meets a new lock.
   *
   * @param beganNanos when its call arrived
   * @param nanosLeft how much longer it may wait
   */
  public CompletableFuture<Outcome> inTurn(
      Replica replica,
      Command write,
      long beganNanos,
      LongSupplier nanosLeft,
      Supplier<CompletableFuture<CommandResult>> propose) {
    Prepare prepare = write.step() instanceof Prepare step ? step : null;
    Place place =
        prepare != null && !prepare.decides()
            ? queues.placeOf(replica.shardId(), write, beganNanos)
            : queues.placeOf(replica.shardId(), Access.of(write), beganNanos);
    return new Turn(replica, place, prepare, nanosLeft, propose).begin();
  }

  /** Proposes an ingest that arrives now, as soon as its keys are free. */
  public CompletableFuture<Outcome> inTurn(
      Replica replica,
      Access ingest,
      long limitNanos,
      Supplier<CompletableFuture<CommandResult>> propose) {
    long now = nanoTime.getAsLong();
    Place place = queues.placeOf(replica.shardId(), ingest, now);
    return new Turn(replica, place, null, () -> now + limitNanos - nanoTime.getAsLong(), propose)
        .begin();
  }

  /** The wait of one write. One thread at a time works on it. */
  private final class Turn {
    private final Replica replica;
    private final Place place;

    /** Null for a write that is no part of a transaction. */
    private final @Nullable Prepare prepare;

    private final LongSupplier nanosLeft;
    private final Supplier<CompletableFuture<CommandResult>> propose;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    /** The last lock that was in its way: a hot key is free for a moment between two holders. */
    private List<Held> met = List.of();

    private int checks;

    Turn(
        Replica replica,
        Place place,
        @Nullable Prepare prepare,
        LongSupplier nanosLeft,
        Supplier<CompletableFuture<CommandResult>> propose) {
      this.replica = replica;
      this.place = place;
      this.prepare = prepare;
      this.nanosLeft = nanosLeft;
      this.propose = propose;
    }

    CompletableFuture<Outcome> begin() {
      if (place.takesLocks() && place.hasTooManyRivals()) {
        refuse(
            ", and "
                + ShardLockQueues.MAX_RIVALS
                + " transactions wait already, which is the limit");
        return outcome;
      }
      place.enter();
      then(CompletableFuture.completedFuture(place), entered -> advance());
      return outcome.whenComplete((ended, failure) -> place.leave());
    }

    private void advance() {
      List<Held> locks = replica.locks().heldAgainst(place.access());
      if (locks.stream().anyMatch(report::isStranded)) {
        // Neither its place nor its locks in other shards may hold up others through an outage.
        place.leave();
        if (prepare != null) {
          refuse("");
          return;
        }
      }
      if (locks.stream().anyMatch(this::mayWaitForThis)) {
        outcome.complete(new Outcome.StartOver());
        return;
      }
      Latch next = place.takesLocks() ? place.ahead() : null;
      if (!locks.isEmpty()) {
        Held last = locks.getLast();
        met = List.of(last);
        next = next == null ? last.released() : next;
      }
      if (next != null) {
        advanceAfter(List.of(next));
        return;
      }
      CompletableFuture<CommandResult> logged = propose.get();
      place.markProposed();
      then(
          logged,
          result -> {
            if (result instanceof CommandResult.Locked) {
              advanceAfter(undecidedBy());
            } else {
              outcome.complete(new Outcome.Logged(result));
            }
          });
    }

    /** A change that no lock blocks has met pending ones, on whose end its bound depends. */
    private List<Latch> undecidedBy() {
      Locks locks = replica.locks();
      return locks.inTheWayOf(place.access()).isEmpty()
          ? locks.inTheWayOf(place.access().commutingAsRead())
          : List.of();
    }

    private void advanceAfter(List<Latch> latches) {
      long limit = Math.min(Math.max(0, nanosLeft.getAsLong()), checkAfterNanos(checks));
      then(
          awaitOpen(latches, limit),
          open -> {
            if (nanosLeft.getAsLong() <= 0) {
              refuse("");
            } else if (open || (replica.hasMajority() && heldOutOfOrder().isEmpty())) {
              checks += open ? 0 : 1;
              advance();
            } else {
              outcome.complete(new Outcome.StartOver());
            }
          });
    }

    /** The later keys that its attempt holds. Waits in key order cannot deadlock; this one can. */
    private List<PartSpan> heldOutOfOrder() {
      if (prepare == null || !prepare.decides() || prepare.part() == prepare.partCount() - 1) {
        return List.of();
      }
      return prepare.knowsAllParts()
          ? prepare.spans().subList(prepare.part() + 1, prepare.partCount())
          : List.of(PartSpan.before(prepare.span().end(), KeyInterval.BEHIND_ALL_KEYS));
    }

    /** Finds a deadlock of two at once. The first check of the route ends a longer cycle. */
    private boolean mayWaitForThis(Held lock) {
      return heldOutOfOrder().stream()
          .anyMatch(held -> lock.spans().stream().anyMatch(held::overlaps));
    }

    private void refuse(String addition) {
      List<Held> locks = replica.locks().heldAgainst(place.access());
      // The permission to delete a range is no permission to learn its keys.
      boolean namesKey = place.access().keys().stream().allMatch(keys -> keys.end() == null);
      String why = report.describe(replica.shardId(), locks.isEmpty() ? met : locks, namesKey);
      outcome.complete(new Outcome.Refused(why + addition));
    }

    /** Any failure ends the wait, or its place would stay for ever. */
    private <T> void then(CompletableFuture<T> first, Consumer<T> next) {
      var _ =
          first
              .thenAccept(next)
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  outcome.completeExceptionally(failure);
                }
              });
    }
  }
}
