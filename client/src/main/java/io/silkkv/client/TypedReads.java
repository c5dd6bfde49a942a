package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The reads of a {@link TypedView} or a {@link TypedTransaction}, for code that serves both.
 * Thread-safe.
 */
public abstract sealed class TypedReads<K, V> permits TypedTransaction, TypedView {
  final Codecs<K, V> codecs;
  private final Reads reads;

  TypedReads(Reads reads, Codecs<K, V> codecs) {
    this.reads = reads;
    this.codecs = codecs;
  }

  /** The value of a key; empty when it is absent. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return reads.get(codecs.key(key)).map(codecs::entry);
  }

  /** {@link #get} without blocking. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> getAsync(K key) {
    return reads.getAsync(codecs.key(key)).thenApply(found -> found.map(codecs::entry));
  }

  /** The values of several keys, one for each, in their order. */
  public List<Optional<TypedEntry<K, V>>> batchGet(List<K> keys) {
    return codecs.found(reads.batchGet(codecs.keys(keys)));
  }

  /** See {@link KvView#scan} and {@link KvTransaction#scan}. The scan must read values. */
  public List<TypedEntry<K, V>> scan(ScanOptions options) {
    return codecs.entries(reads.scan(Codecs.withValues(options)));
  }

  /** {@link #scan} without blocking. */
  public CompletableFuture<List<TypedEntry<K, V>>> scanAsync(ScanOptions options) {
    return reads.scanAsync(Codecs.withValues(options)).thenApply(codecs::entries);
  }

  /** See {@link KvView#count} and {@link KvTransaction#count}. */
  public long count(ScanOptions options) {
    return reads.count(options);
  }

  /** {@link #count} without blocking. */
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return reads.countAsync(options);
  }
}
