package io.silkkv.client;

import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What became of a write.
 *
 * @param applied whether all conditions held, and so all changes were made
 * @param version when applied, the version that the last change gave to its key; else 0, as after
 *     {@link KvBatch#withoutVersions}
 * @param failedCondition when not applied, which condition failed first, counted from 0 in the
 *     order of the {@code if...} calls; else -1
 * @param foundVersion when not applied, the version of that condition's key, 0 when it is absent
 * @param counters when applied, the new value of each increment, in their order
 */
public record WriteResult(
    boolean applied, long version, int failedCondition, long foundVersion, List<Long> counters) {
  /** Copies the list. */
  public WriteResult {
    counters = Receipt.copyOf(counters);
  }

  /** Of a write without increments. */
  public WriteResult(boolean applied, long version, int failedCondition, long foundVersion) {
    this(applied, version, failedCondition, foundVersion, List.of());
  }

  /**
   * The version that a key has after the batch, as {@link KvBatch#ifVersion} compares it. It is 0
   * if the key is absent then, or the batch was not applied.
   *
   * @throws IllegalArgumentException if the applied batch does not change this key
   * @throws IllegalStateException after {@link KvBatch#withoutVersions}
   */
  public long version(byte[] key) {
    return Receipt.version(counters, key);
  }

  /** The version that a key, given as UTF-8, has after the batch. */
  public long version(String key) {
    return version(key.getBytes(StandardCharsets.UTF_8));
  }

  /** See {@link #version(byte[])}. */
  public long version(Key key) {
    return version(key.bytes());
  }

  static WriteResult of(WriteRequest request, WriteResponse response) {
    if (!response.getApplied()) {
      return new WriteResult(false, 0, response.getFailedCondition(), response.getFoundVersion());
    }
    Receipt receipt = new Receipt(request, response);
    return new WriteResult(true, Receipt.lastVersion(receipt), -1, 0, receipt);
  }
}
