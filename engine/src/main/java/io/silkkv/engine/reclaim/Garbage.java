package io.silkkv.engine.reclaim;

/**
 * An estimate of what a compaction of some tombstones would remove.
 *
 * @param entries dead entries that scans step over
 * @param bytes space that dead values take
 */
record Garbage(double entries, double bytes) {
  static final Garbage NONE = new Garbage(0, 0);

  /** A delete may cost as much as it does in a B-tree: one page. */
  private static final int WRITTEN_PER_ENTRY = 4 << 10;

  /** A tenth of garbage is tolerated, as a tenth of old versions is. */
  private static final int WRITTEN_PER_BYTE = 10;

  Garbage plus(Garbage other) {
    return new Garbage(entries + other.entries, bytes + other.bytes);
  }

  /** Whether its removal is worth rewriting so many bytes. This bounds write amplification. */
  boolean paysFor(long rewrittenBytes) {
    return entries * WRITTEN_PER_ENTRY + bytes * WRITTEN_PER_BYTE >= rewrittenBytes;
  }
}
