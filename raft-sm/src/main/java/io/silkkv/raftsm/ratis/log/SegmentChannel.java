package io.silkkv.raftsm.ratis.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channel through which Ratis writes an open segment. With its own, Ratis asks the kernel for
 * position and length at each entry, and writes as many zeros before it writes the entry. This one
 * writes each entry once, adds {@link ZerosAhead} where they pay, and counts the bytes of each
 * sync.
 *
 * <p>It has only the methods that Ratis calls. For the log's thread.
 */
public final class SegmentChannel extends FileChannel {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentChannel.class);

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(ZerosAhead.MAX_BYTES).asReadOnlyBuffer();

  /**
   * What a sync has written to the segment.
   *
   * @param zeros those of the bytes that lie ahead of the entries
   * @param extended whether it had to make a new length durable
   */
  record Written(long bytes, long zeros, boolean extended) {}

  private final FileChannel file;
  private final ZerosAhead ahead;

  /** Where the entries end. Only zeros follow, unless a write has failed. */
  private long position;

  private long syncedPosition;
  private long syncedLength;
  private Written lastSync = new Written(0, 0, false);

  /** Takes over a channel all of whose writes are synced. */
  public SegmentChannel(FileChannel file, ZerosAhead ahead) throws IOException {
    this.file = file;
    this.ahead = ahead;
    this.position = file.position();
    this.syncedPosition = position;
    this.syncedLength = file.size();
  }

  Written lastSync() {
    return lastSync;
  }

  /** A failure consumes nothing, or Ratis would write the consumed part again when it closes. */
  @Override
  public int write(ByteBuffer entries) throws IOException {
    ByteBuffer left = entries.slice();
    while (left.hasRemaining()) {
      int _ = file.write(left, position + left.position());
    }
    entries.position(entries.limit());
    position += left.limit();
    return left.limit();
  }

  @Override
  public void force(boolean metaData) throws IOException {
    long entries = position - syncedPosition;
    ahead.syncing(entries);
    boolean extended = position > syncedLength;
    int zeros = extended ? preallocate(ahead.bytes()) : 0;
    file.force(metaData);
    syncedPosition = position;
    syncedLength = Math.max(syncedLength, position + zeros);
    lastSync = new Written(entries + zeros, zeros, extended);
  }

  /** Returns how many zeros it has written. */
  private int preallocate(int bytes) {
    try {
      return bytes == 0 ? 0 : file.write(ZEROS.slice(0, bytes), position);
    } catch (IOException failure) {
      // Costs speed only. If the disk is full or broken, the sync or the next entry says so.
      LOG.debug("cannot preallocate a log segment", failure);
      return 0;
    }
  }

  @Override
  public long position() {
    return position;
  }

  /** Endless, so that Ratis never makes room. */
  @Override
  public long size() {
    return Long.MAX_VALUE;
  }

  /** Ratis cuts the zeros off as it closes the segment. */
  @Override
  public FileChannel truncate(long size) throws IOException {
    file.truncate(size);
    return this;
  }

  @Override
  protected void implCloseChannel() throws IOException {
    file.close();
  }

  @Override
  public FileChannel position(long next) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int write(ByteBuffer source, long at) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int read(ByteBuffer target) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int read(ByteBuffer target, long at) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel target) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long at, long count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileLock lock(long at, long size, boolean shared) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileLock tryLock(long at, long size, boolean shared) {
    throw new UnsupportedOperationException();
  }
}
