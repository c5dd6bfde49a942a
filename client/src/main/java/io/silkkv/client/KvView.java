package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.silkkv.client.ScanPageOperation.Page;
import io.silkkv.client.ScanPageOperation.Range;
import io.silkkv.router.Limits;
import io.silkkv.v1.PinnedView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the function of {@code KvClient.read}. All its reads show the whole key space at one
 * moment, whatever is written or expires meanwhile. A read that cannot show that moment throws
 * {@link KvException.ViewExpired}, and the function runs again. Thread-safe; of no use once the
 * function has ended.
 */
public final class KvView implements Reads {
  private static final Page NOTHING =
      new Page(List.of(), 0, null, null, 0, OptionalLong.empty(), true);

  private final ViewRun run;

  KvView(ViewRun run) {
    this.run = run;
  }

  /** The value of a key; empty when it is absent. */
  @Override
  public Optional<KvEntry> get(byte[] key) {
    return batchGet(List.of(key)).get(0);
  }

  /** The value of a key, given as UTF-8. */
  public Optional<KvEntry> get(String key) {
    return get(key.getBytes(UTF_8));
  }

  /** The value of an ordered key. */
  public Optional<KvEntry> get(Key key) {
    return get(key.bytes());
  }

  /** {@link #get(byte[])} without blocking. */
  @Override
  public CompletableFuture<Optional<KvEntry>> getAsync(byte[] key) {
    return batchGetAsync(List.of(key)).thenApply(found -> found.get(0));
  }

  /** {@link #get(String)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(String key) {
    return getAsync(key.getBytes(UTF_8));
  }

  /** {@link #get(Key)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(Key key) {
    return getAsync(key.bytes());
  }

  /** The values of several keys, given as UTF-8. */
  public List<Optional<KvEntry>> batchGet(String... keys) {
    return batchGet(Requests.utf8(keys));
  }

  /** The values of several keys, one for each, in their order. */
  @Override
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    if (keys.isEmpty()) {
      return Requests.noEntries();
    }
    var read = Requests.batchGet(keys, run.deadline());
    if (!fitsOneCall(keys, read)) {
      return joined(batchGet(half(keys, true)), batchGet(half(keys, false)));
    }
    try {
      return run.call(ByteString.copyFrom(keys.get(0)), view -> read);
    } catch (KvException.InvalidRequest refused) {
      if (!fitsInHalves(keys, refused)) {
        throw refused;
      }
      return joined(batchGet(half(keys, true)), batchGet(half(keys, false)));
    }
  }

  /** {@link #batchGet(List)} without blocking. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGetAsync(List<byte[]> keys) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(Requests.noEntries());
    }
    List<byte[]> copies = keys.stream().map(byte[]::clone).toList();
    BatchGetOperation read;
    try {
      read = Requests.batchGet(copies, run.deadline());
    } catch (KvException.InvalidRequest refused) {
      return CompletableFuture.failedFuture(refused);
    }
    if (!fitsOneCall(copies, read)) {
      // One after the other: together they might not fit the client's bytes in flight.
      return batchGetAsync(half(copies, true))
          .thenCompose(first ->
              batchGetAsync(half(copies, false)).thenApply(second -> joined(first, second)));
    }
    return run.callAsync(ByteString.copyFrom(copies.get(0)), view -> read)
        .exceptionallyCompose(failure ->
            fitsInHalves(copies, ViewRun.cause(failure))
                ? batchGetAsync(half(copies, true))
                    .thenCombine(batchGetAsync(half(copies, false)), KvView::joined)
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean fitsOneCall(List<byte[]> keys, BatchGetOperation read) {
    return keys.size() <= Limits.TRANSACTION_KEYS && read.isOneRound();
  }

  private static boolean fitsInHalves(List<byte[]> keys, Throwable failure) {
    return keys.size() > 1
        && failure instanceof KvException known
        && known.reason() == ErrorReason.BATCH_TOO_LARGE;
  }

  private static List<byte[]> half(List<byte[]> keys, boolean first) {
    int middle = keys.size() / 2;
    return first ? keys.subList(0, middle) : keys.subList(middle, keys.size());
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /**
   * The entries of a range, in order. They are all in memory at once: stream a large range with
   * {@link ScanOptions#snapshot} instead.
   */
  @Override
  public List<KvEntry> scan(ScanOptions options) {
    return walk(new Walk(options, false)).entries;
  }

  /** {@link #scan} without blocking. */
  @Override
  public CompletableFuture<List<KvEntry>> scanAsync(ScanOptions options) {
    return walkAsync(options, false).thenApply(walk -> walk.entries);
  }

  /** How many entries a scan would return. The nodes count, and send no keys. */
  @Override
  public long count(ScanOptions options) {
    return walk(new Walk(options, true)).keys;
  }

  /** {@link #count} without blocking. */
  @Override
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return walkAsync(options, true).thenApply(walk -> walk.keys);
  }

  /** One page, which lies in one shard. */
  Page firstPage(ScanOptions options) {
    Walk walk = new Walk(options, false);
    Range rest = walk.rest;
    return rest == null ? NOTHING : run.call(rest.start(), walk.page(rest));
  }

  CompletableFuture<Page> firstPageAsync(ScanOptions options) {
    Walk walk = new Walk(options, false);
    Range rest = walk.rest;
    return rest == null
        ? CompletableFuture.completedFuture(NOTHING)
        : run.callAsync(rest.start(), walk.page(rest));
  }

  private Walk walk(Walk walk) {
    for (Range rest = walk.rest; rest != null; rest = walk.rest) {
      walk.pass(run.call(rest.start(), walk.page(rest)));
    }
    return walk;
  }

  private CompletableFuture<Walk> walkAsync(ScanOptions options, boolean counts) {
    CompletableFuture<Walk> done = new CompletableFuture<>();
    try {
      walkOn(new Walk(options, counts), done);
    } catch (KvException.InvalidRequest refused) {
      done.completeExceptionally(refused);
    }
    return done;
  }

  private void walkOn(Walk walk, CompletableFuture<Walk> done) {
    Range rest = walk.rest;
    if (rest == null) {
      done.complete(walk);
      return;
    }
    var _ =
        run.callAsync(rest.start(), walk.page(rest))
            .thenAccept(page -> {
              walk.pass(page);
              walkOn(walk, done);
            })
            .whenComplete((passed, failure) -> {
              if (failure != null) {
                done.completeExceptionally(ViewRun.cause(failure));
              }
            });
  }

  /** A scan or count between two pages. For one thread at a time. */
  private final class Walk {
    private final ScanOptions options;
    private final boolean counts;
    private final List<KvEntry> entries = new ArrayList<>();
    private long keys;
    private @Nullable Range rest;

    Walk(ScanOptions options, boolean counts) {
      Requests.check(options);
      this.options = options;
      this.counts = counts;
      this.rest = ScanPageOperation.nonEmpty(options.start(), options.end());
    }

    Function<PinnedView, Operation<Page>> page(Range range) {
      long left = options.limit() == 0 ? 0 : options.limit() - keys;
      return view -> {
        var page = new ScanPageOperation(options, range, left, view, run.deadline());
        return counts ? page.counting() : page;
      };
    }

    void pass(Page page) {
      entries.addAll(page.entries());
      keys += page.keys();
      rest = options.limit() != 0 && keys >= options.limit() ? null : page.next();
    }
  }
}
