package io.silkkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The asynchronous view of a {@link TypedClient}. It encodes on the caller's thread, and decodes in
 * a dependent action. Thread-safe.
 */
public final class AsyncTypedClient<K, V> {
  private final AsyncKvClient client;
  private final TypedClient<K, V> typed;
  private final Codec<K> keys;
  private final Codec<V> values;

  AsyncTypedClient(AsyncKvClient client, TypedClient<K, V> typed, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.typed = typed;
    this.keys = keys;
    this.values = values;
  }

  /** See {@link TypedClient#get}. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> get(K key) {
    return client.get(keys.encode(key)).thenApply(found -> found.map(typed::decode));
  }

  /** See {@link TypedClient#batchGet}. */
  public CompletableFuture<List<Optional<TypedEntry<K, V>>>> batchGet(List<K> wanted) {
    return client.batchGet(wanted.stream().map(keys::encode).toList()).thenApply(typed::decodeAll);
  }

  /** See {@link TypedClient#put(Object, Object)}. */
  public CompletableFuture<Long> put(K key, V value) {
    return client.put(keys.encode(key), values.encode(value));
  }

  /** See {@link TypedClient#put(Object, Object, Duration)}. */
  public CompletableFuture<Long> put(K key, V value, Duration ttl) {
    return client.put(keys.encode(key), values.encode(value), ttl);
  }

  /** See {@link TypedClient#putIfAbsent}. */
  public CompletableFuture<WriteResult> putIfAbsent(K key, V value) {
    return client.write(typed.ifAbsent(key, value));
  }

  /** See {@link TypedClient#putIfVersion}. */
  public CompletableFuture<WriteResult> putIfVersion(K key, long version, V value) {
    return client.write(typed.ifVersion(key, version, value));
  }

  /** See {@link TypedClient#touch}. */
  public CompletableFuture<Boolean> touch(K key, Duration ttl) {
    return client.touch(keys.encode(key), ttl);
  }

  /** See {@link TypedClient#delete}. */
  public CompletableFuture<Long> delete(K key) {
    return client.delete(keys.encode(key));
  }
}
