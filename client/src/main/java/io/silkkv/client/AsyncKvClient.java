package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

/**
 * The asynchronous view of a {@link KvClient}. No method blocks and none throws for a bad request:
 * each future ends, soon after the deadline at the latest, with a value or a {@link KvException}.
 * When too much is in flight it is {@link KvException.Overloaded}, at once. Cancelling a future
 * gives the call up; a write may be applied all the same. Thread-safe.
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

  /** See {@link KvClient#batchGet}. */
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

  /** See {@link KvClient#delete(byte[])}. */
  public CompletableFuture<Long> delete(byte[] key) {
    return submit(() -> Requests.delete(key, deadline()));
  }

  /** See {@link KvClient#delete(byte[])}. */
  public CompletableFuture<Long> delete(String key) {
    return delete(utf8(key));
  }

  /** See {@link KvClient#deleteRange}. */
  public CompletableFuture<Void> deleteRange(byte[] start, byte[] end) {
    return submit(() -> Requests.deleteRange(start, end, deadline(), deadlineNanos))
        .thenAccept(done -> {});
  }

  /** See {@link KvClient#write}. */
  public CompletableFuture<WriteResult> write(KvBatch batch) {
    return submit(() -> Requests.write(batch, deadline()));
  }

  /**
   * The entries of a range, in order. Each subscriber gets a scan of its own, which reads one page
   * ahead of its demand. See {@link KvScan}.
   */
  public Flow.Publisher<KvEntry> scan(ScanOptions options) {
    return subscriber -> ScanSubscription.start(core, options, readMode, deadlineNanos, subscriber);
  }

  private <T> CompletableFuture<T> submit(Supplier<Operation<T>> request) {
    try {
      return core.callAsync(request.get());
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
