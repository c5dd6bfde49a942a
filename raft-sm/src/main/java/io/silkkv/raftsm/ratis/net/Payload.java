package io.silkkv.raftsm.ratis.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** The body of a request or an answer. It is encoded straight into the socket's buffer. */
public sealed interface Payload {
  int size();

  /**
   * @param out has room for exactly {@link #size} bytes
   */
  void writeTo(ByteBuffer out);

  default byte[] toArray() {
    byte[] bytes = new byte[size()];
    writeTo(ByteBuffer.wrap(bytes));
    return bytes;
  }

  /** One of SilkKV's own messages. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and never changed.
  record Bytes(byte[] bytes) implements Payload {
    @Override
    public int size() {
      return bytes.length;
    }

    @Override
    public void writeTo(ByteBuffer out) {
      out.put(bytes);
    }
  }

  /** One of Ratis' messages. */
  record Proto(MessageLite message) implements Payload {
    @Override
    public int size() {
      return message.getSerializedSize();
    }

    @Override
    public void writeTo(ByteBuffer out) {
      try {
        CodedOutputStream coded = CodedOutputStream.newInstance(out);
        message.writeTo(coded);
        coded.flush();
      } catch (IOException tooSmall) {
        throw new UncheckedIOException(tooSmall);
      }
    }
  }
}
