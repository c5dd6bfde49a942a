package io.silkkv.ops.bench.generator;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.errors.RouteTableException;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.system.RheaOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * RheaKV through its own client, batching as it does by default. That client asks for a new leader
 * when a server says that it is not the leader, but not when the connection to it broke: without a
 * placement driver it would call a dead server for ever. So this class lets it ask after an error
 * or a timeout, as an application would have to. Thread-safe.
 */
final class RheaTarget implements ClusterTarget {
  private final DefaultRheaKVStore store = new DefaultRheaKVStore();
  private final PeerRetries retries = PeerRetries.inRealTime();
  private final int regions;
  private final Runnable resending;
  private final ExecutorService leaders;
  private final AtomicBoolean asking = new AtomicBoolean();

  /**
   * @param resending told before a call is sent again, since RheaKV may apply each copy
   */
  RheaTarget(List<String> endpoints, List<String> splitAt, Runnable resending) {
    this.resending = resending;

    this.regions = splitAt.size() + 1;
    this.leaders =
        Executors.newSingleThreadExecutor(
            new ThreadFactoryBuilder().setNameFormat("rheakv-leaders").setDaemon(true).build());
    if (!store.init(RheaOptions.client(endpoints, splitAt, PeerRetries.DEADLINE))) {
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

  private static void check(@Nullable Boolean answer) {
    if (answer == null || !answer) {
      throw new IllegalStateException("RheaKV answered " + answer);
    }
  }

  private <T extends @Nullable Object> CompletableFuture<T> retried(
      Supplier<CompletableFuture<T>> request) {
    AtomicBoolean sent = new AtomicBoolean();
    return retries.call(() -> {
      if (sent.getAndSet(true)) {
        resending.run();
        askForLeaders();
      }
      return request
          .get()
          .whenComplete((value, error) -> {
            if (error != null) {
              askForLeaders();
            }
          });
    });
  }

  /** Once at a time, and not on the thread that brings answers. */
  private void askForLeaders() {
    if (asking.compareAndSet(false, true)) {
      leaders.execute(() -> {
        try {
          for (int i = 0; i < regions; i++) {
            Endpoint _ = leader(RheaOptions.FIRST_REGION + i);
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
    return store
        .getPlacementDriverClient()
        .getLeader(region, true, PeerRetries.DEADLINE.toMillis());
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
  public void close() {
    leaders.shutdownNow();
    store.shutdown();
  }
}
