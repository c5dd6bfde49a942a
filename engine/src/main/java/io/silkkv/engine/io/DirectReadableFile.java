package io.silkkv.engine.io;

import io.silkkv.engine.io.IoCounters.Direction;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads past the page cache: whole units around what is wanted, at most 128 KiB per request, or 256
 * KiB for background work, into a pooled buffer, and from there what is wanted. Counts the whole
 * units, for those the device moved. Thread-safe.
 */
final class DirectReadableFile implements ReadableFile {
  private final Path file;
  private final DirectReads reads;
  private final long size;
  private final AlignedBuffers buffers;
  private final IoCounters counters;

  DirectReadableFile(
      Path file, DirectReads reads, long size, AlignedBuffers buffers, IoCounters counters) {
    this.file = file;
    this.reads = reads;
    this.size = size;
    this.buffers = buffers;
    this.counters = counters;
  }

  @Override
  public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
    if (offset < 0 || target.remaining() > size - offset) {
      throw new EOFException(
          file
              + " ends at "
              + size
              + "; wanted "
              + target.remaining()
              + " bytes from offset "
              + offset);
    }
    boolean large = why.isThrottled() && target.remaining() > AlignedBuffers.BUFFER_BYTES;
    ByteBuffer buffer = large ? buffers.takeLarge() : buffers.takeForRead();
    try {
      for (long at = offset; target.hasRemaining(); ) {
        at += readSome(at, target, buffer, why);
      }
    } finally {
      if (large) {
        buffers.giveLarge(buffer);
      } else {
        buffers.giveAfterRead(buffer);
      }
    }
  }

  /** One request; returns how many bytes of it went to the target. */
  private int readSome(long offset, ByteBuffer target, ByteBuffer buffer, IoClass why)
      throws IOException {
    int padding = (int) (offset & (reads.unit() - 1));
    int wanted = Math.min(target.remaining(), buffer.capacity() - padding);
    buffer.clear().limit(AlignedBuffers.roundUp(padding + wanted, reads.unit()));
    reads.readAtLeast(padding + wanted, buffer, offset - padding);
    counters.add(why, Direction.READ, buffer.position());
    target.put(buffer.limit(padding + wanted).position(padding));
    return wanted;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void close() throws IOException {
    reads.close();
  }
}
