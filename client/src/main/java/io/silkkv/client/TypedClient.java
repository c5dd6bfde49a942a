package io.silkkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A view of a {@link KvClient} with keys and values of the application's types. It has that
 * client's deadline and read mode, and ends with it. Thread-safe.
 */
public final class TypedClient<K, V> {
  private final KvClient client;
  private final Codec<K> keys;
  private final Codec<V> values;

  TypedClient(KvClient client, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.keys = keys;
    this.values = values;
  }

  /** The same view without blocking. */
  public AsyncTypedClient<K, V> async() {
    return new AsyncTypedClient<>(client.async(), this, keys, values);
  }

  /** See {@link KvClient#get(byte[])}. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return client.get(keys.encode(key)).map(this::decode);
  }

  /** See {@link KvClient#batchGet}. */
  public List<Optional<TypedEntry<K, V>>> batchGet(List<K> wanted) {
    return decodeAll(client.batchGet(wanted.stream().map(keys::encode).toList()));
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public long put(K key, V value) {
    return client.put(keys.encode(key), values.encode(value));
  }

  /** See {@link KvClient#put(byte[], byte[], Duration)}. */
  public long put(K key, V value, Duration ttl) {
    return client.put(keys.encode(key), values.encode(value), ttl);
  }

  /** Sets the value of a key only if it is absent. */
  public WriteResult putIfAbsent(K key, V value) {
    return client.write(ifAbsent(key, value));
  }

  /** Sets the value of a key only if it has this version. */
  public WriteResult putIfVersion(K key, long version, V value) {
    return client.write(ifVersion(key, version, value));
  }

  /** See {@link KvClient#touch(byte[], Duration)}. */
  public boolean touch(K key, Duration ttl) {
    return client.touch(keys.encode(key), ttl);
  }

  /** See {@link KvClient#delete(byte[])}. */
  public long delete(K key) {
    return client.delete(keys.encode(key));
  }

  /** See {@link KvClient#stream}. The scan must read values. */
  public Stream<TypedEntry<K, V>> stream(ScanOptions options) {
    if (options.isKeysOnly()) {
      throw new IllegalArgumentException("a typed scan decodes values: leave keysOnly() out");
    }
    return client.stream(options).map(this::decode);
  }

  /** Decodes an entry from elsewhere, such as a watch or a publisher. */
  public TypedEntry<K, V> decode(KvEntry entry) {
    return new TypedEntry<>(
        keys.decode(entry.key()), values.decode(entry.value()), entry.version(), entry.timeLeft());
  }

  List<Optional<TypedEntry<K, V>>> decodeAll(List<Optional<KvEntry>> entries) {
    return entries.stream().map(found -> found.map(this::decode)).toList();
  }

  KvBatch ifAbsent(K key, V value) {
    byte[] bytes = keys.encode(key);
    return KvBatch.create().ifAbsent(bytes).put(bytes, values.encode(value));
  }

  KvBatch ifVersion(K key, long version, V value) {
    byte[] bytes = keys.encode(key);
    return KvBatch.create().ifVersion(bytes, version).put(bytes, values.encode(value));
  }
}
