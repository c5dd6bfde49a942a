package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock, and waits for it by reading its key, which costs no log entry. A watch only cuts
 * the pauses between those reads short. After {@link #begin} it is confined to the I/O thread.
 */
final class LockCall<T> extends CompoundCall<T> {
  private final LockOptions options;
  private final byte[] key;
  private final long deadlineNanos;
  private final long waitNanos;
  private final long beganNanos;
  private final Function<Optional<KvLock>, T> shape;
  private final Renewals renewals;

  private CompletableFuture<Void> pause = new CompletableFuture<>();
  private boolean watching;

  // Also read by the thread that finds the outcome unclaimed.
  private volatile @Nullable KvLock taken;

  private LockCall(
      ClientCore core,
      LockOptions options,
      long deadlineNanos,
      long waitNanos,
      Function<Optional<KvLock>, T> shape) {
    super(core, "lock");
    this.options = options;
    this.key = options.keyBytes();
    this.deadlineNanos = deadlineNanos;
    this.waitNanos = waitNanos;
    this.beganNanos = core.now();
    this.shape = shape;
    this.renewals = Renewals.ofLock(core, options.ttl(), deadlineNanos);
  }

  static LockCall<KvLock> unbounded(ClientCore core, LockOptions options, long deadlineNanos) {
    return new LockCall<>(core, options, deadlineNanos, Long.MAX_VALUE, Optional::orElseThrow);
  }

  static LockCall<Optional<KvLock>> within(
      ClientCore core, LockOptions options, long deadlineNanos, Duration wait) {
    long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
    return new LockCall<>(core, options, deadlineNanos, nanos, Function.identity());
  }

  @Override
  void begin() {
    try {
      Requests.check(key, options.ttl());
      core.timers().after(0, this::take);
    } catch (KvException.InvalidRequest refused) {
      outcome.completeExceptionally(refused);
    }
  }

  @Override
  void unclaimed(T value) {
    KvLock lock = taken;
    if (lock != null) {
      var _ = lock.releaseInternally();
    }
  }

  private void take() {
    if (outcome.isDone()) {
      return;
    }
    // A new owner each time: the delete of an earlier try must not hit this one.
    byte[] value = options.value(core.freshId());
    long sent = core.now();
    KvBatch batch = KvBatch.create().ifAbsent(key).put(key, value, options.ttl());
    var _ =
        core.submit(renewals.urgent(Requests.write(batch, sent + deadlineNanos)))
            .whenComplete((result, failure) -> {
              if (failure != null) {
                if (failure instanceof KvException known && known.maybeApplied()) {
                  deleteOrphan(value);
                }
                failed(failure);
              } else if (result.applied()) {
                handOut(new KvLock(renewals, key, value, sent, result.version()));
              } else if (remainingNanos() > 0) {
                waitOn(null);
              } else {
                endWithoutLock(sent + deadlineNanos);
              }
            });
  }

  /** Reads the key once, because a key that holds data would look like a busy lock for ever. */
  private void endWithoutLock(long readDeadlineNanos) {
    var _ =
        core.submit(Requests.get(key, readDeadlineNanos))
            .whenComplete((found, failure) -> {
              if (failure == null && found.isPresent() && found.get().timeLeft().isEmpty()) {
                outcome.completeExceptionally(noLock());
              } else {
                outcome.complete(shape.apply(Optional.empty()));
              }
            });
  }

  private long remainingNanos() {
    return waitNanos - (core.now() - beganNanos);
  }

  /** A key that nobody holds would block all waiters, this one too, for its whole TTL. */
  private void deleteOrphan(byte[] value) {
    var _ = renewals.deleteLock(key, value, () -> !outcome.isDone());
  }

  private void handOut(KvLock lock) {
    if (!lock.isHeld()) {
      deleteOrphan(lock.value());
      waitOn(
          new KvException.DeadlineExceeded(
              "the lock's TTL had ended when the answer came: give it a longer one", false, null));
      return;
    }
    taken = lock;
    renewals.add(lock);
    if (!outcome.complete(shape.apply(Optional.of(lock)))) {
      var _ = lock.releaseInternally();
    }
  }

  private void poll() {
    if (outcome.isDone()) {
      return;
    }
    pause = new CompletableFuture<>();
    var _ =
        core.submit(Requests.get(key, core.deadlineAfter(deadlineNanos)))
            .whenComplete((found, failure) -> {
              if (failure != null) {
                failed(failure);
              } else if (found.isEmpty()) {
                take();
              } else if (found.get().timeLeft().isPresent()) {
                waitOn(null);
              } else {
                outcome.completeExceptionally(noLock());
              }
            });
  }

  private KvException noLock() {
    return new KvException.InvalidRequest(
        ErrorReason.INVALID_ARGUMENT,
        "the key "
            + KeyText.show(ByteString.copyFrom(key))
            + " has a value without a TTL, so it is no lock: delete it, or take another key",
        "key",
        false);
  }

  private void failed(Throwable failure) {
    KvException gone = Denials.otherClusterBehind(failure);
    if (gone != null) {
      outcome.completeExceptionally(gone);
    } else if (failure instanceof KvException known && known.isTransient()) {
      waitOn(known);
    } else {
      outcome.completeExceptionally(failure);
    }
  }

  /**
   * @param trouble why the last try failed; null when another holds the lock
   */
  private void waitOn(@Nullable KvException trouble) {
    long left = remainingNanos();
    if (left > 0) {
      watchOnce();
      CompletableFuture<Void> current = pause;
      core.timers().backOff(retry(), left, () -> current.complete(null));
      var _ = current.thenRun(this::poll);
    } else if (trouble == null) {
      outcome.complete(shape.apply(Optional.empty()));
    } else {
      outcome.completeExceptionally(trouble);
    }
  }

  private void watchOnce() {
    if (watching || !options.isWatching() || core.isClosed()) {
      return;
    }
    watching = true;
    WatchDriver run = core.watchRun(WatchOptions.key(key), deadlineNanos);
    var _ = run.start().thenAccept(this::listen);
    var unusedEnd = outcome.whenComplete((value, failure) -> run.cancel());
  }

  private void listen(KvWatch watch) {
    var _ =
        watch.listen(event -> {
          if (event.changes().stream().anyMatch(change -> !(change instanceof KvChange.Put))) {
            core.timers().after(0, () -> pause.complete(null));
          }
        });
    // The lock may have been released before the watch opened.
    pause.complete(null);
  }
}
