package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.client.ScanPageOperation.Page;
import io.silkkv.router.KeyText;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches what the run of a transaction reads, all of one moment.
 *
 * <p>One key is a moment by itself, and many runs read no more. So a first read of one key is a
 * plain get, for which no node keeps a view. The next read opens the view, and reads that key
 * again. It is handed over only if the key is unchanged.
 *
 * <p>Thread-safe.
 */
final class TransactionReads {
  private final ViewRun run;
  private final ViewReads view;

  @GuardedBy("this")
  private boolean begun;

  /** The plain get, until the view has shown the same entry. */
  private volatile @Nullable Lone unconfirmed;

  private record Lone(ByteString key, CompletableFuture<Optional<KvEntry>> found) {}

  TransactionReads(ViewRun run) {
    this.run = run;
    this.view = new ViewReads(run);
    this.begun = run.hasPrevious();
  }

  /**
   * The values of at least one key.
   *
   * @param busy whether they are likely to change, so that a plain get would cost the run
   */
  CompletableFuture<List<Optional<KvEntry>>> values(
      List<ByteString> keys, boolean busy, Waiting way) {
    GetOperation plain = begin(keys.size() == 1 && !busy ? keys.getFirst() : null);
    if (plain != null) {
      return way.call(run.core(), plain).thenApply(List::of);
    }
    Lone lone = unconfirmed;
    if (lone == null) {
      return view.values(keys, way);
    }
    return view.values(Stream.concat(Stream.of(lone.key), keys.stream()).toList(), way)
        .thenCompose(found ->
            confirm(lone, found.getFirst(), way).thenApply(same -> found.subList(1, found.size())));
  }

  CompletableFuture<Page> firstPage(ScanOptions options, Waiting way) {
    var _ = begin(null);
    Lone lone = unconfirmed;
    CompletableFuture<Page> page = view.firstPage(options, way);
    return lone == null
        ? page
        : page.thenCompose(read -> view.values(List.of(lone.key), way))
            .thenCompose(found -> confirm(lone, found.getFirst(), way))
            .thenCompose(same -> page);
  }

  /** The plain get of a key, if this is the run's first read. */
  private synchronized @Nullable GetOperation begin(@Nullable ByteString key) {
    boolean first = !begun;
    begun = true;
    if (!first || key == null) {
      return null;
    }
    GetOperation get = new GetOperation(key, run.deadline());
    unconfirmed = new Lone(key, get.future());
    return get;
  }

  private CompletableFuture<Void> confirm(Lone lone, Optional<KvEntry> inView, Waiting way) {
    return way.after(run.core(), lone.found)
        .thenRun(() -> {
          if (!lone.found.isCompletedExceptionally() && !isSame(lone.found.resultNow(), inView)) {
            throw run.expire(
                KeyText.show(lone.key)
                    + " has changed since this run read it: the function runs again");
          }
          unconfirmed = null;
        });
  }

  /** Nodes that keep no versions show 0 for all. */
  private static boolean isSame(Optional<KvEntry> before, Optional<KvEntry> now) {
    if (before.isEmpty() || now.isEmpty()) {
      return before.isEmpty() && now.isEmpty();
    }
    return before.get().version() == now.get().version()
        && (now.get().version() != 0 || Arrays.equals(before.get().value(), now.get().value()));
  }
}
