package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import java.io.IOException;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds where an interrupted restore of one part of a backup resumes. It refuses any key that a
 * restore of that did not write, and finds the first that is missing. Used by one thread at a time.
 */
final class ResumeCheck {
  private final KeyRange part;
  private final LongPredicate hasExpired;
  private @Nullable ByteString missing;
  private boolean nothing;
  private long records;
  private long bytes;
  private long expired;

  /**
   * @param hasExpired by the TTL that a key had in the backup
   */
  ResumeCheck(KeyRange part, LongPredicate hasExpired) {
    this.part = part;
    this.hasExpired = hasExpired;
  }

  void check(KvClient client, BackupReader reader) throws IOException, InterruptedException {
    ByteString end = part.start();
    try (KvScan backward = client.scan(LiveKeys.in(part).reversed().keysOnly().limit(1))) {
      nothing = !backward.hasNext();
      end = nothing ? end : KeyOrder.next(ByteString.copyFrom(backward.next().key()));
    }
    if (!nothing) {
      long newest = reader.source().sequence();
      try (LiveKeys live = new LiveKeys(client, LiveKeys.in(part), ResumeCheck::refuse)) {
        reader.read(
            new KeyRange(part.start(), end),
            (key, value, millisLeft) -> {
              KvEntry entry = live.find(key);
              // Version 0: the cluster keeps no versions.
              if (entry != null
                  && ((entry.version() != 0 && entry.version() <= newest)
                      || !value.equals(Slice.wrap(entry.value())))) {
                refuse(entry);
              }
              count(key, value, millisLeft, entry != null);
            });
        live.finish();
      }
    }
    missing = missing == null ? end : missing;
  }

  private void count(Slice key, Slice value, long millisLeft, boolean isThere) {
    if (missing != null) {
      return;
    }
    if (isThere) {
      records++;
      bytes += key.length() + value.length();
    } else if (hasExpired.test(millisLeft)) {
      expired++;
    } else {
      missing = ByteString.copyFrom(key.toByteBuffer());
    }
  }

  /** Whether the cluster has no key in the part. */
  boolean isNothing() {
    return nothing;
  }

  /** From the first missing key on. */
  KeyRange rest() {
    return new KeyRange(Objects.requireNonNull(missing), part.end());
  }

  /** The keys before that. */
  Ingester.Totals restored() {
    return new Ingester.Totals(records, bytes, 0);
  }

  /** The keys before that which are missing because their TTL has ended. */
  long expired() {
    return expired;
  }

  private static void refuse(KvEntry entry) {
    throw new OpsException(
        ExitCode.BAD_INPUT,
        "the cluster is not empty: it has key "
            + KeyText.show(ByteString.copyFrom(entry.key()))
            + "; check --endpoint, or replace one range with --prefix, or all keys with --overwrite");
  }
}
