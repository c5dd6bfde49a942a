package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvEntry;
import io.silkkv.router.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reads the stored keys of a round. Each result has an entry for every key that was asked for. Of a
 * value in the {@link ValueCache}, it reads only the version. Confined to the event loop.
 */
final class RoundReader {
  /** Of the values that one round holds. */
  private static final long MAX_BYTES = Reply.MAX_BYTES;

  /** So many of the largest values fit into a round. */
  private static final int BATCH_KEYS = 16;

  /** What a round should have on its way at a time: other connections' replies queue behind it. */
  private static final long WAVE_BYTES = 4 << 20;

  /** For so long after a large value, a round expects more of them. */
  private static final long EXPECT_LARGE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final AsyncKvClient client;
  private final ValueCache cache;

  /** Stands for this object in the cache, which must not keep a closed client alive. */
  private final Object reader = new Object();

  private final LongSupplier nanos;

  /** Reads in pieces run one after another, which bounds their memory. */
  private CompletableFuture<?> lastInPieces = CompletableFuture.completedFuture(null);

  private long expectLargeUntilNanos;

  RoundReader(AsyncKvClient client, ValueCache cache, LongSupplier nanos) {
    this.client = client;
    this.cache = cache;
    this.nanos = nanos;
    this.expectLargeUntilNanos = nanos.getAsLong();
  }

  /** Notes a write of this gateway, and the size of its values. */
  void written(List<String> keys, long bytes) {
    keys.forEach(key -> cache.forget(reader, key));
    if (bytes >= (long) ValueCache.LARGE_BYTES * keys.size()) {
      expectLargeUntilNanos = nanos.getAsLong() + EXPECT_LARGE_NANOS;
    }
  }

  /** Reads each key at a moment of its own. */
  CompletableFuture<Map<String, Optional<FoundKey>>> each(List<String> keys) {
    return withCache(keys, this::fetchEach);
  }

  /** Reads all keys as of one moment. */
  CompletableFuture<Map<String, Optional<FoundKey>>> snapshot(List<String> keys, long deadline) {
    return withCache(keys, wanted -> fetchSnapshot(wanted, deadline));
  }

  /**
   * Fetches the keys that are not cached, and then asks for the versions of the others. A key that
   * still has its cached version has had it all the time, so also at the moment of the fetch.
   */
  private CompletableFuture<Map<String, Optional<FoundKey>>> withCache(
      List<String> keys,
      Function<List<String>, CompletableFuture<Map<String, Optional<FoundKey>>>> fetch) {
    Map<String, FoundKey> cached = new HashMap<>();
    for (int i = 0; i < keys.size() && cached.size() < JobBatch.MAX_KEYS; i++) {
      FoundKey found = cache.get(reader, keys.get(i));
      if (found != null) {
        cached.put(keys.get(i), found);
      }
    }
    if (cached.isEmpty()) {
      return fetch.apply(keys);
    }
    List<String> rest = keys.stream().filter(key -> !cached.containsKey(key)).toList();
    var values = new Values();
    return (rest.isEmpty()
            ? CompletableFuture.<Void>completedFuture(null)
            : fetch.apply(rest).thenAccept(fetched -> fetched.forEach(values::put)))
        .thenCompose(fetched ->
            CompletableFuture.allOf(
                cached.entrySet().stream()
                    .map(copy -> confirm(copy.getKey(), copy.getValue(), values))
                    .toArray(CompletableFuture<?>[]::new)))
        .thenCompose(asked ->
            values.byKey.size() == keys.size()
                ? CompletableFuture.completedFuture(values.byKey)
                : fetch.apply(keys));
  }

  /**
   * Adds a cached value if the key still has it. A scan checks permissions and TTLs as a get does.
   */
  private CompletableFuture<Void> confirm(String key, FoundKey copy, Values values) {
    return client
        .page(new StoredRange(key, key + '\0').scan().keysOnly(), 1)
        .handle((page, failure) -> {
          if (failure != null && Refusal.has(failure, ErrorReason.DEADLINE_EXCEEDED)) {
            throw new CompletionException(Refusal.cause(failure));
          }
          // After any other failure, the fetch works or gives the error that a get has.
          List<KvEntry> entries = failure == null ? page.entries() : List.of();
          if (!entries.isEmpty() && entries.get(0).version() == copy.version()) {
            values.put(key, Optional.of(FoundKey.of(entries.get(0), copy.value(), true)));
          } else {
            cache.forget(reader, key);
          }
          return null;
        });
  }

  private Optional<FoundKey> fetched(String key, Optional<KvEntry> entry) {
    Optional<FoundKey> found = entry.map(FoundKey::of);
    if (Values.size(found) >= ValueCache.LARGE_BYTES) {
      cache.offer(reader, key, found.orElseThrow());
      expectLargeUntilNanos = nanos.getAsLong() + EXPECT_LARGE_NANOS;
    }
    return found;
  }

  private void fetched(List<String> keys, List<Optional<KvEntry>> entries, Values values) {
    for (int i = 0; i < keys.size(); i++) {
      values.put(keys.get(i), fetched(keys.get(i), entries.get(i)));
    }
  }

  private CompletableFuture<Map<String, Optional<FoundKey>>> fetchEach(List<String> keys) {
    if (keys.size() == 1) {
      String key = keys.get(0);
      return client.get(Bytes.of(key)).thenApply(entry -> Map.of(key, fetched(key, entry)));
    }
    // A batch get would hold all values before their size is known.
    return inWaves(keys, firstWave(keys), new Values()).thenApply(values -> values.byKey);
  }

  /** Where all values are small, a further wave would only add a round trip. */
  private int firstWave(List<String> keys) {
    return nanos.getAsLong() - expectLargeUntilNanos < 0 ? BATCH_KEYS : keys.size();
  }

  /** Reads {@code count} keys at once, and then as many as the values so far suggest. */
  private CompletableFuture<Values> inWaves(List<String> keys, int count, Values values) {
    if (count >= keys.size()) {
      return oneByOne(keys, values).thenApply(all -> values);
    }
    return oneByOne(keys.subList(0, count), values)
        .thenCompose(some -> inWaves(keys.subList(count, keys.size()), values.nextWave(), values));
  }

  private CompletableFuture<Void> oneByOne(List<String> keys, Values values) {
    return CompletableFuture.allOf(
        keys.stream()
            .map(key ->
                client.get(Bytes.of(key)).thenAccept(entry -> values.put(key, fetched(key, entry))))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Map<String, Optional<FoundKey>>> fetchSnapshot(
      List<String> keys, long deadline) {
    if (keys.size() == 1) {
      return fetchEach(keys);
    }
    return inOneCall(keys)
        .thenApply(values -> values.byKey)
        .exceptionallyCompose(failure -> {
          if (!Refusal.has(failure, ErrorReason.BATCH_TOO_LARGE)) {
            return CompletableFuture.failedFuture(failure);
          }
          var result = lastInPieces.thenCompose(free -> new InPieces(keys, deadline).read());
          lastInPieces = result.handle((values, failed) -> true);
          return result;
        });
  }

  private CompletableFuture<Values> inOneCall(List<String> keys) {
    return client
        .snapshotGet(keys.stream().map(Bytes::of).toList())
        .thenApply(entries -> {
          var values = new Values();
          fetched(keys, entries, values);
          return values;
        });
  }

  private static final class Values {
    final Map<String, Optional<FoundKey>> byKey = new HashMap<>();
    long bytes;

    void put(String key, Optional<FoundKey> entry) {
      bytes += size(entry) - size(get(key));
      if (bytes > MAX_BYTES) {
        throw Refusal.tooMuchToRead(MAX_BYTES);
      }
      byKey.put(key, entry);
    }

    /** How many keys like these fill a wave. */
    int nextWave() {
      return (int) Math.max(1, WAVE_BYTES / Math.max(1, bytes / byKey.size()));
    }

    Optional<FoundKey> get(String key) {
      return byKey.getOrDefault(key, Optional.empty());
    }

    static long size(Optional<FoundKey> entry) {
      return entry.map(found -> found.value().length()).orElse(0);
    }

    static long version(Optional<FoundKey> entry) {
      return entry.map(FoundKey::version).orElse(Draft.ABSENT);
    }
  }

  /**
   * A snapshot that is too large for one call. A key that has the same version in two passes had
   * that value all the time between them. The other keys are read between the passes, in one call:
   * the absent ones, which have no version, and as many as fit of those that are likely to change.
   */
  private final class InPieces {
    private final List<String> keys;
    private final long deadline;
    private final Values values = new Values();
    private final Set<String> changing = new HashSet<>();
    private boolean changed;
    private int pieceKeys;

    InPieces(List<String> keys, long deadline) {
      // Sorted, a piece spans few shards.
      this.keys = keys.stream().sorted().toList();
      this.deadline = deadline;
      this.pieceKeys = Math.max(1, keys.size() / 2);
    }

    CompletableFuture<Map<String, Optional<FoundKey>>> read() {
      return pass(keys).thenCompose(done -> confirm());
    }

    private CompletableFuture<Map<String, Optional<FoundKey>>> confirm() {
      Set<String> between = new HashSet<>();
      long freeBytes = Limits.REPLY_BYTES * 3L / 4;
      for (String key : keys) {
        Optional<FoundKey> entry = values.get(key);
        if (entry.isEmpty() || (changing.contains(key) && Values.size(entry) <= freeBytes)) {
          between.add(key);
          freeBytes -= Values.size(entry);
        }
      }
      changed = false;
      return inOneCall(List.copyOf(between))
          .thenCompose(moment -> {
            moment.byKey.forEach(values::put);
            return pass(keys.stream().filter(key -> !between.contains(key)).toList());
          })
          .thenCompose(
              done -> changed ? confirm() : CompletableFuture.completedFuture(values.byKey));
    }

    private CompletableFuture<Void> pass(List<String> rest) {
      if (rest.isEmpty()) {
        return CompletableFuture.completedFuture(null);
      } else if (nanos.getAsLong() - deadline > 0) {
        throw new Refusal(
            "TRYAGAIN the command's keys could not be read as of one moment in time, and it was not run");
      }
      int count = Math.min(pieceKeys, rest.size());
      return inOneCall(rest.subList(0, count))
          .thenApply(piece -> {
            piece.byKey.forEach(this::compare);
            if (piece.bytes < Limits.REPLY_BYTES / 4) {
              pieceKeys = Math.max(pieceKeys, 2 * count);
            }
            return rest.subList(count, rest.size());
          })
          .exceptionallyCompose(failure -> {
            pieceKeys = count / 2;
            return count > 1 && Refusal.has(failure, ErrorReason.BATCH_TOO_LARGE)
                ? CompletableFuture.completedFuture(rest)
                : CompletableFuture.failedFuture(failure);
          })
          .thenCompose(this::pass);
    }

    private void compare(String key, Optional<FoundKey> entry) {
      if (Values.version(entry) == Draft.UNVERSIONED) {
        throw Refusal.tooMuchToRead(Limits.REPLY_BYTES);
      } else if (values.byKey.containsKey(key)
          && Values.version(values.get(key)) != Values.version(entry)) {
        changing.add(key);
        changed = true;
      }
      values.put(key, entry);
    }
  }
}
