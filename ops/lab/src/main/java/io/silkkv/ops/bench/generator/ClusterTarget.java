package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.Polling;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A cluster under load, behind its own client. */
interface ClusterTarget extends AsyncLoadTarget {
  /** The end point that leads the shard of the lowest keys, if one does now. */
  Optional<String> leader();

  /** Waits as long as a cluster that has just started may take. */
  static String awaitLeader(Supplier<Optional<String>> leader, LongSupplier nanoClock)
      throws InterruptedException {
    return Polling.find("a leader", leader, nanoClock, 30);
  }

  /** A part of a batch. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Put(byte[] key, byte[] value) {}

  /** Writes keys of one shard atomically. */
  default CompletableFuture<Void> putAll(List<Put> puts) {
    throw new UnsupportedOperationException("batches");
  }

  /** The fastest way to put many different keys. It needs no closing. */
  default AsyncLoadTarget forFilling() {
    return this;
  }
}
