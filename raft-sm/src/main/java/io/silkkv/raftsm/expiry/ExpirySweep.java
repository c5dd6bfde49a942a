package io.silkkv.raftsm.expiry;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.IoClass;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.expiry.DueKeys.Due;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the expired keys of one engine, in short steps. It learns of TTLs from each write, and from
 * a scan: at its start, and again whenever a key is due that did not fit into memory. It reads no
 * blob file, and its reads wait for the I/O scheduler.
 *
 * <p>A key that it knows costs a random read, and a scan reads in order. Which is faster depends on
 * the data and the disk, so when the lookups fall behind, a scan gets half of each step.
 *
 * <p>One thread at a time steps. Any thread may call the other methods.
 */
public final class ExpirySweep {
  /**
   * A step deletes at most this many keys, because the whole group waits while they are applied.
   */
  static final int STEP_KEYS = 512;

  /** The steps of a late sweep are this many times larger, to save round trips through the log. */
  private static final int LATE_FACTOR = 4;

  static final int LATE_STEP_KEYS = LATE_FACTOR * STEP_KEYS;

  /** Bytes of the keys that a step deletes; soft. */
  private static final int STEP_KEY_BYTES = 256 << 10;

  /** For the lookups of a step, and again for its scan. */
  private static final long PART_NANOS = 5_000_000;

  /** A scan goes on at least this many times as long as its first seek took. */
  private static final int SCAN_PER_SEEK = 3;

  /** The lookups are behind when a key has been due for this long. */
  private static final long OVERDUE_MILLIS = 1_000;

  /**
   * A sweep is not late while fewer than one in this many of the keys that it reads are expired.
   */
  private static final int LATE_ONE_IN = 8;

  private final StorageEngine engine;
  private final Shared node;
  private final DueKeys keys;

  // Written by the thread that steps.
  /** Where the scan goes on; null between scans. */
  private volatile @Nullable Slice scanFrom = Slice.EMPTY;

  private volatile boolean behind;
  private volatile boolean late;

  /** The stored keys that the last step read. */
  private volatile int sweptKeys;

  /** The moving average of the keys that it gets through while it is late. */
  private volatile double sweptPerSecond = STEP_KEYS;

  /** Up to when {@link #sweptPerSecond} has counted the time, by the nano clock. */
  private volatile long countedNanos;

  /** The time of the last step. Keys that expired before it may be missing from {@link #keys}. */
  private volatile long steppedAt;

  /** Whether the scan must reach its end, because memory lacks keys. Confined to the steps. */
  private boolean learning = true;

  /**
   * What the sweeps of a node share.
   *
   * @param memoryBytes how much heap each may take now
   */
  public record Shared(LongSupplier memoryBytes, ExpiryDebt debt, LongSupplier nanoTime) {}

  public ExpirySweep(StorageEngine engine, Shared node) {
    this.engine = engine;
    this.node = node;
    this.keys = new DueKeys(node.memoryBytes());
  }

  /** Must be told of every batch that is written after the first step begins. */
  public void written(WriteBatch batch) {
    int newKeys = keys.addAll(batch);
    if (late) {
      node.debt().written(newKeys);
    }
  }

  /** See {@link ExpiryDebt#allowedRate}. */
  public long allowedRate(Command command, int bytes) {
    return late ? node.debt().allowedRate(command, bytes, sweptPerSecond) : Long.MAX_VALUE;
  }

  /** The heap that it takes now. */
  public long memoryBytes() {
    return keys.bytes();
  }

  /** Whether the shard is known to have no key with a TTL. */
  public boolean isIdle() {
    return scanFrom == null && keys.earliest() == Long.MAX_VALUE;
  }

  /** Whether a step would do anything. */
  public boolean hasWork(long now) {
    return scanFrom != null || keys.earliest() < now;
  }

  /** False only if no stored key has expired between two times. */
  public boolean mayHaveExpired(long since, long now) {
    // In this order, because a step notes its time before it takes a key.
    return hasWork(now) || steppedAt > since;
  }

  /**
   * Reads a little, and returns deletes of keys that have expired. Call {@link #applied} or {@link
   * #retry} before the next step. After an exception keys may be missed: begin another sweep.
   */
  public List<Update> step(long now) {
    steppedAt = now;
    if (!late) {
      countedNanos = node.nanoTime().getAsLong();
    }
    Search search = new Search(now);
    search.lookUpDueKeys();
    planScan(now);
    Slice from = scanFrom;
    if (from != null && search.hasRoom()) {
      scanFrom = search.scan(from);
      learning &= scanFrom != null;
    }
    int expired = search.deletes.size();
    sweptKeys = expired + search.liveKeys;
    behind = hasWork(now);
    late = behind && expired > 0 && expired * LATE_ONE_IN >= sweptKeys;
    return List.copyOf(search.deletes.values());
  }

  private void planScan(long now) {
    if (learning) {
      return;
    }
    learning = keys.takeForgotten(now);
    if (learning || (scanFrom == null && keys.earliest() < now - OVERDUE_MILLIS)) {
      scanFrom = Slice.EMPTY;
    } else if (keys.earliest() >= now) {
      scanFrom = null;
    }
  }

  /** Whether the last step left work undone. */
  public boolean isBehind() {
    return behind;
  }

  /** Whether it is behind among many expired keys, unlike a scan that mostly learns of TTLs. */
  public boolean isLate() {
    return late;
  }

  /** The deletes of the last step are applied. */
  public void applied() {
    if (late) {
      node.debt().swept(sweptKeys);
      long now = node.nanoTime().getAsLong();
      double before = sweptPerSecond;
      // A step weighs by its time, so that the average is one of about the last second.
      sweptPerSecond = (before + sweptKeys) / (1 + (now - countedNanos) / 1e9);
      countedNanos = now;
    }
  }

  /** Checks the keys again once a time has passed. */
  public void retry(List<Update> deletes, long after) {
    deletes.forEach(delete -> keys.add(delete.key(), after));
  }

  /** The reads of one step. */
  private final class Search {
    private final long now;

    private final int factor = late ? LATE_FACTOR : 1;

    /** By key: a lookup and the scan may find the same. */
    private final Map<Slice, Update> deletes = new LinkedHashMap<>();

    private long keyBytes;
    private int liveKeys;

    Search(long now) {
      this.now = now;
    }

    void lookUpDueKeys() {
      long deadline = nanos() + factor * PART_NANOS;
      do {
        Due due = keys.poll(now);
        if (due == null) {
          return;
        }
        // A view from before the poll could miss a write that relied on the polled entry.
        try (ReadView view = engine.view(IoClass.EXPIRY)) {
          lookUp(view, due.key());
        }
      } while (hasRoom() && nanos() - deadline < 0);
    }

    /** Passes at least one key. Returns where it stopped; null at the end. */
    @Nullable Slice scan(Slice from) {
      long start = nanos();
      try (ReadView view = engine.view(IoClass.EXPIRY);
          Cursor cursor = view.expiring(from)) {
        cursor.first();
        long sought = nanos();
        long deadline = sought + Math.max(factor * PART_NANOS, SCAN_PER_SEEK * (sought - start));
        for (boolean more = true; more && cursor.valid(); cursor.next()) {
          if (cursor.live()) {
            judge(view, cursor.key(), cursor.expiresAt());
          }
          more = hasRoom() && nanos() - deadline < 0;
        }
        return cursor.valid() ? cursor.key().copy() : null;
      }
    }

    private void lookUp(ReadView view, Slice key) {
      KeyMetadata stored = view.metadata(key);
      if (stored != null) {
        judge(view, key, stored.expiresAt());
      }
    }

    private void judge(ReadView view, Slice key, long expiresAt) {
      if (VersionedValue.isOver(expiresAt, now)) {
        Slice kept = key.copy();
        deletes.put(kept, new Update.Expire(kept, expiresAt, view.sequence()));
        keyBytes += key.length();
        return;
      }
      liveKeys++;
      if (expiresAt != 0) {
        keys.add(key, expiresAt);
      }
    }

    boolean hasRoom() {
      return deletes.size() < factor * STEP_KEYS && keyBytes < STEP_KEY_BYTES;
    }

    private long nanos() {
      return node.nanoTime().getAsLong();
    }
  }
}
