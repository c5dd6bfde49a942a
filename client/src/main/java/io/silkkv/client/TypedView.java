package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link KvView} with the keys and values of a {@link TypedClient}. Thread-safe. */
public final class TypedView<K, V> {
  private final KvView view;
  private final Codecs<K, V> codecs;

  TypedView(KvView view, Codecs<K, V> codecs) {
    this.view = view;
    this.codecs = codecs;
  }

  /** The same view, for {@linkplain TypedClient#in(KvView) other types}. */
  public KvView untyped() {
    return view;
  }

  /** See {@link KvView#get(byte[])}. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return view.get(codecs.key(key)).map(codecs::entry);
  }

  /** {@link #get} without blocking. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> getAsync(K key) {
    return view.getAsync(codecs.key(key)).thenApply(found -> found.map(codecs::entry));
  }

  /** See {@link KvView#batchGet(List)}. */
  public List<Optional<TypedEntry<K, V>>> batchGet(List<K> keys) {
    return codecs.found(view.batchGet(codecs.keys(keys)));
  }

  /** {@link #batchGet} without blocking. */
  public CompletableFuture<List<Optional<TypedEntry<K, V>>>> batchGetAsync(List<K> keys) {
    return view.batchGetAsync(codecs.keys(keys)).thenApply(codecs::found);
  }

  /** See {@link KvView#scan}. The scan must read values. */
  public List<TypedEntry<K, V>> scan(ScanOptions options) {
    return codecs.entries(view.scan(Codecs.withValues(options)));
  }

  /** {@link #scan} without blocking. */
  public CompletableFuture<List<TypedEntry<K, V>>> scanAsync(ScanOptions options) {
    return view.scanAsync(Codecs.withValues(options)).thenApply(codecs::entries);
  }

  /** See {@link KvView#count}. */
  public long count(ScanOptions options) {
    return view.count(options);
  }

  /** {@link #count} without blocking. */
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return view.countAsync(options);
  }
}
