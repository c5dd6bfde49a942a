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

  /** The stored bounds of a range. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Bounds(byte[] start, byte[] end) {
    ScanOptions scan() {
      return ScanOptions.range(start, end);
    }
  }

  /** Refuses a range that may hold other keys once it is encoded, as 1 to 2 holds 10 in text. */
  Bounds bounds(K start, K end) {
    return switch (FunctionCodec.orderOf(ofKeys)) {
      case DECLARED -> new Bounds(key(start), key(end));
      case OF_PARTS -> {
        if (!PartsOrder.isKept(ofKeys, start, end)) {
          throw unordered(
              "the keys' codec does not store these bounds as unchanged parts of a Key",
              "give Key.of a name, and then the key or its record's components as they are");
        }
        yield new Bounds(key(start), key(end));
      }
      case UNKNOWN ->
          throw unordered(
              "the keys' codec is not known to keep their order",
              "store them with Codec.ORDERED_LONG or Codec.KEY.map");
    };
  }

  private static IllegalArgumentException unordered(String cause, String remedy) {
    return new IllegalArgumentException(
        cause
            + ", so the range might hold other keys, as text has 10 between 1 and 2: "
            + remedy
            + "; if the stored keys do sort as yours, declare that with the codec's ordered()");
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
