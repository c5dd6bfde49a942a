package io.silkkv.engine.reclaim;

/**
 * An estimate of what a compaction of tombstones or shrunk values would remove.
 *
 * @param entries dead entries that scans step over
 * @param bytes space that dead values take
 */
record Garbage(double entries, double bytes) {
  static final Garbage NONE = new Garbage(0, 0);

  Garbage plus(Garbage other) {
    return new Garbage(entries + other.entries, bytes + other.bytes);
  }
}
