package io.silkkv.client;

import java.util.List;
import java.util.Optional;

/** Converts the arguments and results of typed calls. */
record Codecs<K, V>(Codec<K> ofKeys, Codec<V> ofValues) {
  byte[] key(K key) {
    return ofKeys.encode(key);
  }

  List<byte[]> keys(List<K> keys) {
    return keys.stream().map(this::key).toList();
  }

  byte[] value(V value) {
    return ofValues.encode(value);
  }

  /** Refuses decimal text, whose range from 1 to 2 holds 10 and 100. */
  byte[] bound(K key) {
    if (Codec.LONG.equals(ofKeys)) {
      throw new IllegalArgumentException(
          "keys of Codec.LONG sort as text, 10 before 9, so they have no ranges of numbers: store"
              + " them with Codec.ORDERED_LONG");
    }
    return key(key);
  }

  static ScanOptions withValues(ScanOptions options) {
    if (options.isKeysOnly()) {
      throw new IllegalArgumentException("a typed scan decodes values: leave keysOnly() out");
    }
    return options;
  }

  KvBatch ifAbsent(K key, V value) {
    byte[] bytes = key(key);
    return KvBatch.create().ifAbsent(bytes).put(bytes, value(value));
  }

  KvBatch ifVersion(K key, long version, V value) {
    byte[] bytes = key(key);
    return KvBatch.create().ifVersion(bytes, version).put(bytes, value(value));
  }

  TypedEntry<K, V> entry(KvEntry entry) {
    return new TypedEntry<>(
        ofKeys.decode(entry.key()),
        ofValues.decode(entry.value()),
        entry.version(),
        entry.timeLeft());
  }

  List<TypedEntry<K, V>> entries(List<KvEntry> entries) {
    return entries.stream().map(this::entry).toList();
  }

  List<Optional<TypedEntry<K, V>>> found(List<Optional<KvEntry>> entries) {
    return entries.stream().map(found -> found.map(this::entry)).toList();
  }
}
