package io.silkkv.engine.memtable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.RefCounted;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeDeletions;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted run of internal entries outside the Java heap. One thread at a time adds; any number of
 * threads read without locks and see each entry entirely or not at all. Nothing is allocated on the
 * heap by {@link #add}; an empty memtable holds no slab. Range deletions are held on the heap.
 *
 * <p>The creator holds the first reference. Whoever reads holds one too; when the last is released,
 * the slabs go back to the pool and every further use is an {@link IllegalStateException}.
 */
public final class MemTable extends RefCounted {
  /**
   * A {@link LookupResult} without its value.
   *
   * @param expiresAt 0 without a TTL
   * @param valueBytes length of the user's value
   */
  public record Header(ValueKind kind, long sequence, long expiresAt, int valueBytes) {}

  /** A node has far less heap than memory for memtables. */
  private static final int HEAP_WEIGHT = 8;

  /** More than a fragment takes: each write of a range copies the list, so it must stay short. */
  private static final int RANGE_OVERHEAD_BYTES = 256;

  /** What each fragment that a range overlaps costs: it has one sequence more. */
  private static final int FRAGMENT_BYTES = 72;

  private final long limitBytes;
  private final Arena arena;
  private final SkipList list;

  /** Written by the single writer. */
  private final AtomicLong entryCount = new AtomicLong();

  /** Written by the single writer, before the sequence that makes it visible. */
  private volatile RangeDeletions ranges = RangeDeletions.NONE;

  /** What the range deletions count as; at least their heap. Written by the single writer. */
  private volatile long rangeCost;

  /** Written by the single writer, after the tombstone. */
  private final AtomicLong lastTombstone = new AtomicLong();

  /** Written by the single writer, before the sequence that makes such an entry visible. */
  private volatile boolean hasExpiring;

  /**
   * @param pool where the memory comes from
   * @param limitBytes size in bytes from which on {@link #isFull} is true; a soft limit
   * @param random decides the heights of the skip list's towers; used by the writer only
   */
  public MemTable(SlabPool pool, long limitBytes, RandomGenerator random) {
    if (limitBytes <= 0) {
      throw new IllegalArgumentException("limitBytes " + limitBytes + " must be positive");
    }
    this.limitBytes = limitBytes;
    this.arena = new Arena(pool);
    this.list = new SkipList(arena, random);
  }

  /**
   * Adds an entry; key and value are copied. Waits for memory only when twice the budget of the
   * pool is in use.
   *
   * @throws IllegalArgumentException when the same key has an entry with this sequence already, or
   *     the key is longer than 1 MiB
   * @throws IllegalStateException when there is too little memory and no flush can free any
   * @throws io.silkkv.engine.api.EngineClosedException when the wait for memory was ended
   */
  public void add(ValueKind kind, Slice key, long sequence, Slice value) {
    checkRetained();
    list.insert(kind, key, sequence, value);
    entryCount.setRelease(entryCount.getPlain() + 1);
    if (kind.isTombstone()) {
      lastTombstone.setRelease(Math.max(lastTombstone.getPlain(), sequence));
    } else if (kind == ValueKind.EXPIRING && !hasExpiring) {
      hasExpiring = true;
    }
  }

  /** Adds a put, with its TTL if it has one. */
  public void add(WriteBatch.Put put, long sequence) {
    if (put.expiresAt() == 0) {
      add(ValueKind.PUT, put.key(), sequence, put.value());
    } else {
      add(
          ValueKind.EXPIRING,
          put.key(),
          sequence,
          ExpiringValue.encode(put.expiresAt(), put.value()));
    }
  }

  /** Whether an entry has a TTL. */
  public boolean hasExpiring() {
    return hasExpiring;
  }

  /** Announces a range deletion before any newer entry, so that scans can skip what it hides. */
  public void expectRange() {
    list.beginMarks(0);
  }

  /**
   * Lets searches skip older entries from now on. All further entries are newer than a sequence.
   */
  public void keepMarks(long sequence) {
    list.beginMarks(sequence);
  }

  /** Adds the range deletions of one batch, oldest first, after its other entries. */
  public void addRanges(List<RangeDeletion> deletions) {
    checkRetained();
    RangeDeletions batch = RangeDeletions.ofBatch(deletions);
    RangeDeletions before = ranges;
    long bytes = rangeCost;
    for (RangeDeletion each : batch.deletions()) {
      bytes += RANGE_OVERHEAD_BYTES + each.start().length() + each.end().length();
      bytes += (long) FRAGMENT_BYTES * before.fragmentsIn(each.start(), each.end());
    }
    ranges = before.with(batch);
    rangeCost = Math.max(bytes, ranges.heapBytes());
    lastTombstone.setRelease(Math.max(lastTombstone.getPlain(), batch.largestSequence()));
  }

  /** The heap that its range deletions take. Needs no reference. */
  public long rangeBytes() {
    return ranges.heapBytes();
  }

  /** Of its entries, range deletions not included; 0 when it has none. */
  public long largestSequence() {
    return list.largestSequence();
  }

  /** Sequence of the last point or range tombstone; 0 when there is none. */
  public long lastTombstone() {
    return lastTombstone.get();
  }

  /** The range deletions so far. */
  public RangeDeletions ranges() {
    checkRetained();
    return ranges;
  }

  /**
   * The newest entry of a key that is not newer than {@code sequence}, or null when there is none.
   * A range deletion of the key is an entry too.
   */
  public @Nullable LookupResult get(Slice key, long sequence) {
    checkRetained();
    long deleted = ranges.newestOf(key, sequence);
    LookupResult entry = point(key, sequence);
    return deleted > 0 && (entry == null || entry.sequence() < deleted)
        ? new LookupResult(ValueKind.DELETE, deleted, Slice.EMPTY)
        : entry;
  }

  /** {@link #get} that does not copy the value. */
  public @Nullable Header header(Slice key, long sequence) {
    checkRetained();
    long deleted = ranges.newestOf(key, sequence);
    int node = list.find(key, sequence);
    if (node == SkipList.NONE || list.sequence(node) < deleted) {
      return deleted > 0 ? new Header(ValueKind.DELETE, deleted, 0, 0) : null;
    }
    ValueKind kind = list.kind(node);
    if (kind != ValueKind.EXPIRING) {
      return new Header(kind, list.sequence(node), 0, list.valueLength(node));
    }
    byte[] start = new byte[ExpiringValue.HEADER_BYTES];
    list.copyValue(node, start);
    long expiresAt = ExpiringValue.expiresAt(Slice.wrap(start));
    return new Header(kind, list.sequence(node), expiresAt, list.valueLength(node) - start.length);
  }

  private @Nullable LookupResult point(Slice key, long sequence) {
    int node = list.find(key, sequence);
    if (node == SkipList.NONE) {
      return null;
    }
    ValueKind kind = list.kind(node);
    return new LookupResult(kind, list.sequence(node), copyValue(node));
  }

  private Slice copyValue(int node) {
    int length = list.valueLength(node);
    if (length == 0) {
      return Slice.EMPTY;
    }
    byte[] copy = new byte[length];
    list.copyValue(node, copy);
    return Slice.wrap(copy);
  }

  /** An iterator over all entries, also those added later. Holds a reference until it is closed. */
  public InternalIterator iterator() {
    retain();
    return new MemTableIterator(this, list);
  }

  /** Bytes taken in slabs: entries, their links and padding. */
  public long sizeBytes() {
    return arena.usedBytes();
  }

  /** Bytes of the slabs, with their free rest: what other memtables can use after a flush. */
  public long heldBytes() {
    return arena.heldBytes();
  }

  /** Size from which on it is full. */
  public long limitBytes() {
    return limitBytes;
  }

  /** Whether the limit is reached and the memtable should be flushed. */
  public boolean isFull() {
    return fill() >= 1;
  }

  /** Its size as a part of the limit. */
  public double fill() {
    return (double) (sizeBytes() + HEAP_WEIGHT * rangeCost) / limitBytes;
  }

  /** Entries added, range deletions not included; all versions count. */
  public long entryCount() {
    return entryCount.get();
  }

  public boolean isEmpty() {
    return entryCount.get() == 0 && ranges.isEmpty();
  }

  @Override
  protected void free() {
    arena.release();
  }
}
