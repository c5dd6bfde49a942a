package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;

/**
 * Iterates over the entries of a table from a key on, after a stopped compaction has consumed those
 * before it. Not thread-safe.
 */
final class TableSuffixIterator implements InternalIterator {
  /** Before every version of a key. */
  private static final long NEWEST = Long.MAX_VALUE;

  private final InternalIterator all;
  private final Slice first;

  /** Whether the position of the whole table is one of this part. */
  private boolean inside;

  /**
   * @param all entries of the table; closed with this
   * @param first key before which nothing is shown
   */
  TableSuffixIterator(InternalIterator all, Slice first) {
    this.all = all;
    this.first = first;
  }

  @Override
  public boolean valid() {
    return inside && all.valid();
  }

  @Override
  public void seekToFirst() {
    seek(first, NEWEST);
  }

  @Override
  public void seekToLast() {
    all.seekToLast();
    checkLowerBound();
  }

  @Override
  public void seek(Slice userKey, long sequence) {
    boolean before = userKey.compareTo(first) < 0;
    all.seek(before ? first : userKey, before ? NEWEST : sequence);
    inside = true;
  }

  @Override
  public void seekForPrev(Slice userKey, long sequence) {
    all.seekForPrev(userKey, sequence);
    checkLowerBound();
  }

  @Override
  public void next() {
    all.next();
  }

  @Override
  public void prev() {
    all.prev();
    checkLowerBound();
  }

  @Override
  public void skip(RangeDeletion tombstone, boolean ascending) {
    all.skip(tombstone, ascending);
    checkLowerBound();
  }

  private void checkLowerBound() {
    inside = all.valid() && all.key().compareTo(first) >= 0;
  }

  @Override
  public Slice key() {
    return all.key();
  }

  @Override
  public long sequence() {
    return all.sequence();
  }

  @Override
  public ValueKind kind() {
    return all.kind();
  }

  @Override
  public Slice value() {
    return all.value();
  }

  @Override
  public void close() {
    all.close();
  }
}
