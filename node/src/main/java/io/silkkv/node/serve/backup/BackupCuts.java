package io.silkkv.node.serve.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open cuts of a node. Their images keep tables that compaction has replaced, so a cut ends
 * when its caller is gone or the disk fills up. Thread-safe; its monitor is a leaf.
 */
final class BackupCuts implements AutoCloseable {
  static final int MAX_CUTS = 16;
  static final Duration LEASE = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(BackupCuts.class);

  private final Function<UUID, BackupCut> create;
  private final LongSupplier usableBytes;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<UUID, Leased> open = new HashMap<>();

  /** Confined to {@link #tick}. */
  private boolean hadSpace;

  private record Leased(BackupCut cut, long usedAt) {}

  BackupCuts(Function<UUID, BackupCut> create, LongSupplier usableBytes, LongSupplier nanoTime) {
    this.create = create;
    this.usableBytes = usableBytes;
    this.nanoTime = nanoTime;
  }

  /** Begins a cut unless it is open. */
  synchronized BackupCut join(UUID id) {
    if (!open.containsKey(id)) {
      if (open.size() >= MAX_CUTS) {
        throw new CutLostException("this node serves " + MAX_CUTS + " backups already");
      }
      open.put(id, new Leased(create.apply(id), nanoTime.getAsLong()));
    }
    return use(id);
  }

  /** Renews the lease of an open cut. */
  @CanIgnoreReturnValue
  synchronized BackupCut use(UUID id) {
    Leased known = open.get(id);
    if (known == null) {
      throw new CutLostException(
          "the cut has ended by a restart, a full disk, or a minute without a call");
    }
    open.put(id, new Leased(known.cut(), nanoTime.getAsLong()));
    return known.cut();
  }

  void drop(UUID id) {
    Leased known;
    synchronized (this) {
      known = open.remove(id);
    }
    if (known != null) {
      known.cut().close();
    }
  }

  /** Ends the cuts that are due. A disk that was full before can still be backed up. */
  void tick() {
    boolean hasSpace = usableBytes.getAsLong() > 0;
    boolean filled = hadSpace && !hasSpace;
    hadSpace = hasSpace;
    long now = nanoTime.getAsLong();
    all()
        .forEach((id, leased) -> {
          if (filled || now - leased.usedAt() >= LEASE.toNanos()) {
            LOG.info(
                "backup cut {} ends: {}", id, filled ? "the disk is full" : "its caller is gone");
            drop(id);
          }
        });
  }

  private synchronized Map<UUID, Leased> all() {
    return new TreeMap<>(open);
  }

  @Override
  public void close() {
    all().keySet().forEach(this::drop);
  }
}
