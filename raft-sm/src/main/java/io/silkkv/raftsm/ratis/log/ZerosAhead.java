package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the open segment while its entries are small. A sync that leaves a file's length
 * alone needs no journal, and takes half the time. But zeros double the bytes that reach the disk,
 * so they pay only where they serve many syncs. Ratis would write them ahead of all entries.
 *
 * <p>For the log's thread only, between two of its writes: Ratis must not see the length change
 * while it extends the file itself.
 */
final class ZerosAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ZerosAhead.class);

  /** One sync carries them all, and everybody waits for it. */
  static final int BYTES = 128 << 10;

  /** A sync of at most this much is small. */
  static final int SMALL_BYTES = BYTES / 16;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BYTES).asReadOnlyBuffer();

  private final FileSystem files;
  private final Path segment;

  /** Its length after the last sync. Ratis extends it only by what does not fit. */
  private long knownBytes;

  ZerosAhead(FileSystem files, Path segment) throws IOException {
    this.files = files;
    this.segment = segment;
    this.knownBytes = files.size(segment);
  }

  /**
   * A sync has ended.
   *
   * @return false when the segment has lost its name, as by a roll
   */
  boolean synced() throws IOException {
    long bytes;
    try {
      bytes = files.size(segment);
    } catch (NoSuchFileException rolled) {
      return false;
    }
    long grown = bytes - knownBytes;
    knownBytes = bytes;
    if (grown > 0 && grown <= SMALL_BYTES) {
      appendZeros();
    }
    return true;
  }

  /** The length of the segment, with its zeros. */
  long length() {
    return knownBytes;
  }

  /** Appending cannot touch an entry. {@link FileSystem} appends to new files only. */
  private void appendZeros() {
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.APPEND)) {
      knownBytes += file.write(ZEROS.duplicate());
    } catch (IOException failure) {
      // Costs speed only. If the disk is full or broken, the next entry says so.
      LOG.debug("cannot preallocate {}", segment, failure);
    }
  }
}
