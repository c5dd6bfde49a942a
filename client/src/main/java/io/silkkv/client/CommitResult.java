package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What became of a commit. It says the same as a {@link WriteResult}.
 *
 * @param applied whether all conditions held, and so all changes were made
 * @param failedCondition when not applied, which condition failed first, counted from 0 in the
 *     order of the {@code if...} calls; else -1
 * @param foundVersion when not applied, the version of that condition's key, 0 when it is absent
 * @param counters when applied, the new value of each increment, in their order
 */
public record CommitResult(
    boolean applied, int failedCondition, long foundVersion, List<Long> counters) {

  /** Copies the list. */
  public CommitResult {
    counters = Receipt.copyOf(counters);
  }

  /** See {@link WriteResult#version()}. */
  public long version() {
    return Receipt.lastVersion(counters);
  }

  /** See {@link WriteResult#version(byte[])}. */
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

  static CommitResult of(WriteResult write) {
    return new CommitResult(
        write.applied(), write.failedCondition(), write.foundVersion(), write.counters());
  }
}
