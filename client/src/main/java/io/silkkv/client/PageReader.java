package io.silkkv.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Cuts one page from a scan. It looks one entry further, so that the last page has no token. Used
 * once; not thread-safe.
 */
final class PageReader {
  /** A page ends with the entry that reaches this. */
  private static final int MAX_BYTES = 4 << 20;

  /** What an entry takes in the heap beside its key and value. */
  private static final int ENTRY_BYTES = 64;

  private final ScanOptions options;
  private final int size;
  private final List<KvEntry> entries = new ArrayList<>();
  private long bytes;

  /**
   * @throws KvException.InvalidRequest for a size below 1, or options with a limit or a snapshot
   */
  PageReader(ScanOptions options, int size) {
    if (size < 1) {
      throw refused("size", "a page's size must be 1 or more but is " + size);
    }
    if (options.limit() != 0) {
      throw refused("limit", "a page is limited by its size: leave limit(...) out");
    }
    if (options.isSnapshot()) {
      throw refused(
          "snapshot",
          "a page's token keeps no snapshot: leave snapshot() out, or read all entries in one scan");
    }
    this.options = options;
    this.size = size;
  }

  private static KvException refused(String field, String message) {
    return new KvException.InvalidRequest(ErrorReason.INVALID_ARGUMENT, message, field, false);
  }

  /** The scan to read from. */
  ScanOptions scan() {
    return options.limit(size + 1L);
  }

  KvPage read(Iterator<KvEntry> scan) {
    while (!isFull() && scan.hasNext()) {
      add(scan.next());
    }
    return page(scan.hasNext());
  }

  /** Ending the future early ends the scan. */
  CompletableFuture<KvPage> read(Flow.Publisher<KvEntry> scan) {
    CompletableFuture<KvPage> page = new CompletableFuture<>();
    scan.subscribe(
        new Flow.Subscriber<>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            var _ = page.whenComplete((done, failure) -> subscription.cancel());
            subscription.request(size + 1L);
          }

          @Override
          public void onNext(KvEntry entry) {
            if (isFull()) {
              page.complete(page(true));
            } else {
              add(entry);
            }
          }

          @Override
          public void onError(Throwable failure) {
            page.completeExceptionally(failure);
          }

          @Override
          public void onComplete() {
            page.complete(page(false));
          }
        });
    return page;
  }

  private boolean isFull() {
    return entries.size() == size || bytes >= MAX_BYTES;
  }

  private void add(KvEntry entry) {
    entries.add(entry);
    bytes += ENTRY_BYTES + entry.key().length + entry.value().length;
  }

  private KvPage page(boolean more) {
    return new KvPage(
        entries,
        more ? Optional.of(options.tokenAfter(entries.getLast().key())) : Optional.empty());
  }
}
