package io.silkkv.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a large reply piece by piece, so that others can be served in between. */
final class ReplyWriter {
  private final boolean resp3;

  /** The rest of each aggregate that has begun, innermost first. */
  private final Deque<Iterator<Reply>> open = new ArrayDeque<>();

  /** The rest of a bulk string that has begun. */
  private @Nullable ByteBuf body;

  ReplyWriter(Reply reply, boolean resp3) {
    this.resp3 = resp3;
    open.push(List.of(reply).iterator());
  }

  /** Fills the buffer. Returns whether the reply has ended. */
  boolean writeTo(ByteBuf out) {
    while (!open.isEmpty() && out.writableBytes() > Reply.ELEMENT_BYTES) {
      if (body != null) {
        writeBody(body, out);
      } else if (open.element().hasNext()) {
        begin(open.element().next(), out);
      } else {
        open.pop();
      }
    }
    return open.isEmpty();
  }

  private void begin(Reply reply, ByteBuf out) {
    boolean fits = reply.size() <= out.writableBytes();
    if (!fits && reply instanceof Reply.Aggregate aggregate) {
      aggregate.writeHead(out, resp3);
      open.push(aggregate.elements().iterator());
    } else if (!fits && reply instanceof Reply.Bulk bulk) {
      body = Unpooled.wrappedBuffer(Bytes.of(bulk.writeHead(out, resp3)));
    } else {
      reply.write(out, resp3);
    }
  }

  private void writeBody(ByteBuf rest, ByteBuf out) {
    out.writeBytes(rest, Math.min(rest.readableBytes(), out.writableBytes() - 2));
    if (!rest.isReadable()) {
      out.writeByte('\r').writeByte('\n');
      body = null;
    }
  }
}
