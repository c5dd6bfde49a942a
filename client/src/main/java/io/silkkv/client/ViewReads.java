package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.client.ScanPageOperation.Page;
import io.silkkv.client.ScanPageOperation.Range;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns reads of any size into calls to a view. Views, snapshots and transactions all read through
 * this. Thread-safe.
 */
record ViewReads(ViewRun run) {
  CompletableFuture<List<Optional<KvEntry>>> batchGet(List<byte[]> keys, Waiting way) {
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(Requests.noEntries())
        : Waiting.attempt(() -> values(Requests.keys(keys), way));
  }

  /** Of at least one key that has passed its checks. */
  CompletableFuture<List<Optional<KvEntry>>> values(List<ByteString> keys, Waiting way) {
    BatchGetOperation read = BatchGetOperation.of(keys, run.deadline());
    if (keys.size() > Limits.TRANSACTION_KEYS || !read.isOneRound()) {
      return inHalves(keys, way);
    }
    return run.call(keys.getFirst(), view -> read, way)
        .exceptionallyCompose(failure ->
            keys.size() > 1
                    && Waiting.cause(failure) instanceof KvException known
                    && known.reason() == ErrorReason.BATCH_TOO_LARGE
                ? inHalves(keys, way)
                : CompletableFuture.failedFuture(failure));
  }

  /** One after the other: together they might not fit the client's bytes in flight. */
  private CompletableFuture<List<Optional<KvEntry>>> inHalves(List<ByteString> keys, Waiting way) {
    int middle = keys.size() / 2;
    return values(keys.subList(0, middle), way)
        .thenCompose(first ->
            values(keys.subList(middle, keys.size()), way)
                .thenApply(second -> Stream.concat(first.stream(), second.stream()).toList()));
  }

  CompletableFuture<List<KvEntry>> scan(ScanOptions options, Waiting way) {
    List<KvEntry> entries = new ArrayList<>();
    return Waiting.attempt(() ->
        new Walk(options, false)
            .toTheEnd(page -> entries.addAll(page.entries()), way)
            .thenApply(keys -> entries));
  }

  CompletableFuture<Long> count(ScanOptions options, Waiting way) {
    return Waiting.attempt(() -> new Walk(options, true).toTheEnd(page -> {}, way));
  }

  /** Reads a page when the one before has been taken. */
  Stream<KvEntry> stream(ScanOptions options) {
    Walk walk = new Walk(options, false);
    return Stream.generate(() -> Optional.ofNullable(walk.next(Waiting.BLOCKING)))
        .takeWhile(Optional::isPresent)
        .flatMap(page -> Waiting.result(page.orElseThrow()).entries().stream());
  }

  /** Of a range that is not empty. A page lies in one shard. */
  CompletableFuture<Page> firstPage(ScanOptions options, Waiting way) {
    return Objects.requireNonNull(new Walk(options, false).next(way));
  }

  /** A scan or count between two pages. For one thread at a time. */
  private final class Walk {
    private final ScanOptions options;
    private final boolean counts;
    private long keys;
    private @Nullable Range rest;

    Walk(ScanOptions options, boolean counts) {
      Requests.check(options);
      this.options = options;
      this.counts = counts;
      this.rest = ScanPageOperation.nonEmpty(options.start(), options.end());
    }

    /** Returns the number of keys. */
    CompletableFuture<Long> toTheEnd(Consumer<Page> pages, Waiting way) {
      return Waiting.repeat(
              () -> {
                CompletableFuture<Page> page = next(way);
                return page == null ? null : page.thenAccept(pages);
              })
          .thenApply(done -> keys);
    }

    /** Null at the end. */
    @Nullable CompletableFuture<Page> next(Waiting way) {
      Range range = rest;
      if (range == null) {
        return null;
      }
      long left = options.limit() == 0 ? 0 : options.limit() - keys;
      return run.call(
              range.start(),
              view -> {
                var page = new ScanPageOperation(options, range, left, view, run.deadline());
                return counts ? page.counting() : page;
              },
              way)
          .thenApply(this::pass);
    }

    private Page pass(Page page) {
      keys += page.keys();
      rest = options.limit() != 0 && keys >= options.limit() ? null : page.next();
      return page;
    }
  }
}
