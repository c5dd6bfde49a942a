package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where the run of a transaction fetches what it reads. */
interface ReadSource {
  Optional<KvEntry> get(byte[] key);

  CompletableFuture<Optional<KvEntry>> getAsync(byte[] key);

  List<Optional<KvEntry>> batchGet(List<byte[]> keys);

  ScanPageOperation.Page firstPage(ScanOptions options);

  CompletableFuture<ScanPageOperation.Page> firstPageAsync(ScanOptions options);

  /** Whether all its answers were true together. */
  boolean isOneMoment();

  /**
   * The leaders' newest data.
   *
   * @param client whose reads are linearizable
   * @param callNanos the deadline of each call
   */
  record Newest(ClientCore core, KvClient client, long callNanos) implements ReadSource {
    @Override
    public Optional<KvEntry> get(byte[] key) {
      return client.get(key);
    }

    @Override
    public CompletableFuture<Optional<KvEntry>> getAsync(byte[] key) {
      return client.async().get(key);
    }

    @Override
    public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
      return client.batchGet(keys);
    }

    @Override
    public ScanPageOperation.Page firstPage(ScanOptions options) {
      return core.call(Requests.firstPage(options, core.deadlineAfter(callNanos)));
    }

    @Override
    public CompletableFuture<ScanPageOperation.Page> firstPageAsync(ScanOptions options) {
      return core.callAsync(
          Requests.firstPage(options, core.deadlineAfter(callNanos)), core.options().waitForRoom());
    }

    @Override
    public boolean isOneMoment() {
      return false;
    }
  }

  /** The one moment of a view. */
  record OfView(KvView view) implements ReadSource {
    @Override
    public Optional<KvEntry> get(byte[] key) {
      return view.get(key);
    }

    @Override
    public CompletableFuture<Optional<KvEntry>> getAsync(byte[] key) {
      return view.getAsync(key);
    }

    @Override
    public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
      return view.batchGet(keys);
    }

    @Override
    public ScanPageOperation.Page firstPage(ScanOptions options) {
      return view.firstPage(options);
    }

    @Override
    public CompletableFuture<ScanPageOperation.Page> firstPageAsync(ScanOptions options) {
      return view.firstPageAsync(options);
    }

    @Override
    public boolean isOneMoment() {
      return true;
    }
  }
}
