package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvEntry;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Reads the stored keys of a round. Each result has an entry for every key that was asked for.
 * Confined to the event loop.
 */
final class Reads {
  /** Of the values that one round holds. */
  private static final long MAX_BYTES = Reply.MAX_BYTES;

  /** So many of the largest values fit into a round. */
  private static final int BATCH_KEYS = 16;

  private final AsyncKvClient client;
  private final LongSupplier nanos;

  /** Reads in pieces run one after another, which bounds their memory. */
  private CompletableFuture<?> lastInPieces = CompletableFuture.completedFuture(null);

  Reads(AsyncKvClient client, LongSupplier nanos) {
    this.client = client;
    this.nanos = nanos;
  }

  /** Reads each key at a moment of its own. */
  CompletableFuture<Map<String, Optional<KvEntry>>> each(List<String> keys) {
    if (keys.size() == 1) {
      return client.get(Bytes.of(keys.get(0))).thenApply(entry -> Map.of(keys.get(0), entry));
    }
    // A batch get would hold all values before their size is known.
    var values = new Values();
    return CompletableFuture.allOf(
            keys.stream()
                .map(key -> client.get(Bytes.of(key)).thenAccept(entry -> values.put(key, entry)))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> values.byKey);
  }

  /**
   * Reads the keys of neighbouring commands twice. If none has changed, they all had these values
   * between the two passes; else it takes a snapshot. A key that both passes miss counts as absent
   * in between: to rule out that it came and went, a snapshot takes locks in the Raft log, which a
   * cache cannot afford for each miss.
   */
  CompletableFuture<Map<String, Optional<KvEntry>>> together(List<String> keys, long deadline) {
    // Sorted, a batch spans few shards.
    List<String> sorted = keys.stream().sorted().toList();
    return inBatches(sorted)
        .thenApply(first -> sorted.stream().map(first::get).mapToLong(Values::version).toArray())
        .thenCompose(
            versions ->
                inBatches(sorted)
                    .thenCompose(
                        second ->
                            second.have(sorted, versions)
                                ? CompletableFuture.completedFuture(second.byKey)
                                : snapshot(keys, deadline)));
  }

  private CompletableFuture<Values> inBatches(List<String> keys) {
    var values = new Values();
    List<CompletableFuture<Void>> batches = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
      List<String> batch = keys.subList(from, Math.min(from + BATCH_KEYS, keys.size()));
      batches.add(
          client
              .batchGet(batch.stream().map(Bytes::of).toList())
              .thenAccept(entries -> values.putAll(batch, entries)));
    }
    return CompletableFuture.allOf(batches.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> values);
  }

  /** Reads all keys as of one moment. */
  CompletableFuture<Map<String, Optional<KvEntry>>> snapshot(List<String> keys, long deadline) {
    return inOneCall(keys)
        .thenApply(values -> values.byKey)
        .exceptionallyCompose(
            failure -> {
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
        .thenApply(
            entries -> {
              var values = new Values();
              values.putAll(keys, entries);
              return values;
            });
  }

  private static final class Values {
    final Map<String, Optional<KvEntry>> byKey = new HashMap<>();
    long bytes;

    void put(String key, Optional<KvEntry> entry) {
      bytes += size(entry) - size(get(key));
      if (bytes > MAX_BYTES) {
        throw Refusal.tooMuchToRead(MAX_BYTES);
      }
      byKey.put(key, entry);
    }

    void putAll(List<String> keys, List<Optional<KvEntry>> entries) {
      for (int i = 0; i < keys.size(); i++) {
        put(keys.get(i), entries.get(i));
      }
    }

    /** Whether the keys are known to have these versions. */
    boolean have(List<String> keys, long[] versions) {
      return IntStream.range(0, versions.length)
          .allMatch(
              i -> versions[i] != Draft.UNVERSIONED && versions[i] == version(get(keys.get(i))));
    }

    Optional<KvEntry> get(String key) {
      return byKey.getOrDefault(key, Optional.empty());
    }

    static long size(Optional<KvEntry> entry) {
      return entry.map(found -> found.value().length).orElse(0);
    }

    static long version(Optional<KvEntry> entry) {
      return entry.map(KvEntry::version).orElse(Draft.ABSENT);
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

    CompletableFuture<Map<String, Optional<KvEntry>>> read() {
      return pass(keys).thenCompose(done -> confirm());
    }

    private CompletableFuture<Map<String, Optional<KvEntry>>> confirm() {
      Set<String> between = new HashSet<>();
      long room = Limits.REPLY_BYTES * 3L / 4;
      for (String key : keys) {
        Optional<KvEntry> entry = values.get(key);
        if (entry.isEmpty() || (changing.contains(key) && Values.size(entry) <= room)) {
          between.add(key);
          room -= Values.size(entry);
        }
      }
      changed = false;
      return inOneCall(List.copyOf(between))
          .thenCompose(
              moment -> {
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
          .thenApply(
              piece -> {
                piece.byKey.forEach(this::compare);
                if (piece.bytes < Limits.REPLY_BYTES / 4) {
                  pieceKeys = Math.max(pieceKeys, 2 * count);
                }
                return rest.subList(count, rest.size());
              })
          .exceptionallyCompose(
              failure -> {
                pieceKeys = count / 2;
                return count > 1 && Refusal.has(failure, ErrorReason.BATCH_TOO_LARGE)
                    ? CompletableFuture.completedFuture(rest)
                    : CompletableFuture.failedFuture(failure);
              })
          .thenCompose(this::pass);
    }

    private void compare(String key, Optional<KvEntry> entry) {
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
