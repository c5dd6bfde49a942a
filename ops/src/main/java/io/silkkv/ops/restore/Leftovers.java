package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvEntry;
import io.silkkv.engine.ImageReader;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KeyText;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Walks a cluster beside a backup, and refuses any key that a restore of it did not write. */
final class Leftovers implements ImageReader.Sink {
  private final Iterator<KvEntry> cluster;
  private final long backupSequence;
  private @Nullable KvEntry next;

  Leftovers(Iterator<KvEntry> cluster, long backupSequence) {
    this.cluster = cluster;
    this.backupSequence = backupSequence;
    advance();
  }

  /** Where the walk through the backup may begin. */
  ByteString first() {
    return next == null ? ByteString.EMPTY : ByteString.copyFrom(next.key());
  }

  @Override
  public void accept(Slice key, Slice value) {
    if (next == null) {
      return;
    }
    int order = key.compareTo(Slice.wrap(next.key()));
    if (order == 0 && value.equals(Slice.wrap(next.value()))) {
      advance();
    } else if (order >= 0) {
      throw inUse(next);
    }
  }

  void finish() {
    if (next != null) {
      throw inUse(next);
    }
  }

  private void advance() {
    next = cluster.hasNext() ? cluster.next() : null;
    // Version 0: the cluster keeps no versions.
    if (next != null && next.version() != 0 && next.version() <= backupSequence) {
      throw inUse(next);
    }
  }

  private static OpsException inUse(KvEntry entry) {
    return new OpsException(
        ExitCode.BAD_INPUT,
        "the cluster is not empty: it has key "
            + KeyText.show(ByteString.copyFrom(entry.key()))
            + "; check --endpoint, or replace one range with --prefix, or all keys with --overwrite");
  }
}
