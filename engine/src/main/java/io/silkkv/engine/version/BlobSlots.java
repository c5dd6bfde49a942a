package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.sstable.BlobReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** Gives a slot to each blob file that a new table refers to, and counts. Not thread-safe. */
public final class BlobSlots {
  private static final class Slot {
    final int index;
    long liveBytes;

    Slot(int index) {
      this.index = index;
    }
  }

  /** By file number, in the order of the slots. */
  private final Map<Long, Slot> slots = new LinkedHashMap<>();

  /** What the values have more than their references. */
  private long rawBytes;

  /** What the table stores for a reference that names its file by number. */
  public Slice store(BlobReference reference) {
    Slot slot = slots.computeIfAbsent(reference.file(), number -> new Slot(slots.size()));
    slot.liveBytes += reference.storedBytes();
    Slice stored = reference.inFile(slot.index).encode();
    rawBytes += reference.valueBytes() - stored.length();
    return stored;
  }

  /**
   * Adds the blob files to what is known of the finished table.
   *
   * @param files any share of the file of a number
   */
  public TableMetadata listIn(TableMetadata table, LongFunction<BlobFileUsage> files) {
    List<BlobFileUsage> shares = new ArrayList<>();
    slots.forEach((number, slot) -> shares.add(files.apply(number).withLiveBytes(slot.liveBytes)));
    return table.with(table.number(), table.rawBytes() + rawBytes, shares);
  }
}
