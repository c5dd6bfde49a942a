package io.silkkv.raftsm.history;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A record as it is stored; see {@link HistoryFile}.
 *
 * @param bytes its header and the record
 */
record HistoryBlock(long after, long upTo, ByteBuffer bytes) {
  static final int HEADER_BYTES = 24;
  private static final int CHECKED_FROM = 4;

  static HistoryBlock of(HistoryRecord record) {
    int length = record.getSerializedSize();
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + length);
    bytes.putInt(0).putInt(length).putLong(record.getAfter()).putLong(record.getUpTo());
    try {
      record.writeTo(CodedOutputStream.newInstance(bytes.array(), HEADER_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException("a record is longer than it says", e);
    }
    bytes.rewind().putInt(0, checksum(bytes));
    return new HistoryBlock(record.getAfter(), record.getUpTo(), bytes);
  }

  /** The size of the block whose header is at an index. */
  static long sizeAt(ByteBuffer bytes, int index) {
    return HEADER_BYTES + Integer.toUnsignedLong(bytes.getInt(index + CHECKED_FROM));
  }

  /** Null when the bytes are damaged. */
  static @Nullable HistoryBlock read(ByteBuffer bytes) {
    return bytes.getInt(0) == checksum(bytes)
        ? new HistoryBlock(bytes.getLong(8), bytes.getLong(16), bytes)
        : null;
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(CHECKED_FROM, bytes.limit() - CHECKED_FROM));
    return (int) crc.getValue();
  }

  int size() {
    return bytes.limit();
  }

  HistoryRecord record() {
    try {
      return HistoryRecord.parseFrom(bytes.slice(HEADER_BYTES, size() - HEADER_BYTES));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException("a record with a good checksum cannot be read", e);
    }
  }
}
