package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a key or prefix: in order per key, without gaps or repeats. It goes on by itself
 * when nodes fail and shards split, merge or move. Take its events with {@link #next} or {@link
 * #poll}, or let it call a listener. It holds about 256 KiB of them; the rest waits in the
 * cluster's history. A failure comes after all events before it, and {@link #token} stays valid.
 * Thread-safe.
 */
public final class KvWatch implements AutoCloseable {
  /** Events that a listener gets before it yields to other callbacks. */
  private static final int EVENTS_PER_TASK = 64;

  private final Executor callbacks;
  private final Source source;

  /** Bounded by the credit that the source grants, and by one progress event in a row. */
  @GuardedBy("this")
  private final Deque<Queued> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private long queuedBytes;

  /** Since the source was told. */
  @GuardedBy("this")
  private long takenBytes;

  @GuardedBy("this")
  private WatchToken token;

  @GuardedBy("this")
  private @Nullable KvException failure;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private @Nullable Listener listener;

  /** Whether a task of the listener is under way, or its last one is over. */
  @GuardedBy("this")
  private boolean listening;

  /** What callers of {@link #poll} wait for; null when none does. */
  @GuardedBy("this")
  private @Nullable CountDownLatch arrival;

  private record Queued(WatchEvent event, long bytes) {}

  private record Listener(Consumer<WatchEvent> events, CompletableFuture<Void> end) {}

  /** Who fills the queue. No call waits. */
  interface Source {
    long nanoTime();

    void grantCredit();

    void cancel();
  }

  KvWatch(WatchToken token, Source source, Executor callbacks) {
    this.token = token;
    this.source = source;
    this.callbacks = callbacks;
  }

  /**
   * Waits for the next event.
   *
   * @throws KvException.HistoryLost when changes that follow are not kept any more
   * @throws KvException.Closed when the watch or its client is closed
   * @throws KvException.Interrupted when the thread is interrupted; no event is lost
   */
  public WatchEvent next() {
    return poll(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /** Like {@link #next}; empty when no event comes in time. */
  public Optional<WatchEvent> poll(Duration timeout) {
    long left = TimeUnit.NANOSECONDS.convert(timeout);
    // A reader that lags never waits, and would never notice.
    if (left > 0 && Thread.currentThread().isInterrupted()) {
      throw new KvException.Interrupted(false, new InterruptedException());
    }
    while (true) {
      CountDownLatch awaited;
      synchronized (this) {
        checkNoListener();
        if (queue.isEmpty() && failure != null) {
          throw failure;
        }
        if (!queue.isEmpty() || left <= 0) {
          Optional<WatchEvent> event = Optional.ofNullable(take());
          skipProgress();
          return event;
        }
        awaited = arrival == null ? new CountDownLatch(1) : arrival;
        arrival = awaited;
      }
      left -= await(awaited, left);
    }
  }

  /** Returns the nanoseconds that it waited. */
  private long await(CountDownLatch awaited, long nanos) {
    long before = source.nanoTime();
    try {
      boolean _ = awaited.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    }
    return source.nanoTime() - before;
  }

  /** Goes on behind the last event that was handed out. It also moves while nothing changes. */
  public synchronized WatchToken token() {
    return token;
  }

  /**
   * Passes all further events to a listener, one at a time, where the client runs callbacks. It may
   * block. It also gets events without changes, whose tokens are newer.
   *
   * @return completes once the watch is closed, or fails with what ended it, such as an exception
   *     of the listener
   * @throws IllegalStateException when the watch has a listener
   */
  public CompletableFuture<Void> listen(Consumer<WatchEvent> events) {
    var added = new Listener(Objects.requireNonNull(events, "events"), new CompletableFuture<>());
    synchronized (this) {
      checkNoListener();
      listener = added;
      wake();
    }
    return added.end();
  }

  /** Ends the watch, and drops the events that wait. Idempotent. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      queue.clear();
      failure = new KvException.Closed("the watch is closed");
      source.cancel();
      wake();
    }
  }

  synchronized long queuedBytes() {
    return queuedBytes;
  }

  synchronized void add(WatchEvent event, long bytes) {
    if (failure != null) {
      return;
    }
    if (!queue.isEmpty() && queue.getLast().event().isProgress()) {
      queue.removeLast();
    }
    queue.add(new Queued(event, bytes));
    queuedBytes += bytes;
    if (listener == null) {
      skipProgress();
    }
    wake();
  }

  synchronized void fail(KvException cause) {
    if (failure == null) {
      failure = cause;
      wake();
    }
  }

  @GuardedBy("this")
  private void checkNoListener() {
    if (listener != null) {
      throw new IllegalStateException("this watch has a listener, which gets all its events");
    }
  }

  @GuardedBy("this")
  private void skipProgress() {
    if (!queue.isEmpty() && queue.element().event().isProgress()) {
      token = queue.remove().event().token();
    }
  }

  private synchronized @Nullable WatchEvent take() {
    Queued next = queue.poll();
    if (next == null) {
      return null;
    }
    token = next.event().token();
    queuedBytes -= next.bytes();
    takenBytes += next.bytes();
    if (takenBytes >= WatchDriver.WINDOW_BYTES / 4) {
      takenBytes = 0;
      source.grantCredit();
    }
    return next.event();
  }

  @GuardedBy("this")
  private void wake() {
    if (queue.isEmpty() && failure == null) {
      return;
    }
    if (arrival != null) {
      arrival.countDown();
      arrival = null;
    }
    Listener waiting = listener;
    if (waiting != null && !listening) {
      listening = true;
      callbacks.execute(() -> deliver(waiting));
    }
  }

  private void deliver(Listener to) {
    try {
      for (int i = 0; i < EVENTS_PER_TASK; i++) {
        WatchEvent event = take();
        if (event == null) {
          break;
        }
        to.events().accept(event);
      }
    } catch (RuntimeException | Error thrown) {
      close();
      to.end().completeExceptionally(thrown);
      return;
    }
    KvException cause;
    synchronized (this) {
      if (failure == null || !queue.isEmpty()) {
        listening = false;
        wake();
        return;
      }
      cause = closed ? null : failure;
    }
    if (cause == null) {
      to.end().complete(null);
    } else {
      to.end().completeExceptionally(cause);
    }
  }
}
