package io.silkkv.node.cluster.map;

import io.silkkv.node.platform.control.ControlLoop;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's copy of something in the {@link MetaStore} current. It reads often until the copy
 * is confirmed, then once a period, and soon when it is asked to. Reads never overlap, so an older
 * one never replaces a newer one. Thread-safe.
 */
public final class MetaFollower {
  private static final Duration TICK = Duration.ofMillis(100);

  /** The least time between reads: every call that waits for a new map asks for one. */
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  private final long periodNanos;
  private final BooleanSupplier confirmed;
  private final Supplier<CompletableFuture<Void>> read;
  private final ControlLoop loop;

  /** The read that is asked for and has not begun. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> wanted = new AtomicReference<>();

  private volatile boolean started;

  // Below: confined to the control loop's thread.
  private boolean busy;
  private long lastReadNanos;

  /**
   * @param confirmed whether the copy came from the meta shard
   * @param read brings the copy up to date; begun on the loop's thread, and must end in time
   */
  public MetaFollower(
      Duration period,
      BooleanSupplier confirmed,
      Supplier<CompletableFuture<Void>> read,
      ControlLoop loop) {
    this.periodNanos = period.toNanos();
    this.confirmed = confirmed;
    this.read = read;
    this.loop = loop;
    this.lastReadNanos = loop.nanoTime().getAsLong() - periodNanos;
  }

  /** Reads by itself from now on, until the loop ends. */
  public void start(String name) {
    started = true;
    loop.every(name, TICK, this::tick);
  }

  /** Ends with a read that begins after this call. Callers that wait share one. */
  public CompletableFuture<Void> refresh() {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> theirs = wanted.compareAndExchange(null, mine);
    if (theirs != null) {
      return theirs;
    }
    loop.execute(this::requestRead);
    return mine;
  }

  private void requestRead() {
    if (wanted.get() != null && !busy) {
      long pause = lastReadNanos + PAUSE_NANOS - loop.nanoTime().getAsLong();
      loop.after(Duration.ofNanos(pause), this::tick);
    }
  }

  private void tick() {
    long now = loop.nanoTime().getAsLong();
    boolean due = !confirmed.getAsBoolean() || now - lastReadNanos >= periodNanos;
    if (busy || (!due && wanted.get() == null)) {
      return;
    }
    busy = true;
    lastReadNanos = now;
    if (started) {
      // The ticks of a resting loop would be late for it.
      loop.after(Duration.ofNanos(periodNanos), this::tick);
    }
    CompletableFuture<Void> waiting =
        Objects.requireNonNullElseGet(wanted.getAndSet(null), CompletableFuture::new);
    var _ =
        CompletableFuture.completedFuture(read)
            .thenCompose(Supplier::get)
            .whenCompleteAsync((done, failure) -> ended(waiting, failure), loop::execute);
  }

  private void ended(CompletableFuture<Void> waiting, @Nullable Throwable failure) {
    busy = false;
    if (failure == null) {
      waiting.complete(null);
    } else {
      waiting.completeExceptionally(failure);
    }
    requestRead();
  }
}
