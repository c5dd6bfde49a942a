package io.silkkv.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages between the gateway and a {@link LuaProcess}; {@code pipe.lua} is the other end. The
 * two alternate, and the process begins with a result. The gateway writes RESP2.
 *
 * <pre>
 * request := [source]                         only compile
 *          | [source, sha, seed, [key*], [argument*]]
 * message := "C" value                        a command; the gateway sends its reply
 *          | "H" value                        a string; the gateway sends its SHA-1
 *          | "R" value                        a result; the gateway sends the next request
 *          | "S" value                        a syntax error; the same
 *          | "A" value                        why the script must write nothing; the same
 * value   := ("$" | "=" | "+" | "-" | ":" | "," | "(" | "_") count "\n" byte{count}     as in RESP3
 *          | ("*" | "%" | "~") count "\n" value{count}
 * </pre>
 *
 * <p>Blocks. Not thread-safe.
 */
final class LuaPipe {
  static final char COMMAND = 'C';
  static final char HASH = 'H';
  static final char SYNTAX_ERROR = 'S';
  static final char ABORTED = 'A';

  private static final int FORMAT_BYTES = "txt:".length();

  record Message(char tag, Reply value) {}

  private final DataInputStream in;
  private final OutputStream out;

  /** The size of the current message so far, as {@link Reply#size} counts it. */
  private long received;

  LuaPipe(InputStream in, OutputStream out) {
    this.in = new DataInputStream(in);
    this.out = out;
  }

  void send(Reply value) throws IOException {
    ByteBuf bytes = Unpooled.wrappedBuffer(new byte[Math.toIntExact(value.size())]).clear();
    // An error may quote an argument, and Lua cannot read a line with a zero byte.
    Reply readable =
        value instanceof Reply.Line line
            ? new Reply.Line(line.type(), line.text().replace('\0', ' '))
            : value;
    readable.write(bytes, false);
    out.write(bytes.array(), 0, bytes.writerIndex());
    out.flush();
  }

  /**
   * @param resp3 whether the client's protocol has doubles and big numbers
   */
  Message receive(boolean resp3) throws IOException {
    received = 0;
    return new Message((char) in.readUnsignedByte(), value(resp3));
  }

  private Reply value(boolean resp3) throws IOException {
    char type = (char) in.readUnsignedByte();
    int count = 0;
    for (int digit = in.readUnsignedByte(); digit != '\n'; digit = in.readUnsignedByte()) {
      count = 10 * count + digit - '0';
    }
    boolean aggregate = type == '*' || type == '%' || type == '~';
    received += Reply.ELEMENT_BYTES + (aggregate ? 0L : count);
    if (received > Reply.MAX_BYTES) {
      throw new ScriptAborted(
          "made a command or reply of over " + (Reply.MAX_BYTES >> 20) + " MiB");
    } else if (aggregate) {
      List<Reply> elements = new ArrayList<>();
      while (elements.size() < count) {
        elements.add(value(resp3));
      }
      return new Reply.Aggregate(type, elements);
    }
    byte[] bytes = new byte[count];
    in.readFully(bytes);
    String text = Bytes.text(bytes);
    return switch (type) {
      case '$' -> Reply.bulk(text);
      case '=' -> new Reply.Bulk(text.substring(FORMAT_BYTES), text.substring(0, FORMAT_BYTES));
      case ',', '(' -> resp3 ? new Reply.Line(type, text) : Reply.bulk(text);
      case '_' -> Reply.NIL;
      default -> new Reply.Line(type, text);
    };
  }
}
