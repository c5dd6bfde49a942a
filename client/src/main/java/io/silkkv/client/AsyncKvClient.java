package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The asynchronous view of a {@link KvClient}. No method blocks, unless the client was built to
 * {@link KvClientBuilder#waitForRoom}, and none throws for a bad request: each future ends, soon
 * after the deadline at the latest, with a value or a {@link KvException}. When too much is in
 * flight it is {@link KvException.Overloaded}, at once. Cancelling a future abandons the call; a
 * write may be applied all the same. Thread-safe.
 *
 * <p>Writes to one key take effect in the order of their calls. A read may overtake them.
 *
 * <p>Dependent actions run on the client's callback threads, and may block.
 */
public final class AsyncKvClient {
  private final ClientCore core;
  private final long deadlineNanos;
  private final ReadMode readMode;

  AsyncKvClient(ClientCore core, long deadlineNanos, ReadMode readMode) {
    this.core = core;
    this.deadlineNanos = deadlineNanos;
    this.readMode = readMode;
  }

  /** This view with another deadline. */
  public AsyncKvClient withDeadline(Duration deadline) {
    long nanos = KvClientBuilder.checked("deadline", deadline).toNanos();
    return new AsyncKvClient(core, nanos, readMode);
  }

  /** See {@link KvClient#reading}. */
  public AsyncKvClient reading(ReadMode mode) {
    return new AsyncKvClient(core, deadlineNanos, mode);
  }

  /** See {@link KvClient#get(byte[])}. */
  public CompletableFuture<Optional<KvEntry>> get(byte[] key) {
    return submit(() -> Requests.get(key, deadline()).reading(readMode));
  }

  /** See {@link KvClient#get(byte[])}. */
  public CompletableFuture<Optional<KvEntry>> get(String key) {
    return get(utf8(key));
  }

  /** See {@link KvClient#get(byte[])}. */
  public CompletableFuture<Optional<KvEntry>> get(Key key) {
    return get(key.bytes());
  }

  /** See {@link KvClient#batchGet(String...)}. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGet(String... keys) {
    return batchGet(Requests.utf8(keys));
  }

  /** See {@link #batchGet(List)}. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGet(Key... keys) {
    return batchGet(Requests.bytes(keys));
  }

  /** See {@link KvClient#batchGet(List)}. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGet(List<byte[]> keys) {
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(Requests.noEntries())
        : submit(() -> Requests.batchGet(keys, deadline()).reading(readMode));
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public CompletableFuture<Long> put(byte[] key, byte[] value) {
    return submit(() -> Requests.put(key, value, deadline()));
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public CompletableFuture<Long> put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public CompletableFuture<Long> put(Key key, byte[] value) {
    return put(key.bytes(), value);
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public CompletableFuture<Long> put(Key key, String value) {
    return put(key.bytes(), utf8(value));
  }

  /** See {@link KvClient#put(byte[], byte[], Duration)}. */
  public CompletableFuture<Long> put(byte[] key, byte[] value, Duration ttl) {
    return submit(() -> Requests.put(key, value, ttl, deadline()));
  }

  /** See {@link KvClient#put(byte[], byte[], Duration)}. */
  public CompletableFuture<Long> put(String key, String value, Duration ttl) {
    return put(utf8(key), utf8(value), ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. */
  public CompletableFuture<Long> put(Key key, byte[] value, Duration ttl) {
    return put(key.bytes(), value, ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. The value is UTF-8. */
  public CompletableFuture<Long> put(Key key, String value, Duration ttl) {
    return put(key.bytes(), utf8(value), ttl);
  }

  /** See {@link KvClient#touch(byte[], Duration)}. */
  public CompletableFuture<Boolean> touch(byte[] key, Duration ttl) {
    return submit(() -> Requests.touch(key, ttl, deadline()));
  }

  /** See {@link KvClient#touch(byte[], Duration)}. */
  public CompletableFuture<Boolean> touch(String key, Duration ttl) {
    return touch(utf8(key), ttl);
  }

  /** See {@link #touch(byte[], Duration)}. */
  public CompletableFuture<Boolean> touch(Key key, Duration ttl) {
    return touch(key.bytes(), ttl);
  }

  /** See {@link KvClient#increment(byte[], long)}. */
  public CompletableFuture<Long> increment(byte[] key, long delta) {
    return submit(() -> Requests.increment(key, delta, null, deadline()));
  }

  /** See {@link KvClient#increment(byte[], long)}. */
  public CompletableFuture<Long> increment(String key, long delta) {
    return increment(utf8(key), delta);
  }

  /** See {@link #increment(byte[], long)}. */
  public CompletableFuture<Long> increment(Key key, long delta) {
    return increment(key.bytes(), delta);
  }

  /** See {@link KvClient#increment(byte[], long, Duration)}. */
  public CompletableFuture<Long> increment(byte[] key, long delta, Duration ttlIfNew) {
    return submit(
        () -> Requests.increment(key, delta, Objects.requireNonNull(ttlIfNew), deadline()));
  }

  /** See {@link KvClient#increment(byte[], long, Duration)}. */
  public CompletableFuture<Long> increment(String key, long delta, Duration ttlIfNew) {
    return increment(utf8(key), delta, ttlIfNew);
  }

  /** See {@link #increment(byte[], long, Duration)}. */
  public CompletableFuture<Long> increment(Key key, long delta, Duration ttlIfNew) {
    return increment(key.bytes(), delta, ttlIfNew);
  }

  /** See {@link KvClient#delete(byte[])}. */
  public CompletableFuture<Long> delete(byte[] key) {
    return submit(() -> Requests.delete(key, deadline()));
  }

  /** See {@link KvClient#delete(byte[])}. */
  public CompletableFuture<Long> delete(String key) {
    return delete(utf8(key));
  }

  /** See {@link KvClient#delete(byte[])}. */
  public CompletableFuture<Long> delete(Key key) {
    return delete(key.bytes());
  }

  /** See {@link KvClient#deleteRange(byte[], byte[])}. */
  public CompletableFuture<Void> deleteRange(byte[] start, byte[] end) {
    return submit(() -> Requests.deleteRange(start, end, deadline(), deadlineNanos))
        .thenAccept(done -> {});
  }

  /** See {@link KvClient#deleteRange(byte[], byte[])}. */
  public CompletableFuture<Void> deleteRange(String start, String end) {
    return deleteRange(utf8(start), utf8(end));
  }

  /** See {@link #deleteRange(byte[], byte[])}. */
  public CompletableFuture<Void> deleteRange(Key start, Key end) {
    return deleteRange(start.bytes(), end.bytes());
  }

  /** See {@link KvClient#deletePrefix(byte[])}. */
  public CompletableFuture<Void> deletePrefix(byte[] prefix) {
    return submit(() -> Requests.deletePrefix(prefix, deadline(), deadlineNanos))
        .thenAccept(done -> {});
  }

  /** See {@link KvClient#deletePrefix(byte[])}. */
  public CompletableFuture<Void> deletePrefix(String prefix) {
    return deletePrefix(utf8(prefix));
  }

  /** See {@link #deletePrefix(byte[])}. */
  public CompletableFuture<Void> deletePrefix(Key prefix) {
    return deletePrefix(prefix.bytes());
  }

  /** See {@link KvClient#deleteFrom(byte[])}. */
  public CompletableFuture<Void> deleteFrom(byte[] start) {
    return submit(() -> Requests.deleteFrom(start, deadline(), deadlineNanos))
        .thenAccept(done -> {});
  }

  /** See {@link KvClient#deleteFrom(byte[])}. */
  public CompletableFuture<Void> deleteFrom(String start) {
    return deleteFrom(utf8(start));
  }

  /** See {@link #deleteFrom(byte[])}. */
  public CompletableFuture<Void> deleteFrom(Key start) {
    return deleteFrom(start.bytes());
  }

  /** See {@link KvClient#deleteBefore(byte[])}. */
  public CompletableFuture<Void> deleteBefore(byte[] end) {
    return submit(() -> Requests.deleteBefore(end, deadline(), deadlineNanos))
        .thenAccept(done -> {});
  }

  /** See {@link KvClient#deleteBefore(byte[])}. */
  public CompletableFuture<Void> deleteBefore(String end) {
    return deleteBefore(utf8(end));
  }

  /** See {@link #deleteBefore(byte[])}. */
  public CompletableFuture<Void> deleteBefore(Key end) {
    return deleteBefore(end.bytes());
  }

  /** See {@link KvClient#deleteAll}. */
  public CompletableFuture<Void> deleteAll() {
    return submit(() -> Requests.deleteAll(deadline(), deadlineNanos)).thenAccept(done -> {});
  }

  /** See {@link KvClient#write}. */
  public CompletableFuture<WriteResult> write(KvBatch batch) {
    return submit(() -> Requests.write(batch, deadline()));
  }

  /** See {@link KvClient#commit}. */
  public CompletableFuture<CommitResult> commit(KvBatch batch) {
    return submit(() -> Requests.commit(batch, deadline()));
  }

  /** See {@link KvClient#snapshotGet(String...)}. */
  public CompletableFuture<List<Optional<KvEntry>>> snapshotGet(String... keys) {
    return snapshotGet(Requests.utf8(keys));
  }

  /** See {@link #snapshotGet(List)}. */
  public CompletableFuture<List<Optional<KvEntry>>> snapshotGet(Key... keys) {
    return snapshotGet(Requests.bytes(keys));
  }

  /** See {@link KvClient#snapshotGet(List)}. */
  public CompletableFuture<List<Optional<KvEntry>>> snapshotGet(List<byte[]> keys) {
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(Requests.noEntries())
        : submit(() -> Requests.snapshotGet(keys, deadline()));
  }

  /**
   * See {@link KvClient#transact}. A run ends with the stage that the function returns. The first
   * begins on the caller's thread, so read with {@link KvTransaction#getAsync}.
   */
  public <T> CompletableFuture<T> transact(
      Function<KvTransaction, ? extends CompletionStage<T>> function) {
    return new ViewCall.Async<>(core, "transact", deadlineNanos, KvTransaction::new, function)
        .start();
  }

  /**
   * See {@link KvClient#read}. A run ends with the stage that the function returns. The first
   * begins on the caller's thread, so read with {@link KvView#getAsync} and its like.
   */
  public <T> CompletableFuture<T> read(Function<KvView, ? extends CompletionStage<T>> function) {
    return new ViewCall.Async<>(core, "read", deadlineNanos, KvView::new, function).start();
  }

  /** See {@link KvClient#snapshot(List)}. */
  public CompletableFuture<KvSnapshot> snapshot(List<ScanOptions> ranges) {
    ViewRun run = new ViewRun(core, deadlineNanos, null);
    return Waiting.attempt(() -> KvSnapshot.open(run, ranges, Waiting.ASYNC));
  }

  /** See {@link KvClient#estimate}. */
  public CompletableFuture<KvEstimate> estimate(ScanOptions range) {
    return submit(() -> Requests.estimate(range, deadline()));
  }

  /**
   * The entries of a range, in order. Each subscriber gets a scan of its own, which reads one page
   * ahead of its demand. See {@link KvScan}.
   */
  public Flow.Publisher<KvEntry> scan(ScanOptions options) {
    return subscriber -> ScanSubscription.start(core, options, readMode, deadlineNanos, subscriber);
  }

  /** See {@link KvClient#page}. */
  public CompletableFuture<KvPage> page(ScanOptions options, int size) {
    try {
      PageReader reader = new PageReader(options, size);
      return reader.read(scan(reader.scan()));
    } catch (KvException.InvalidRequest refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /** See {@link KvClient#count}. */
  public CompletableFuture<Long> count(ScanOptions options) {
    CompletableFuture<Long> total = new CompletableFuture<>();
    try {
      Requests.check(options);
      countOn(new ScanPosition(core, options, readMode, deadlineNanos), total);
    } catch (KvException.InvalidRequest refused) {
      total.completeExceptionally(refused);
    }
    return total;
  }

  private void countOn(ScanPosition position, CompletableFuture<Long> total) {
    if (position.isAtEnd() || total.isCancelled()) {
      position.abandon(null);
      total.complete(position.passed());
      return;
    }
    var _ =
        submit(() -> position.nextPage().counting())
            .whenComplete((page, failure) -> {
              if (failure == null) {
                var unusedEntries = position.pass(page);
                countOn(position, total);
              } else {
                position.abandon(null);
                total.completeExceptionally(failure);
              }
            });
  }

  /** See {@link KvClient#lock(LockOptions)}. It has no deadline: cancel the future to give up. */
  public CompletableFuture<KvLock> lock(LockOptions options) {
    return LockCall.unbounded(core, options, deadlineNanos).start();
  }

  /** See {@link KvClient#tryLock(LockOptions, Duration)}. */
  public CompletableFuture<Optional<KvLock>> tryLock(LockOptions options, Duration wait) {
    return LockCall.within(core, options, deadlineNanos, wait).start();
  }

  private <T> CompletableFuture<T> submit(Supplier<Operation<T>> request) {
    try {
      return core.callAsync(request.get(), core.options().waitForRoom());
    } catch (KvException.InvalidRequest refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private long deadline() {
    return core.deadlineAfter(deadlineNanos);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
