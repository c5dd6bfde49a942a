package io.silkkv.ops.bench.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A system under test that answers later: a cluster behind its client. Called by several threads at
 * once; calls must not block for the answer. A future that fails has an unknown outcome: the write
 * may or may not happen, now or later. Every future must complete within a deadline of the target's
 * own.
 */
public interface AsyncLoadTarget extends AutoCloseable {
  CompletableFuture<Void> put(byte[] key, byte[] value);

  /** A put if the key exists. A target without conditions gets a plain put, which costs it less. */
  default CompletableFuture<Void> update(byte[] key, byte[] value) {
    return put(key, value);
  }

  /** Adds one to a counter. A target without counters gets a plain put of a number. */
  default CompletableFuture<Void> increment(byte[] key) {
    return put(key, new byte[] {'1'});
  }

  /** A put with a TTL. A target without TTLs gets a plain put. */
  default CompletableFuture<Void> putExpiring(byte[] key, byte[] value, Duration ttl) {
    return put(key, value);
  }

  /** A linearizable read; null for a key that is not there. */
  CompletableFuture<byte @Nullable []> get(byte[] key);

  /** As {@link LoadTarget#scan}; the sink is called by one thread at a time. */
  CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink);

  CompletableFuture<Void> delete(byte[] key);

  @Override
  void close();

  /** The target of a load that has nothing but puts. */
  @FunctionalInterface
  interface Puts extends AsyncLoadTarget {
    @Override
    default CompletableFuture<byte @Nullable []> get(byte[] key) {
      throw new UnsupportedOperationException("get");
    }

    @Override
    default CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink) {
      throw new UnsupportedOperationException("scan");
    }

    @Override
    default CompletableFuture<Void> delete(byte[] key) {
      throw new UnsupportedOperationException("delete");
    }

    @Override
    default void close() {}
  }
}
