package io.silkkv.example;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchEvent;
import io.silkkv.client.WatchOptions;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A copy in memory of all keys with a prefix, which must be few. A watch keeps it fresh. While the
 * cluster is away, it serves what it has. Thread-safe.
 */
final class PrefixCache implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(PrefixCache.class.getName());

  private final KvClient client;
  private final String prefix;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();

  /** Written by that thread only, and replaced when a new copy is complete. */
  private volatile Map<String, String> entries = Map.of();

  private PrefixCache(KvClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** Returns when the copy is complete. */
  static PrefixCache load(KvClient client, String prefix) {
    PrefixCache cache = new PrefixCache(client, prefix);
    var _ = cache.thread.scheduleWithFixedDelay(cache::follow, 0, 1, TimeUnit.SECONDS);
    cache.loaded.join();
    return cache;
  }

  Optional<String> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /**
   * The entries first, then their changes. The watch outlasts failovers by itself. It fails after a
   * long outage or when its history is gone, and then the next iteration makes a new copy.
   */
  private void follow() {
    try (KvWatch watch = client.watch(WatchOptions.prefix(prefix).withScan())) {
      Map<String, String> copy = new ConcurrentHashMap<>();
      while (true) {
        WatchEvent event = watch.next();
        for (KvChange change : event.changes()) {
          if (change instanceof KvChange.Ingest) {
            // A bulk load does not tell its values.
            return;
          }
          apply(change, copy);
        }
        if (event.caughtUp()) {
          entries = copy;
          loaded.complete(null);
        }
      }
    } catch (KvException e) {
      if (loaded.completeExceptionally(e)) {
        close();
      } else if (!thread.isShutdown()) {
        LOG.log(Level.WARNING, "the copy of {0} may be stale: {1}", prefix, e.getMessage());
      }
    }
  }

  private static void apply(KvChange change, Map<String, String> copy) {
    if (change instanceof KvChange.Put put) {
      copy.put(put.keyText(), put.entry().valueText());
    } else if (change instanceof KvChange.DeleteRange range) {
      copy.keySet().removeIf(key -> range.contains(key.getBytes(StandardCharsets.UTF_8)));
    } else {
      copy.remove(change.keyText());
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
