package io.silkkv.engine.reclaim;

/** How many bytes may be rewritten to remove {@link Garbage}. This bounds write amplification. */
enum Effort {
  /** Under writes, a compaction must free half of what it reads. */
  BUSY(0, 2),

  /** A delete may cost a page, as in a B-tree. A tenth of garbage is tolerated. */
  IDLE(4 << 10, 10),

  /** Writes are refused until space is freed, so the disk has nothing better to do. */
  DISK_FULL(4 << 10, 500);

  private final int writtenPerEntry;
  private final int writtenPerByte;

  Effort(int writtenPerEntry, int writtenPerByte) {
    this.writtenPerEntry = writtenPerEntry;
    this.writtenPerByte = writtenPerByte;
  }

  boolean pays(Garbage garbage, long rewrittenBytes) {
    return garbage.entries() * writtenPerEntry + garbage.bytes() * writtenPerByte >= rewrittenBytes;
  }
}
