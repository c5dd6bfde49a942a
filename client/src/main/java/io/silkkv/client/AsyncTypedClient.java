package io.silkkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * The asynchronous view of a {@link TypedClient}. It encodes on the caller's thread, and decodes in
 * a dependent action. Thread-safe.
 */
public final class AsyncTypedClient<K, V> {
  private final AsyncKvClient client;
  private final Codecs<K, V> codecs;

  AsyncTypedClient(AsyncKvClient client, Codecs<K, V> codecs) {
    this.client = client;
    this.codecs = codecs;
  }

  /** See {@link TypedClient#get}. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> get(K key) {
    return client.get(codecs.key(key)).thenApply(found -> found.map(codecs::entry));
  }

  /** See {@link TypedClient#batchGet}. */
  public CompletableFuture<List<Optional<TypedEntry<K, V>>>> batchGet(List<K> wanted) {
    return client.batchGet(codecs.keys(wanted)).thenApply(codecs::found);
  }

  /** See {@link TypedClient#put(Object, Object)}. */
  public CompletableFuture<Long> put(K key, V value) {
    return client.put(codecs.key(key), codecs.value(value));
  }

  /** See {@link TypedClient#put(Object, Object, Duration)}. */
  public CompletableFuture<Long> put(K key, V value, Duration ttl) {
    return client.put(codecs.key(key), codecs.value(value), ttl);
  }

  /** See {@link TypedClient#putIfAbsent}. */
  public CompletableFuture<WriteResult> putIfAbsent(K key, V value) {
    return client.write(codecs.ifAbsent(key, value));
  }

  /** See {@link TypedClient#putIfVersion}. */
  public CompletableFuture<WriteResult> putIfVersion(K key, long version, V value) {
    return client.write(codecs.ifVersion(key, version, value));
  }

  /** See {@link TypedClient#touch}. */
  public CompletableFuture<Boolean> touch(K key, Duration ttl) {
    return client.touch(codecs.key(key), ttl);
  }

  /** See {@link TypedClient#delete}. */
  public CompletableFuture<Long> delete(K key) {
    return client.delete(codecs.key(key));
  }

  /** See {@link TypedClient#range}. */
  public ScanOptions range(K start, K end) {
    return codecs.bounds(start, end).scan();
  }

  /** See {@link TypedClient#deleteRange}. */
  public CompletableFuture<Void> deleteRange(K start, K end) {
    Codecs.Bounds range = codecs.bounds(start, end);
    return client.deleteRange(range.start(), range.end());
  }

  /** See {@link AsyncKvClient#scan}. The scan must read values, and fails at an undecodable one. */
  public Flow.Publisher<TypedEntry<K, V>> scan(ScanOptions options) {
    Flow.Publisher<KvEntry> entries = client.scan(Codecs.withValues(options));
    return subscriber ->
        entries.subscribe(new DecodingSubscriber<TypedEntry<K, V>>(subscriber, codecs::entry));
  }

  /** See {@link TypedClient#page}. */
  public CompletableFuture<TypedPage<TypedEntry<K, V>>> page(ScanOptions options, int size) {
    return client.page(Codecs.withValues(options), size).thenApply(page -> page.map(codecs::entry));
  }

  /** See {@link TypedClient#count}. */
  public CompletableFuture<Long> count(ScanOptions options) {
    return client.count(options);
  }

  /** See {@link AsyncKvClient#transact}. */
  public <T> CompletableFuture<T> transact(
      Function<TypedTransaction<K, V>, ? extends CompletionStage<T>> function) {
    return client.transact(run -> function.apply(new TypedTransaction<>(run, codecs)));
  }

  /** See {@link AsyncKvClient#read}. */
  public <T> CompletableFuture<T> read(
      Function<TypedView<K, V>, ? extends CompletionStage<T>> function) {
    return client.read(view -> function.apply(new TypedView<>(view, codecs)));
  }
}
