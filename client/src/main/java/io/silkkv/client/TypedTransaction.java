package io.silkkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link KvTransaction} with the keys and values of a {@link TypedClient}. Thread-safe. */
public final class TypedTransaction<K, V> {
  private final KvTransaction run;
  private final Codecs<K, V> codecs;

  TypedTransaction(KvTransaction run, Codecs<K, V> codecs) {
    this.run = run;
    this.codecs = codecs;
  }

  /**
   * The same run, for locks, counters and {@linkplain TypedClient#in(KvTransaction) other types}.
   */
  public KvTransaction untyped() {
    return run;
  }

  /** See {@link KvTransaction#get(byte[])}. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return run.get(codecs.key(key)).map(codecs::entry);
  }

  /** {@link #get} without blocking. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> getAsync(K key) {
    return run.getAsync(codecs.key(key)).thenApply(found -> found.map(codecs::entry));
  }

  /** See {@link KvTransaction#batchGet}. */
  public List<Optional<TypedEntry<K, V>>> batchGet(List<K> keys) {
    return codecs.found(run.batchGet(codecs.keys(keys)));
  }

  /** See {@link KvTransaction#scan}. The scan must read values. */
  public List<TypedEntry<K, V>> scan(ScanOptions options) {
    return codecs.entries(run.scan(Codecs.withValues(options)));
  }

  /** {@link #scan} without blocking. */
  public CompletableFuture<List<TypedEntry<K, V>>> scanAsync(ScanOptions options) {
    return run.scanAsync(Codecs.withValues(options)).thenApply(codecs::entries);
  }

  /** See {@link KvTransaction#count}. */
  public long count(ScanOptions options) {
    return run.count(options);
  }

  /** {@link #count} without blocking. */
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return run.countAsync(options);
  }

  /** Sets the value of a key. */
  public void put(K key, V value) {
    run.put(codecs.key(key), codecs.value(value));
  }

  /** Sets the value of a key for a time, which counts from the commit. */
  public void put(K key, V value, Duration ttl) {
    run.put(codecs.key(key), codecs.value(value), ttl);
  }

  /** See {@link KvTransaction#touch(byte[], Duration)}. */
  public void touch(K key, Duration ttl) {
    run.touch(codecs.key(key), ttl);
  }

  /** Removes a key; fine when it is absent. */
  public void delete(K key) {
    run.delete(codecs.key(key));
  }

  /** Removes the keys of {@link TypedClient#range}. */
  public void deleteRange(K start, K end) {
    run.deleteRange(codecs.bound(start), codecs.bound(end));
  }
}
