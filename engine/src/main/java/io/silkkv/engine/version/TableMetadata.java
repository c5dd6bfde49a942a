package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.sstable.SSTableProperties;
import io.silkkv.engine.sstable.SSTableReader;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * What the manifest knows of a table file.
 *
 * @param number number in its name
 * @param fileBytes size on disk
 * @param entries number of entries
 * @param deletions how many of them are deletions
 * @param smallestSequence oldest sequence in it
 * @param largestSequence newest sequence in it
 * @param smallest first user key; what the file holds before it is not part of the table any more
 * @param largest last user key
 * @param createdSeconds when its oldest data was flushed, in seconds since 1970; 0 when unknown
 * @param rawBytes bytes of all its keys and values, in blob files too, before compression; 0 when
 *     unknown
 * @param ranges its range deletions
 * @param blobs the blob files that it refers to, by slot
 */
public record TableMetadata(
    long number,
    long fileBytes,
    long entries,
    long deletions,
    long smallestSequence,
    long largestSequence,
    Slice smallest,
    Slice largest,
    long createdSeconds,
    long rawBytes,
    Ranges ranges,
    List<BlobFileUsage> blobs) {

  /**
   * What the range deletions of a table mean to the tree. First and last key of the table include
   * them.
   *
   * @param count how many there are
   * @param behindEnd whether the last key of the table is only the end of a range, and not in it
   * @param coveredBytes size of the deeper tables that were all deleted when the table was written
   */
  public record Ranges(long count, boolean behindEnd, long coveredBytes) {
    /** None. */
    public static final Ranges NONE = new Ranges(0, false, 0);
  }

  public TableMetadata {
    blobs = List.copyOf(blobs);
    if (smallest.compareTo(largest) > 0) {
      throw new IllegalArgumentException("SST file " + number + " starts after its end");
    }
  }

  /** What the manifest should know of a table with these properties. */
  public static TableMetadata of(
      long number, SSTableProperties table, long createdSeconds, long coveredBytes) {
    RangeDeletions ranges = table.ranges();
    Slice smallest = smallest(table);
    Slice largest = table.largest();
    long smallestSequence = table.smallestSequence();
    long largestSequence = table.largestSequence();
    boolean behindEnd = false;
    if (!ranges.isEmpty()) {
      behindEnd = ranges.end().compareTo(largest) > 0;
      largest = behindEnd ? ranges.end() : largest;
      smallestSequence = Math.min(smallestSequence, ranges.smallestSequence());
      largestSequence = Math.max(largestSequence, ranges.largestSequence());
    }
    return new TableMetadata(
        number,
        table.fileBytes(),
        table.entries(),
        table.deletions(),
        smallestSequence,
        largestSequence,
        smallest,
        largest,
        createdSeconds,
        table.rawKeyBytes() + table.rawValueBytes(),
        new Ranges(ranges.size(), behindEnd, coveredBytes),
        List.of());
  }

  /** The first key that a table with these properties says something about. */
  static Slice smallest(SSTableProperties table) {
    RangeDeletions ranges = table.ranges();
    return !ranges.isEmpty() && ranges.start().compareTo(table.smallest()) < 0
        ? ranges.start()
        : table.smallest();
  }

  /**
   * This file when what lies before a key is not part of the table any more. Its statistics stay
   * those of the whole file.
   */
  TableMetadata from(Slice key) {
    return new TableMetadata(
        number,
        fileBytes,
        entries,
        deletions,
        smallestSequence,
        largestSequence,
        key,
        largest,
        createdSeconds,
        rawBytes,
        ranges,
        blobs);
  }

  /** This table under another name, with its blob files under other names. */
  public TableMetadata renumbered(long other, LongUnaryOperator blobNumbers) {
    return with(
        other,
        rawBytes,
        blobs.stream()
            .map(each -> each.withNumber(blobNumbers.applyAsLong(each.number())))
            .toList());
  }

  TableMetadata with(long other, long raw, List<BlobFileUsage> shares) {
    return new TableMetadata(
        other,
        fileBytes,
        entries,
        deletions,
        smallestSequence,
        largestSequence,
        smallest,
        largest,
        createdSeconds,
        raw,
        ranges,
        shares);
  }

  /** Its share of a blob file that it refers to. */
  public BlobFileUsage share(long blobFile) {
    return blobs.stream().filter(share -> share.number() == blobFile).findFirst().orElseThrow();
  }

  /** What a reader of the file has to be told. */
  public SSTableReader.Listing listing() {
    return new SSTableReader.Listing(
        largestSequence, blobs.stream().map(BlobFileUsage::number).toList());
  }

  /** Size of the file and of the values that it refers to. */
  public long dataBytes() {
    long bytes = fileBytes;
    for (BlobFileUsage share : blobs) {
      bytes += share.liveBytes();
    }
    return bytes;
  }

  /** What compression leaves of a byte of its keys and values; at most 1. */
  public double storedPerRawByte() {
    long stored = dataBytes();
    return stored >= rawBytes ? 1 : (double) stored / rawBytes;
  }

  /** Its size before compression, without blob files: the work of a rewrite. */
  public long uncompressedBytes() {
    return (long) (fileBytes / storedPerRawByte());
  }

  /** Of a table that was just written: its own blob file, which alone is younger than it. */
  Optional<BlobFileUsage> ownBlobs() {
    return blobs.stream().filter(share -> share.number() > number).findFirst();
  }

  /** Of a table that was just written: the size of its file and of its own blob file. */
  public long writtenBytes() {
    return fileBytes + ownBlobs().map(BlobFileUsage::fileBytes).orElse(0L);
  }

  /** Whether the table deletes anything. */
  public boolean hasDeletions() {
    return deletions > 0 || ranges.count > 0;
  }

  /**
   * Whether tombstones are so many percent of its entries, or its range tombstones cover so many
   * percent of its size.
   */
  public boolean isDense(int percent) {
    long covered = ranges.coveredBytes;
    return (deletions > 0 && deletions * 100.0 >= (double) entries * percent)
        || (covered > 0 && covered * 100.0 >= (double) fileBytes * percent);
  }

  /** Whether all keys of this table are before a key. */
  public boolean endsBefore(Slice key) {
    int order = largest.compareTo(key);
    return order < 0 || (order == 0 && ranges.behindEnd);
  }

  /** Whether the key range of this table overlaps {@code [from, to]}. */
  public boolean overlaps(Slice from, Slice to) {
    return smallest.compareTo(to) <= 0 && !endsBefore(from);
  }

  /** Whether a key lies in the range of this table. */
  public boolean covers(Slice key) {
    return overlaps(key, key);
  }
}
