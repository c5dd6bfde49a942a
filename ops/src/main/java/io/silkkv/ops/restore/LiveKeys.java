package io.silkkv.ops.restore;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.router.Limits;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Walks a range of a cluster beside the keys of a backup. Not thread-safe. */
final class LiveKeys implements AutoCloseable {
  private static final int PAGE_BYTES = 1 << 20;

  private final KvScan scan;
  private final Consumer<KvEntry> others;
  private @Nullable KvEntry ahead;

  /**
   * @param others notified of each key that the cluster has and that is not asked for
   */
  LiveKeys(KvClient client, ScanOptions keys, Consumer<KvEntry> others) {
    this.scan = client.scan(keys.pageBytes(PAGE_BYTES));
    this.others = others;
    advance();
  }

  static ScanOptions in(KeyRange range) {
    ScanOptions from = ScanOptions.all().from(range.start().toByteArray());
    return range.end().equals(Limits.BEHIND_ALL_KEYS) ? from : from.to(range.end().toByteArray());
  }

  /** Null if the cluster lacks the key. Keys must ascend. */
  @Nullable KvEntry find(Slice key) {
    while (ahead != null && Slice.wrap(ahead.key()).compareTo(key) <= 0) {
      KvEntry entry = ahead;
      advance();
      if (key.equals(Slice.wrap(entry.key()))) {
        return entry;
      }
      others.accept(entry);
    }
    return null;
  }

  /** No more keys are asked for. */
  void finish() {
    for (; ahead != null; advance()) {
      others.accept(ahead);
    }
  }

  private void advance() {
    ahead = scan.hasNext() ? scan.next() : null;
  }

  @Override
  public void close() {
    scan.close();
  }
}
