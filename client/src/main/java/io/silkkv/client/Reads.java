package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The reads that a view and the run of a transaction have in common. */
sealed interface Reads permits KvTransaction, KvView {
  Optional<KvEntry> get(byte[] key);

  CompletableFuture<Optional<KvEntry>> getAsync(byte[] key);

  List<Optional<KvEntry>> batchGet(List<byte[]> keys);

  List<KvEntry> scan(ScanOptions options);

  CompletableFuture<List<KvEntry>> scanAsync(ScanOptions options);

  long count(ScanOptions options);

  CompletableFuture<Long> countAsync(ScanOptions options);
}
