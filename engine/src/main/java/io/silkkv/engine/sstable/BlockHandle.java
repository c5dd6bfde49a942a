package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where a block lies.
 *
 * @param offset first byte of the block in the file
 * @param length bytes of the block without its trailer
 */
record BlockHandle(long offset, int length) {
  /** So that block and trailer fit an array. */
  static final int MAX_LENGTH = Integer.MAX_VALUE - 64;

  /** First byte after the block and its trailer. */
  long end() {
    return offset + length + SSTableFormat.TRAILER_BYTES;
  }

  /** This block in a file in which everything lies further on. */
  BlockHandle shifted(long by) {
    return new BlockHandle(offset + by, length);
  }

  /** The value of an index entry. */
  Slice encode() {
    byte[] bytes = new byte[2 * Varint.MAX_BYTES];
    return Slice.wrap(Arrays.copyOf(bytes, write(bytes, 0)));
  }

  /** Writes the handle and returns where it ends. */
  int write(byte[] target, int at) {
    return Varint.write(target, Varint.write(target, at, offset), length);
  }

  /**
   * The handle that a part of an array is.
   *
   * @throws IllegalArgumentException when the bytes are no handle
   */
  static BlockHandle decode(byte[] bytes, int from, int end) {
    long offset = 0;
    long length = 0;
    int at = from;
    int shift = 0;
    byte next = -1;
    for (; at < end && next < 0 && shift < Long.SIZE; shift += 7) {
      next = bytes[at++];
      offset |= (next & 0x7fL) << shift;
    }
    boolean complete = next >= 0;
    next = -1;
    shift = 0;
    for (; at < end && next < 0 && shift < Long.SIZE; shift += 7) {
      next = bytes[at++];
      length |= (next & 0x7fL) << shift;
    }
    if (!complete || next < 0 || at != end) {
      throw new IllegalArgumentException("not a block handle: " + (end - from) + " bytes");
    }
    return checked(offset, length);
  }

  /**
   * Takes a handle from a buffer.
   *
   * @throws IllegalArgumentException when there is none
   */
  static BlockHandle read(ByteBuffer bytes) {
    long offset = Varint.read(bytes);
    return checked(offset, Varint.readInt(bytes));
  }

  private static BlockHandle checked(long offset, long length) {
    if (offset < 0 || offset > Long.MAX_VALUE / 2 || length < 0 || length > MAX_LENGTH) {
      throw new IllegalArgumentException("not a block handle: " + length + " bytes at " + offset);
    }
    return new BlockHandle(offset, (int) length);
  }
}
