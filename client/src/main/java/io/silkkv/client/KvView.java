package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One run of the function of {@code KvClient.read}, or the reads of a {@link KvSnapshot}. All its
 * reads show the whole key space at one moment, whatever is written or expires meanwhile. A read
 * that cannot show that moment throws {@link KvException.ViewExpired}, and the function runs again.
 * Thread-safe; of no use once the function has ended.
 */
public final class KvView implements Reads {
  private final ViewReads reads;

  KvView(ViewRun run) {
    this.reads = new ViewReads(run);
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

  /** See {@link #batchGet(List)}. */
  public List<Optional<KvEntry>> batchGet(Key... keys) {
    return batchGet(Requests.bytes(keys));
  }

  /** The values of several keys, one for each, in their order. */
  @Override
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    return Waiting.result(reads.batchGet(keys, Waiting.BLOCKING));
  }

  /** {@link #batchGet(List)} without blocking. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGetAsync(List<byte[]> keys) {
    return reads.batchGet(keys, Waiting.ASYNC);
  }

  /** {@link #batchGet(Key...)} without blocking. */
  public CompletableFuture<List<Optional<KvEntry>>> batchGetAsync(Key... keys) {
    return batchGetAsync(Requests.bytes(keys));
  }

  /**
   * The entries of a range, in order. They are all in memory at once: stream a large range with
   * {@link KvClient#snapshot} instead.
   */
  @Override
  public List<KvEntry> scan(ScanOptions options) {
    return Waiting.result(reads.scan(options, Waiting.BLOCKING));
  }

  /** {@link #scan} without blocking. */
  @Override
  public CompletableFuture<List<KvEntry>> scanAsync(ScanOptions options) {
    return reads.scan(options, Waiting.ASYNC);
  }

  /** How many entries a scan would return. The nodes count, and send no keys. */
  @Override
  public long count(ScanOptions options) {
    return Waiting.result(reads.count(options, Waiting.BLOCKING));
  }

  /** {@link #count} without blocking. */
  @Override
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return reads.count(options, Waiting.ASYNC);
  }
}
