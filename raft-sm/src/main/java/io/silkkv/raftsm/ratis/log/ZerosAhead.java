package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the open segment while its entries are small. A sync that leaves a file's length
 * alone needs no journal, and takes one request in place of three. But zeros double the bytes that
 * reach the disk, so they pay only while a sync has fewer bytes than the journal would write. Ratis
 * would write them ahead of all entries.
 *
 * <p>When entries do not fit, Ratis extends the file by their whole size, however many zeros are
 * left. Those zeros then move ahead of large entries, and every sync writes them anew, until this
 * class truncates them.
 *
 * <p>For the log's thread only, between two of its writes: Ratis must not see the length change
 * while it extends the file itself.
 */
final class ZerosAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ZerosAhead.class);

  /** One sync carries them all, and everybody waits for it. */
  static final int MIN_BYTES = 128 << 10;

  static final int MAX_BYTES = 256 << 10;

  /** Between those bounds, the zeros are for so many syncs. */
  private static final int SYNCS_SERVED = 16;

  /** Syncs of at most this much are small. It is what ext4's journal writes for a longer file. */
  private static final int SMALL_BYTES = 24 << 10;

  /** A larger sync counts as this much, so that one alone does not end the preallocation. */
  private static final int LARGE_BYTES = 4 * SMALL_BYTES;

  /** The syncs that the usual size stands for when it is averaged with new ones. */
  private static final int REMEMBERED = 7;

  /** A truncation is a request to the disk too, and costs about as much as writing this. */
  static final int TRUNCATION_BYTES = 256 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(MAX_BYTES).asReadOnlyBuffer();

  private final FileSystem files;
  private final Path segment;

  /**
   * What a sync has written to the segment.
   *
   * @param bytes for entries over zeros, an estimate
   * @param zeros those of them that lie ahead of the entries
   * @param extended whether it had to make a new length durable
   */
  record Written(long bytes, long zeros, boolean extended) {}

  private long length;

  /** The length that the last sync made durable. */
  private long syncedLength;

  /** By how much Ratis has extended the file for the present sync. */
  private long growth;

  /** Syncs since Ratis last extended the file. */
  private int syncs;

  /** The moving average of their size; 0 before Ratis first extends the file. */
  private long usualBytes;

  /** Where the entries ended when Ratis last extended the file. */
  private long entriesEnd = SegmentScan.FIRST_ENTRY;

  /** The zeros that followed them, less the estimate of what entries have overwritten since. */
  private long zerosLeft;

  /** Zeros that were written ahead of large entries since the last truncation. */
  private long wastedBytes;

  ZerosAhead(FileSystem files, Path segment) throws IOException {
    this.files = files;
    this.segment = segment;
    this.length = files.size(segment);
    this.syncedLength = length;
  }

  /**
   * A sync is about to begin. Ratis has made room for its entries, and writes them next. If that
   * has extended the file, zeros share the sync's commit of the journal.
   *
   * @return false when the segment has lost its name, as by a roll
   */
  boolean syncing() {
    long before = length;
    try {
      length = files.size(segment);
    } catch (IOException rolled) {
      return false;
    }
    growth = length - before;
    syncs++;
    if (growth > 0 && usualWith(growth, 1) <= SMALL_BYTES) {
      int bytes = (int) Math.min(MAX_BYTES, Math.max(MIN_BYTES, SYNCS_SERVED * usualBytes));
      var _ = change(file -> length += file.write(ZEROS.slice(0, bytes), length));
    }
    return true;
  }

  /** That sync has ended. */
  Written synced() {
    boolean extended = length != syncedLength;
    boolean preallocated = length > syncedLength + growth;
    syncedLength = length;
    if (growth <= 0) {
      long bytes = Math.min(usualBytes, zerosLeft);
      zerosLeft -= bytes;
      return new Written(bytes, 0, extended);
    }
    long end = entriesEnd;
    boolean read =
        change(file -> {
          // Also for small entries, or one later sync would have to skip a whole segment of
          // them.
          skipNewEntries(file);
          if (!preallocated) {
            truncateWaste(file);
          }
        });
    // The first time, the entries of earlier syncs were skipped too.
    usualBytes = usualWith(usualBytes == 0 ? growth : entriesEnd - end, syncs);
    syncs = 0;
    zerosLeft = read ? length - entriesEnd : 0;
    return new Written(growth + zerosLeft, zerosLeft, extended);
  }

  private long usualWith(long bytes, int count) {
    int weight = usualBytes == 0 ? 0 : REMEMBERED;
    return (weight * usualBytes + Math.min(bytes, (long) count * LARGE_BYTES)) / (weight + count);
  }

  private interface Change {
    void on(FileChannel file) throws IOException;
  }

  /**
   * Returns whether it worked. {@link FileSystem} writes to new files only, and would count these
   * cached reads as I/O.
   */
  private boolean change(Change change) {
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      change.on(file);
      return true;
    } catch (IOException failure) {
      // Costs speed only. If the disk is full or broken, the next entry says so.
      LOG.debug("cannot change the preallocation of {}", segment, failure);
      return false;
    }
  }

  private void skipNewEntries(FileChannel file) throws IOException {
    long from = entriesEnd;
    var in = CodedInputStream.newInstance(Channels.newInputStream(file.position(from)));
    while (entriesEnd < length) {
      int body = in.readUInt32();
      if (body == 0) {
        return;
      }
      in.skipRawBytes(body + SegmentScan.CHECKSUM_BYTES);
      entriesEnd = from + in.getTotalBytesRead();
    }
  }

  private void truncateWaste(FileChannel file) throws IOException {
    wastedBytes += length - entriesEnd;
    if (wastedBytes >= TRUNCATION_BYTES && onlyZerosFollow(file)) {
      file.truncate(entriesEnd);
      length = entriesEnd;
      wastedBytes = 0;
    }
  }

  /** A damaged length can look like the end of the entries. */
  private boolean onlyZerosFollow(FileChannel file) throws IOException {
    ByteBuffer part = ByteBuffer.allocate((int) Math.min(MAX_BYTES, length - entriesEnd));
    for (long at = entriesEnd; at < length; at += part.limit()) {
      int read = file.read(part.clear(), at);
      if (read <= 0 || !part.flip().equals(ZEROS.slice(0, read))) {
        return false;
      }
    }
    return true;
  }
}
