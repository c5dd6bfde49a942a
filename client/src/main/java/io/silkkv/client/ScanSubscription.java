package io.silkkv.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A scan that follows a subscriber's demand. It holds two pages at most, and no thread. */
final class ScanSubscription implements Flow.Subscription {
  private final ClientCore core;
  private final ScanPosition position;
  private final AtomicLong demand = new AtomicLong();

  /** Pending wakeups. Whoever raises it from 0 starts the one task that signals. */
  private final AtomicInteger wakeups = new AtomicInteger(1);

  private volatile boolean cancelled;
  private volatile @Nullable RuntimeException refusal;

  // Below: confined to that task.
  private Flow.@Nullable Subscriber<? super KvEntry> subscriber;
  private Iterator<KvEntry> page = Collections.emptyIterator();
  private @Nullable ScanPageOperation fetching;
  private @Nullable CompletableFuture<ScanPageOperation.Page> fetched;

  private ScanSubscription(
      ClientCore core, ScanPosition position, Flow.Subscriber<? super KvEntry> subscriber) {
    this.core = core;
    this.position = position;
    this.subscriber = subscriber;
  }

  static void start(
      ClientCore core,
      ScanOptions options,
      ReadMode mode,
      long deadlineNanos,
      Flow.Subscriber<? super KvEntry> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    var position = new ScanPosition(core, options, mode, deadlineNanos);
    var subscription = new ScanSubscription(core, position, subscriber);
    try {
      Requests.check(options);
    } catch (KvException.InvalidRequest refused) {
      subscription.refusal = refused;
    }
    subscriber.onSubscribe(subscription);
    core.callbacks().execute(subscription::drain);
  }

  @Override
  public void request(long entries) {
    if (entries > 0) {
      demand.accumulateAndGet(entries, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
    } else {
      refusal =
          new IllegalArgumentException("request 1 or more entries (rule 3.9), not " + entries);
    }
    wake();
  }

  @Override
  public void cancel() {
    cancelled = true;
    wake();
  }

  private void wake() {
    if (wakeups.getAndIncrement() == 0) {
      core.callbacks().execute(this::drain);
    }
  }

  private void drain() {
    for (int seen = wakeups.get(); seen != 0; seen = wakeups.addAndGet(-seen)) {
      boolean progress = true;
      while (progress && subscriber != null) {
        try {
          progress = step(subscriber);
        } catch (RuntimeException | Error ofSubscriber) {
          end();
          throw ofSubscriber;
        }
      }
    }
  }

  /** False when it has to wait for demand or for a page. */
  private boolean step(Flow.Subscriber<? super KvEntry> target) {
    RuntimeException refused = refusal;
    if (cancelled) {
      end();
    } else if (refused != null) {
      end();
      target.onError(refused);
    } else if (fetched == null && !position.isAtEnd()) {
      fetching = position.nextPage();
      fetched = core.callAsync(fetching);
      var _ = fetched.whenComplete((value, failure) -> wake());
    } else if (page.hasNext()) {
      if (demand.get() == 0) {
        return false;
      }
      demand.decrementAndGet();
      position.entryTaken();
      target.onNext(page.next());
    } else if (fetched == null) {
      end();
      target.onComplete();
    } else if (fetched.isDone()) {
      turnPage(fetched, target);
    } else {
      return false;
    }
    return true;
  }

  private void turnPage(
      CompletableFuture<ScanPageOperation.Page> done, Flow.Subscriber<? super KvEntry> target) {
    fetching = null;
    fetched = null;
    try {
      page = position.pass(done.join()).iterator();
    } catch (CompletionException failed) {
      end();
      target.onError(Objects.requireNonNullElse(failed.getCause(), failed));
    }
  }

  private void end() {
    subscriber = null;
    page = Collections.emptyIterator();
    position.abandon(fetching);
    fetching = null;
  }
}
