package io.silkkv.ops.bench.generator;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.errors.RouteTableException;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import com.alipay.sofa.jraft.util.Endpoint;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.EntrySink;
import io.silkkv.ops.bench.system.RheaOptions;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * RheaKV through its own client, batching as it does by default. That client asks for a new leader
 * when a server says that it is not the leader, but not when the connection to it broke: without a
 * placement driver it would call a dead server for ever. So this class lets it ask after an error,
 * as an application would have to. Thread-safe.
 */
final class RheaTarget implements ClusterTarget {
  private final DefaultRheaKVStore store = new DefaultRheaKVStore();
  private final RheaKVStoreOptions options;
  private final Retries retries = Retries.inRealTime();
  private final ScanThreads scans;
  private final int regions;
  private final Runnable resending;
  private final ExecutorService leaders;
  private final AtomicBoolean asking = new AtomicBoolean();

  /**
   * @param resending told before a call is sent again, since RheaKV may apply each copy
   */
  RheaTarget(List<String> endpoints, List<String> splitAt, int inFlight, Runnable resending) {
    this.resending = resending;

    this.scans = new ScanThreads(inFlight);
    this.regions = splitAt.size() + 1;
    this.leaders =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread thread = new Thread(task, "rheakv-leaders");
              thread.setDaemon(true);
              return thread;
            });
    this.options = RheaOptions.client(endpoints, splitAt, Retries.DEADLINE);
    if (!store.init(options)) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "RheaKV's client for " + endpoints + " did not start");
    }
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return retried(() -> store.put(key, value)).thenAccept(RheaTarget::check);
  }

  @Override
  public CompletableFuture<Void> putAll(List<Put> puts) {
    List<KVEntry> entries = puts.stream().map(put -> new KVEntry(put.key(), put.value())).toList();
    return retried(() -> store.put(entries)).thenAccept(RheaTarget::check);
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    boolean readOnlySafe = true;
    return retried(() -> store.get(key, readOnlySafe));
  }

  /** RheaKV's scans with a limit end at the end of a region; the next one begins where it ended. */
  @Override
  public CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink) {
    return scans.submit(
        () -> {
          int entries = 0;
          byte @Nullable [] from = start;
          while (from != null && entries < limit) {
            List<KVEntry> found = store.singleRegionScan(from, null, limit - entries, true, true);
            for (KVEntry entry : found) {
              sink.entry(entry.getKey(), entry.getValue());
            }
            entries += found.size();
            from = store.getPlacementDriverClient().findStartKeyOfNextRegion(from, false);
          }
          return entries;
        });
  }

  @Override
  public CompletableFuture<Void> delete(byte[] key) {
    return retried(() -> store.delete(key)).thenAccept(RheaTarget::check);
  }

  private static void check(@Nullable Boolean answer) {
    if (answer == null || !answer) {
      throw new IllegalStateException("RheaKV answered " + answer);
    }
  }

  private <T extends @Nullable Object> CompletableFuture<T> retried(
      Supplier<CompletableFuture<T>> request) {
    AtomicBoolean sent = new AtomicBoolean();
    return retries.call(
        () -> {
          if (sent.getAndSet(true)) {
            resending.run();
          }
          return request
              .get()
              .whenComplete(
                  (value, error) -> {
                    if (error != null) {
                      askForLeaders();
                    }
                  });
        });
  }

  /** Once at a time, and not on the thread that brings answers. */
  private void askForLeaders() {
    if (asking.compareAndSet(false, true)) {
      leaders.execute(
          () -> {
            try {
              for (int i = 0; i < regions; i++) {
                Endpoint unused = leader(RheaOptions.FIRST_REGION + i);
              }
            } catch (RouteTableException e) {
              // None yet: the next call that fails asks again.
              return;
            } finally {
              asking.set(false);
            }
          });
    }
  }

  private Endpoint leader(long region) {
    return store.getPlacementDriverClient().getLeader(region, true, Retries.DEADLINE.toMillis());
  }

  @Override
  public Optional<String> leader() {
    try {
      return Optional.of(leader(RheaOptions.FIRST_REGION).toString());
    } catch (RouteTableException none) {
      return Optional.empty();
    }
  }

  @Override
  public SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>(RheaOptions.facts(options));
    facts.put("client", "RheaKV's own");
    facts.put("client_deadline_ms", String.valueOf(Retries.DEADLINE.toMillis()));
    facts.put("client_attempt_timeout_ms", String.valueOf(Retries.ATTEMPT_TIMEOUT.toMillis()));
    facts.put("reads", "linearizable: read index (readOnlySafe)");
    return facts;
  }

  @Override
  public void close() {
    scans.close();
    leaders.shutdownNow();
    store.shutdown();
  }
}
