package io.silkkv.client;

import java.time.Duration;

/** A {@link KvTransaction} with the keys and values of a {@link TypedClient}. Thread-safe. */
public final class TypedTransaction<K, V> extends TypedReads<K, V> {
  private final KvTransaction run;

  TypedTransaction(KvTransaction run, Codecs<K, V> codecs) {
    super(run, codecs);
    this.run = run;
  }

  /**
   * The underlying transaction, for locks, counters and {@linkplain TypedClient#in(KvTransaction)
   * other types}.
   */
  public KvTransaction untyped() {
    return run;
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
    Codecs.Bounds range = codecs.bounds(start, end);
    run.deleteRange(range.start(), range.end());
  }
}
