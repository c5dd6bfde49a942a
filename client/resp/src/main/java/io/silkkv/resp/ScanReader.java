package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Hands the entries of scans to a visitor, on the event loop. It takes them in portions, because a
 * node may deliver pages faster than the visitor gets through them.
 */
final class ScanReader implements Flow.Subscriber<KvEntry> {
  /** Of the keys, each counted like a word. */
  static final int PORTION_BYTES = 64 << 10;

  private final CompletableFuture<Boolean> done = new CompletableFuture<>();
  private final Predicate<KvEntry> visitor;
  private final GatewayContext shared;
  private Flow.@Nullable Subscription subscription;
  private long portionBytes;

  ScanReader(GatewayContext shared, Predicate<KvEntry> visitor) {
    this.shared = shared;
    this.visitor = visitor;
  }

  /**
   * Runs one scan after another, until the visitor returns false.
   *
   * @return whether the visitor has accepted all entries
   */
  static CompletableFuture<Boolean> read(
      AsyncKvClient client,
      GatewayContext shared,
      List<ScanOptions> scans,
      Predicate<KvEntry> visitor) {
    if (scans.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    var reader = new ScanReader(shared, visitor);
    client.scan(scans.get(0)).subscribe(reader);
    return reader.done.thenCompose(
        more -> more ? read(client, shared, scans.subList(1, scans.size()), visitor) : reader.done);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    var _ = done.whenComplete((whole, failure) -> subscription.cancel());
    this.subscription = subscription;
    requestNext();
  }

  @Override
  public void onNext(KvEntry entry) {
    portionBytes += Args.WORD_BYTES + (long) entry.key().length;
    if (done.isDone() || !visitor.test(entry)) {
      done.complete(false);
    } else if (portionBytes < PORTION_BYTES) {
      requestNext();
    } else {
      portionBytes = 0;
      var _ = shared.after(Duration.ZERO).thenRun(this::requestNext);
    }
  }

  private void requestNext() {
    Objects.requireNonNull(subscription).request(1);
  }

  @Override
  public void onError(Throwable failure) {
    done.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    done.complete(true);
  }
}
