package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the open segment while its entries are small. A sync that leaves a file's length
 * alone needs no journal, and takes half the time. But zeros double the bytes that reach the disk,
 * so they pay only where they serve many syncs. Ratis would write them ahead of all entries.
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
  static final int BYTES = 128 << 10;

  /** A sync of at most this much is small. */
  private static final int SMALL_BYTES = BYTES / 16;

  /** A truncation is a request to the disk too, and costs about as much as writing this. */
  static final int TRUNCATION_BYTES = 256 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BYTES).asReadOnlyBuffer();

  private final FileSystem files;
  private final Path segment;

  /** The segment's length after the last sync. */
  private long length;

  private long writtenBytes;

  /** The length that the last sync made durable. */
  private long syncedLength;

  private boolean extended;

  /** Syncs since Ratis last extended the file, and the mean size of those before. */
  private int syncs;

  private long meanSyncBytes;

  /** Where the entries ended when Ratis last extended the file. */
  private long entriesEnd = SegmentScan.FIRST_ENTRY;

  /** Zeros that were written ahead of large entries since the last truncation. */
  private long wastedBytes;

  ZerosAhead(FileSystem files, Path segment) throws IOException {
    this.files = files;
    this.segment = segment;
    this.length = files.size(segment);
    this.syncedLength = length;
  }

  /**
   * A sync has ended.
   *
   * @return false when the segment has lost its name, as by a roll
   */
  boolean synced() throws IOException {
    long before = length;
    try {
      length = files.size(segment);
    } catch (NoSuchFileException rolled) {
      return false;
    }
    extended = length != syncedLength;
    syncedLength = length;
    syncs++;
    if (length > before) {
      long end = entriesEnd;
      writtenBytes += length - before;
      fitZeros(length - before <= SMALL_BYTES);
      meanSyncBytes = Math.min(SMALL_BYTES, (entriesEnd - end) / syncs);
      syncs = 0;
    } else {
      writtenBytes += meanSyncBytes;
    }
    return true;
  }

  /** Whether the last sync had to make a new length durable. */
  boolean extended() {
    return extended;
  }

  /**
   * The segment's growth in total, and what entries write over zeros; for small ones, an estimate.
   */
  long writtenBytes() {
    return writtenBytes;
  }

  /** {@link FileSystem} writes to new files only, and would count these cached reads as I/O. */
  private void fitZeros(boolean small) {
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      // Also for small entries, or one later sync would have to skip a whole segment of them.
      skipNewEntries(file);
      if (small) {
        length += file.write(ZEROS.duplicate(), length);
      } else {
        truncateWaste(file);
      }
      writtenBytes += length - entriesEnd;
    } catch (IOException failure) {
      // Costs speed only. If the disk is full or broken, the next entry says so.
      LOG.debug("cannot change the preallocation of {}", segment, failure);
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
    ByteBuffer part = ByteBuffer.allocate((int) Math.min(BYTES, length - entriesEnd));
    for (long at = entriesEnd; at < length; at += part.limit()) {
      int read = file.read(part.clear(), at);
      if (read <= 0 || !part.flip().equals(ZEROS.slice(0, read))) {
        return false;
      }
    }
    return true;
  }
}
