package io.silkkv.ops.bench.features;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import io.silkkv.ops.bench.frame.Bench;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The features as a user of one {@link Api} would call them. Keys and values are ASCII, and an
 * absent key reads as "". Only the methods of the API's {@link Feature}s are called. For one
 * thread.
 */
interface Store {
  /** How long a call may take. */
  Duration TIMEOUT = Duration.ofMinutes(2);

  /** Of keys and locks; none expires during a run. */
  Duration TTL = Duration.ofHours(1);

  /** So many values of a load fit into a request of etcd. */
  int BATCH_KEYS = 1_000;

  String get(String key) throws IOException, InterruptedException;

  void put(String key, String value) throws IOException, InterruptedException;

  /** Puts all or none. */
  void batch(Map<String, String> entries) throws IOException, InterruptedException;

  Map<String, String> scan(String prefix) throws IOException, InterruptedException;

  /** Reads the keys, and {@linkplain #changed changes} their values unless another has. */
  void transact(List<String> keys) throws IOException, InterruptedException;

  /** Their values at one moment. */
  List<String> view(List<String> keys) throws IOException, InterruptedException;

  /** Puts all with the {@link #TTL}. */
  void putExpiring(Map<String, String> entries) throws IOException, InterruptedException;

  /** Takes a lock that is free, and returns its release. */
  Closeable lock(String key) throws IOException, InterruptedException;

  /** Adds to all counters together, and returns their sums. */
  default List<Long> increment(List<String> keys, long delta)
      throws IOException, InterruptedException {
    throw new UnsupportedOperationException("counters");
  }

  /** Opens a watch, has the keys written, and returns the first so many puts that it delivers. */
  default Map<String, String> watch(String prefix, int puts, Bench.Action write)
      throws IOException, InterruptedException {
    throw new UnsupportedOperationException("watches");
  }

  /** Puts many keys, not atomically. */
  default void load(Map<String, String> entries) throws IOException, InterruptedException {
    for (var part : Iterables.partition(entries.entrySet(), BATCH_KEYS)) {
      batch(ImmutableMap.copyOf(part));
    }
  }

  /** Stores all data, in the new directory if it can choose, and returns the bytes of that. */
  default long backUp(Path directory) throws IOException, InterruptedException {
    throw new UnsupportedOperationException("backups");
  }

  /** What a transaction or a script makes of a value. */
  static String changed(String value) {
    return value.substring(1) + value.charAt(0);
  }

  /** A store that can also check and remove what an exercise has left. */
  interface Reference extends Store {
    /** Zero or less without a TTL. */
    long secondsLeft(String key) throws IOException;

    void deletePrefix(String prefix) throws IOException;
  }
}
