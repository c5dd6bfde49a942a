package io.silkkv.engine.io;

import io.silkkv.engine.io.IoCounters.Direction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Buffers writes into large requests, with direct I/O where that is possible. A request has 256
 * KiB, or ends with a write at a multiple of 32 KiB, so whoever writes such pieces chooses the
 * size. A device takes whole blocks only, so the last one is padded with zeros and the file is cut
 * to its length before it is synced. A crash in between leaves padding after the end of a file that
 * was not yet synced, where anything may be anyway. What follows a sync writes the padded block
 * again, with the same bytes at its beginning.
 *
 * <p>A device that is told to make bytes durable may answer no reads until it has. So a long file
 * is synced in steps: that takes longer all together, but a reader waits for a step and not for a
 * whole table. Not thread-safe.
 */
final class GatheringWritableFile implements WritableFile {
  /** A millisecond's work for a disk that writes 1 GB/s. */
  static final int SYNC_STEP_BYTES = 1 << 20;

  private static final int PIECE_BYTES = 32 << 10;

  private final Path file;
  private final UncachedChannel channel;
  private final AlignedBuffers buffers;
  private final IoClass why;
  private final IoCounters counters;

  /** Holds the bytes from {@link #flushed} to {@link #size}. */
  private final ByteBuffer buffer;

  /** Bytes that never have to be written again; whole blocks. */
  private long flushed;

  private long size;

  /** Bytes that the file holds; fewer than {@link #size} while the buffer is not written. */
  private long written;

  private boolean failed;
  private boolean closed;

  GatheringWritableFile(
      Path file,
      UncachedChannel channel,
      AlignedBuffers buffers,
      IoClass why,
      IoCounters counters) {
    this.file = file;
    this.channel = channel;
    this.buffers = buffers;
    this.why = why;
    this.counters = counters;
    this.buffer = buffers.takeLarge();
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    begin();
    int end = bytes.limit();
    while (bytes.position() < end) {
      int count = Math.min(end - bytes.position(), buffer.remaining());
      buffer.put(bytes.limit(bytes.position() + count));
      size += count;
      if (buffer.position() % PIECE_BYTES == 0) {
        long steps = flushed / SYNC_STEP_BYTES;
        writeBuffer(buffer.position());
        flushed = size;
        buffer.clear();
        if (flushed / SYNC_STEP_BYTES > steps) {
          syncWritten();
        }
      }
      bytes.limit(end);
    }
    failed = false;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void sync() throws IOException {
    begin();
    writeTail();
    syncWritten();
    failed = false;
  }

  private void syncWritten() throws IOException {
    channel.sync();
    counters.addSync(why);
  }

  /**
   * After a failed write or sync the system may have dropped the bytes and will report success the
   * next time, so nothing may follow.
   */
  private void begin() throws IOException {
    if (closed) {
      throw new IOException(file + " is closed");
    }
    if (failed) {
      throw new IOException("an earlier write or sync of " + file + " failed");
    }
    failed = true;
  }

  /** Writes what is in the buffer and not in the file. */
  private void writeTail() throws IOException {
    int tail = buffer.position();
    if (written == size) {
      return;
    }
    int padded =
        channel.wholeBlocks() ? AlignedBuffers.roundUp(tail, AlignedBuffers.ALIGNMENT) : tail;
    while (buffer.position() < padded) {
      buffer.put((byte) 0);
    }
    writeBuffer(padded);
    if (padded != tail) {
      channel.truncate(size);
    }
    buffer.clear().position(tail);
  }

  private void writeBuffer(int length) throws IOException {
    buffer.position(0).limit(length);
    channel.writeFully(buffer, flushed);
    counters.add(why, Direction.WRITE, length);
    written = size;
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    try {
      if (!failed) {
        failed = true;
        writeTail();
      }
    } finally {
      closed = true;
      buffers.giveLarge(buffer);
      channel.close();
    }
  }
}
