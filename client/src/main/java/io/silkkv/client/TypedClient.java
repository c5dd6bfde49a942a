package io.silkkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A view of a {@link KvClient} with keys and values of the application's types. It has that
 * client's deadline and read mode, and ends with it. Thread-safe.
 */
public final class TypedClient<K, V> {
  private final KvClient client;
  private final Codecs<K, V> codecs;

  TypedClient(KvClient client, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.codecs = new Codecs<>(keys, values);
  }

  /** The asynchronous form of this client. */
  public AsyncTypedClient<K, V> async() {
    return new AsyncTypedClient<>(client.async(), codecs);
  }

  /** See {@link KvClient#get(byte[])}. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return client.get(codecs.key(key)).map(this::decode);
  }

  /** See {@link KvClient#batchGet}. */
  public List<Optional<TypedEntry<K, V>>> batchGet(List<K> wanted) {
    return codecs.found(client.batchGet(codecs.keys(wanted)));
  }

  /** See {@link KvClient#put(byte[], byte[])}. */
  public long put(K key, V value) {
    return client.put(codecs.key(key), codecs.value(value));
  }

  /** See {@link KvClient#put(byte[], byte[], Duration)}. */
  public long put(K key, V value, Duration ttl) {
    return client.put(codecs.key(key), codecs.value(value), ttl);
  }

  /** Sets the value of a key only if it is absent. */
  public WriteResult putIfAbsent(K key, V value) {
    return client.write(codecs.ifAbsent(key, value));
  }

  /** Sets the value of a key only if it has this version. */
  public WriteResult putIfVersion(K key, long version, V value) {
    return client.write(codecs.ifVersion(key, version, value));
  }

  /** See {@link KvClient#touch(byte[], Duration)}. */
  public boolean touch(K key, Duration ttl) {
    return client.touch(codecs.key(key), ttl);
  }

  /** See {@link KvClient#delete(byte[])}. */
  public long delete(K key) {
    return client.delete(codecs.key(key));
  }

  /**
   * The keys from {@code start} (inclusive) to {@code end} (exclusive). Their codec must keep their
   * order. {@link Codec#BYTES}, {@link Codec#UTF8} and those that are {@link Codec#ordered} do. One
   * that is built on {@link Codec#KEY} does if the stored bounds differ only in parts that are the
   * key itself or components of its record, as with {@code Key.of("invoice", number)}.
   *
   * @throws IllegalArgumentException for any other codec, such as {@link Codec#LONG}
   */
  public ScanOptions range(K start, K end) {
    return codecs.bounds(start, end).scan();
  }

  /** Removes the keys of a {@link #range}. See {@link KvClient#deleteRange(byte[], byte[])}. */
  public void deleteRange(K start, K end) {
    Codecs.Bounds range = codecs.bounds(start, end);
    client.deleteRange(range.start(), range.end());
  }

  /** See {@link KvClient#stream}. The scan must read values. */
  public Stream<TypedEntry<K, V>> stream(ScanOptions options) {
    return client.stream(Codecs.withValues(options)).map(this::decode);
  }

  /** See {@link KvClient#page}. The scan must read values. */
  public TypedPage<TypedEntry<K, V>> page(ScanOptions options, int size) {
    return client.page(Codecs.withValues(options), size).map(this::decode);
  }

  /** See {@link KvClient#count}. */
  public long count(ScanOptions options) {
    return client.count(options);
  }

  /** See {@link KvClient#transact}. */
  public <T> T transact(Function<TypedTransaction<K, V>, T> function) {
    return client.transact(run -> function.apply(in(run)));
  }

  /** See {@link KvClient#read}. */
  public <T> T read(Function<TypedView<K, V>, T> function) {
    return client.read(view -> function.apply(in(view)));
  }

  /** A run with this client's types, so that one transaction can have keys of several kinds. */
  public TypedTransaction<K, V> in(KvTransaction run) {
    return new TypedTransaction<>(run, codecs);
  }

  /** A view with this client's types. */
  public TypedView<K, V> in(KvView view) {
    return new TypedView<>(view, codecs);
  }

  /** Decodes an entry from elsewhere, such as a watch. */
  public TypedEntry<K, V> decode(KvEntry entry) {
    return codecs.entry(entry);
  }
}
