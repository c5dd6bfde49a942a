package io.silkkv.client;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Chooses one leader among candidates. The leader is whoever holds a lock, whose value names it.
 * Thread-safe.
 */
public final class KvElection {
  private final KvClient client;
  private final LockOptions options;

  KvElection(KvClient client, LockOptions options) {
    this.client = client;
    this.options = options;
  }

  /**
   * Campaigns, through any outage, until the future is cancelled. It completes once this candidate
   * leads. Close the lock to resign; after its loss, campaign again.
   *
   * @param candidate what others see, such as an address; up to 1 KiB
   */
  public CompletableFuture<KvLock> campaign(String candidate) {
    return client.async().lock(options.holder(candidate));
  }

  /** Who leads now; empty when nobody does. A dead leader shows until its lock expires. */
  public Optional<String> leader() {
    return client.get(options.keyBytes()).map(KvEntry::valueText).map(LockOptions::holderIn);
  }

  /**
   * Tells a listener who leads, and then of each change, one at a time where the client runs
   * callbacks. It waits for a {@link KvClient#watch} to open.
   *
   * @return fails with what ended the watch; cancel it to stop
   */
  public CompletableFuture<Void> observe(Consumer<Optional<String>> listener) {
    KvWatch watch = client.watch(WatchOptions.key(options.keyBytes()).withScan());
    CompletableFuture<Void> end = watch.listen(new Observer(listener));
    var _ = end.whenComplete((done, failure) -> watch.close());
    return end;
  }

  /** Leaves out renewals. A watch calls it from one thread at a time. */
  private final class Observer implements Consumer<WatchEvent> {
    private final Consumer<Optional<String>> listener;
    private Optional<String> value = Optional.empty();
    private boolean caughtUp;

    Observer(Consumer<Optional<String>> listener) {
      this.listener = Objects.requireNonNull(listener, "listener");
    }

    @Override
    public void accept(WatchEvent event) {
      for (KvChange change : event.changes()) {
        Optional<String> before = value;
        value = after(change).map(KvEntry::valueText);
        if (caughtUp && !value.equals(before)) {
          listener.accept(value.map(LockOptions::holderIn));
        }
      }
      if (event.caughtUp()) {
        caughtUp = true;
        listener.accept(value.map(LockOptions::holderIn));
      }
    }

    private Optional<KvEntry> after(KvChange change) {
      if (change instanceof KvChange.Ingest) {
        return client.get(options.keyBytes());
      }
      return change instanceof KvChange.Put put ? Optional.of(put.entry()) : Optional.empty();
    }
  }
}
