package io.silkkv.ops.bench.generator;

import io.silkkv.node.platform.config.NodeAddress;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A connection that speaks RESP2. One thread may send while another receives. */
public final class RespConnection implements Closeable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** A reply that is an error. */
  public record Refusal(String message) {}

  private final Socket socket;
  private final OutputStream out;
  private final DataInputStream in;

  public RespConnection(String endpoint, Duration deadline) throws IOException {
    NodeAddress address = NodeAddress.parse(endpoint);
    socket = new Socket(address.host(), address.port());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) deadline.toMillis());
    out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
  }

  /** The command may wait for {@link #flush}. */
  public void send(List<byte[]> words) throws IOException {
    out.write(header('*', words.size()));
    for (byte[] word : words) {
      out.write(header('$', word.length));
      out.write(word);
      out.write('\r');
      out.write('\n');
    }
  }

  private static byte[] header(char kind, int count) {
    return (kind + Integer.toString(count) + "\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  public void flush() throws IOException {
    out.flush();
  }

  /** Bytes, a list of replies, a {@link Refusal}, or else the text of the reply; "" for nil. */
  public Object receive() throws IOException {
    byte kind = in.readByte();
    StringBuilder text = new StringBuilder();
    for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
      text.append((char) next);
    }
    in.skipNBytes(1);
    String line = text.toString();
    if (kind != '$' && kind != '*') {
      return kind == '-' ? new Refusal(line) : line;
    }
    int count = Integer.parseInt(line);
    if (count < 0) {
      return "";
    } else if (kind == '*') {
      return receive(count);
    }
    byte[] value = new byte[count];
    in.readFully(value);
    in.skipNBytes(2);
    return value;
  }

  public List<Object> receive(int count) throws IOException {
    List<Object> replies = new ArrayList<>();
    while (replies.size() < count) {
      replies.add(receive());
    }
    return replies;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
