package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Predicate;

/** Hands the entries of scans to a visitor, on the event loop. */
final class ScanReader implements Flow.Subscriber<KvEntry> {
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();
  private final Predicate<KvEntry> visitor;

  private ScanReader(Predicate<KvEntry> visitor) {
    this.visitor = visitor;
  }

  /**
   * Runs one scan after another, until the visitor returns false.
   *
   * @return whether the visitor has accepted all entries
   */
  static CompletableFuture<Boolean> read(
      AsyncKvClient client, List<ScanOptions> scans, Predicate<KvEntry> visitor) {
    if (scans.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    var reader = new ScanReader(visitor);
    client.scan(scans.get(0)).subscribe(reader);
    return reader.done.thenCompose(
        more -> more ? read(client, scans.subList(1, scans.size()), visitor) : reader.done);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    var unused = done.whenComplete((whole, failure) -> subscription.cancel());
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(KvEntry entry) {
    if (!done.isDone() && !visitor.test(entry)) {
      done.complete(false);
    }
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
