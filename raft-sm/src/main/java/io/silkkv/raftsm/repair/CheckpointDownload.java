package io.silkkv.raftsm.repair;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.router.pace.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers Ratis' request for a checkpoint with a {@link GroupFetch} from the leader.
 *
 * <p>Ratis asks for one at a time, and asks again at heartbeat rate after a failure, so a failure
 * is told to it late. Until then it waits for the checkpoint of the leader that it asked for, and
 * refuses the entries of any later leader. So a new leader ends the attempt at once. The shard that
 * is on its way still comes: all leaders agree on what is committed.
 *
 * <p>Thread-safe. The lock is a leaf: Ratis holds its own when it calls.
 */
public final class CheckpointDownload implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointDownload.class);
  private static final Backoff PAUSES = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  /** In this time a new leader asks for a checkpoint. */
  private static final Duration KEEP_LEFTOVERS = Duration.ofSeconds(60);

  private final long group;
  private final GroupFetch fetch;
  private final BooleanSupplier redundancyLost;
  private final ReplicaListener listener;
  private final Executor executor;
  private final Function<Duration, Executor> later;

  /** What Ratis waits for; null when the attempt was given up or its checkpoint is ready. */
  @GuardedBy("this")
  private @Nullable Attempt current;

  @GuardedBy("this")
  private @Nullable Position received;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private int failures;

  /** One request of Ratis and the answer that it waits for. */
  private record Attempt(String from, CompletableFuture<Optional<Position>> answer) {}

  /**
   * @param listener told when an attempt starts or fails
   * @param redundancyLost whether the group misses this replica
   * @param executor runs attempts; each holds a thread until it ends
   * @param later runs tasks after a delay
   */
  public CheckpointDownload(
      long group,
      GroupFetch fetch,
      ReplicaListener listener,
      BooleanSupplier redundancyLost,
      Executor executor,
      Function<Duration, Executor> later) {
    this.group = group;
    this.fetch = fetch;
    this.listener = listener;
    this.redundancyLost = redundancyLost;
    this.executor = executor;
    this.later = later;
  }

  /**
   * Completes with a position that the replica has durably; empty when the log will do.
   *
   * @param fullLog whether the leader has its log from the first entry on, and only asks because
   *     this replica is new to it
   */
  public CompletableFuture<Optional<Position>> start(
      String fromPeerId, long minIndex, boolean fullLog) {
    Attempt attempt = new Attempt(fromPeerId, new CompletableFuture<>());
    synchronized (this) {
      current = attempt;
    }
    try {
      executor.execute(() -> run(attempt, minIndex, fullLog));
    } catch (RejectedExecutionException stopping) {
      attempt.answer().completeExceptionally(stopping);
    }
    return attempt.answer();
  }

  private void run(Attempt attempt, long minIndex, boolean fullLog) {
    try {
      Position position = null;
      if (!fullLog || fetch.isFounded(attempt.from())) {
        LOG.info(
            "group {}: asking {} for a checkpoint from index {} on",
            group,
            attempt.from(),
            minIndex);
        listener.event(
            ReplicaEvent.of(ReplicaEvent.Kind.INSTALL_STARTED, group, "from", attempt.from()));
        position =
            fetch.run(
                attempt.from(), minIndex, redundancyLost.getAsBoolean(), () -> isCurrent(attempt));
      }
      synchronized (this) {
        if (!isCurrent(attempt)) {
          return;
        }
        current = null;
        received = position;
        failures = 0;
      }
      attempt.answer().complete(Optional.ofNullable(position));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      attempt.answer().completeExceptionally(stopping);
    } catch (IOException | RuntimeException failure) {
      failLater(attempt, failure);
    } catch (Error failure) {
      listener.fatal("group " + group + " cannot install a checkpoint", failure);
    }
  }

  /** A leader is known; called whenever it is another one than before. */
  public void leaderIs(String peerId) {
    Attempt givenUp = null;
    synchronized (this) {
      if (current != null && !current.from().equals(peerId)) {
        givenUp = current;
        current = null;
      }
    }
    if (givenUp != null) {
      LOG.info("group {}: giving up the checkpoint of {}", group, givenUp.from());
      givenUp
          .answer()
          .completeExceptionally(new IllegalStateException("the leader is now " + peerId));
    }
    later
        .apply(KEEP_LEFTOVERS)
        .execute(() -> {
          if (isIdle()) {
            fetch.dropLeftovers();
          }
        });
  }

  /** The position of the checkpoint that was received last; null when there is none. */
  public synchronized @Nullable Position received() {
    return received;
  }

  /** The replica stops. */
  @Override
  public synchronized void close() {
    current = null;
    closed = true;
  }

  private synchronized boolean isIdle() {
    return current == null && !closed;
  }

  private synchronized boolean isCurrent(Attempt attempt) {
    return attempt.equals(current);
  }

  private void failLater(Attempt attempt, Throwable failure) {
    if (attempt.answer().isDone()) {
      return;
    }
    LOG.warn("group {}: no checkpoint from {}: {}", group, attempt.from(), failure.toString());
    listener.event(
        ReplicaEvent.of(
            ReplicaEvent.Kind.INSTALL_FAILED,
            group,
            "from",
            attempt.from(),
            "cause",
            Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
    Duration pause;
    synchronized (this) {
      pause = PAUSES.after(++failures);
    }
    later
        .apply(pause)
        .execute(() ->
            attempt
                .answer()
                .completeExceptionally(
                    new IllegalStateException("no checkpoint from " + attempt.from(), failure)));
  }
}
