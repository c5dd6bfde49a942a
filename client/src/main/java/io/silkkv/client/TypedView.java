package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link KvView} with the keys and values of a {@link TypedClient}. Thread-safe. */
public final class TypedView<K, V> extends TypedReads<K, V> {
  private final KvView view;

  TypedView(KvView view, Codecs<K, V> codecs) {
    super(view, codecs);
    this.view = view;
  }

  /** The underlying view, for {@linkplain TypedClient#in(KvView) other types}. */
  public KvView untyped() {
    return view;
  }

  /** {@link #batchGet} without blocking. */
  public CompletableFuture<List<Optional<TypedEntry<K, V>>>> batchGetAsync(List<K> keys) {
    return view.batchGetAsync(codecs.keys(keys)).thenApply(codecs::found);
  }
}
