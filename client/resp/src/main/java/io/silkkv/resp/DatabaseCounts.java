package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of each database for {@code INFO}. That takes a scan, and many clients send
 * {@code INFO} whenever they connect, so the result of a long scan is reused. Confined to the event
 * loop.
 */
final class DatabaseCounts {
  /** A scan gives up beyond this, and has no result. */
  private static final int MAX_KEYS = 1_000_000;

  /** Up to this, counting is cheap enough for every call. */
  private static final int FEW_KEYS = 1000;

  /** The pause after a scan of more keys, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 50;

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);
  private static final Duration MAX_WAIT = Duration.ofMillis(500);

  /** Commands wait while the event loop counts a page. */
  private static final int PAGE_BYTES = 32 << 10;

  /** The keys of one database. */
  static final class Count {
    long keys;
    long expiring;
    long ttlMillis;
  }

  /**
   * A finished count.
   *
   * @param databases those that have keys, by number
   */
  record Result(Map<Integer, Count> databases, long startNanos) {}

  private final AsyncKvClient client;
  private final GatewayContext shared;
  private @Nullable Result result;

  /** Null while no scan runs. */
  private @Nullable CompletableFuture<Void> awaited;

  private long nextNanos;
  private long seen;

  DatabaseCounts(AsyncKvClient client, GatewayContext shared) {
    this.client = client;
    this.shared = shared;
    this.nextNanos = shared.nanos();
  }

  /** Null if the keys have not been counted, or could not be. */
  @Nullable Result result() {
    return result;
  }

  /** Counts again if that is due. Never fails, and does not wait for a long scan. */
  CompletableFuture<Void> refresh() {
    long start = shared.nanos();
    if (awaited != null) {
      return awaited;
    } else if (start - nextNanos < 0) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> wait = shared.after(MAX_WAIT);
    awaited = wait;
    seen = 0;
    Map<Integer, Count> counts = new TreeMap<>();
    Databases databases = shared.settings().databases();
    var _ =
        scan(List.of(databases.first().range("")), counts)
            .thenCompose(whole -> Refusal.ifPermitted(scan(databases.otherRanges(), counts)))
            .whenComplete((permitted, failure) -> {
              result = failure == null && seen <= MAX_KEYS ? new Result(counts, start) : null;
              long now = shared.nanos();
              long pause = seen > FEW_KEYS ? PAUSE_FACTOR * (now - start) : 0;
              nextNanos = now + pause + (failure == null ? 0 : PAUSE_AFTER_FAILURE.toNanos());
              awaited = null;
              wait.complete(null);
            });
    return wait;
  }

  private CompletableFuture<Boolean> scan(List<StoredRange> ranges, Map<Integer, Count> counts) {
    List<ScanOptions> scans =
        ranges.stream().map(range -> range.scan().keysOnly().pageBytes(PAGE_BYTES)).toList();
    return ScanReader.read(client, shared, scans, entry -> count(entry, counts));
  }

  private boolean count(KvEntry entry, Map<Integer, Count> counts) {
    int database = shared.settings().databases().of(Bytes.text(entry.key())).number;
    Count count = counts.computeIfAbsent(database, number -> new Count());
    count.keys++;
    entry
        .timeLeft()
        .ifPresent(ttl -> {
          count.expiring++;
          count.ttlMillis += ttl.toMillis();
        });
    return ++seen <= MAX_KEYS;
  }
}
