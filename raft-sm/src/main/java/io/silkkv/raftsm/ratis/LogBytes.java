package io.silkkv.raftsm.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Gets at the bytes of log entries without copying them: an entry may be as large as a value, and
 * what is that large is expensive to collect.
 */
final class LogBytes extends ByteOutput {
  /** The last piece, when it is all of its array. */
  private byte @Nullable [] piece;

  private LogBytes() {}

  /** The bytes, which nobody may change. */
  static byte[] of(ByteString bytes) {
    LogBytes out = new LogBytes();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] whole = out.piece;
    return whole != null && whole.length == bytes.size() ? whole : bytes.toByteArray();
  }

  @Override
  public void write(byte value) {
    piece = null;
  }

  @Override
  public void write(byte[] value, int offset, int length) {
    piece = null;
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    piece = length == value.length ? value : null;
  }

  @Override
  public void write(ByteBuffer value) {
    piece = null;
  }

  @Override
  public void writeLazy(ByteBuffer value) {
    piece = null;
  }
}
