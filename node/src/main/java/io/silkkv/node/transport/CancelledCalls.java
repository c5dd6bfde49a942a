package io.silkkv.node.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Hides from gRPC the calls whose cancellation lies behind them in the socket. To begin a call
 * costs as much as several puts. A loop that is slower than its callers' timeouts would do nothing
 * else, and so never catch up.
 *
 * <p>So if a read is late, the frames of the calls that it opens wait for its end. The size of a
 * read bounds them. Confined to the channel's event loop.
 */
final class CancelledCalls extends Http2FrameListenerDecorator {
  private static final long NO_STREAM = Long.MAX_VALUE;

  private interface Delivery {
    /** Returns the bytes that flow control gets back at once. */
    int run() throws Http2Exception;
  }

  private record Frame(ChannelHandlerContext context, int streamId, Delivery delivery) {}

  private final Http2ConnectionHandler http2;
  private final BooleanSupplier late;
  private final Queue<Frame> held = new ArrayDeque<>(0);

  /** The frames of this stream and all later ones are held. */
  private long firstHeld = NO_STREAM;

  private CancelledCalls(Http2ConnectionHandler http2, BooleanSupplier late) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.late = late;
  }

  /**
   * Steps between the HTTP/2 decoder and its listener.
   *
   * @param late whether the bytes of the present read have waited in the socket
   */
  static CancelledCalls watch(Http2ConnectionHandler http2, BooleanSupplier late) {
    CancelledCalls calls = new CancelledCalls(http2, late);
    http2.decoder().frameListener(calls);
    return calls;
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int parent,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    if (id < firstHeld && !late.getAsBoolean()) {
      super.onHeadersRead(context, id, headers, parent, weight, exclusive, padding, last);
      return;
    }
    firstHeld = Math.min(firstHeld, id);
    Delivery delivery =
        () -> {
          super.onHeadersRead(context, id, headers, parent, weight, exclusive, padding, last);
          return 0;
        };
    held.add(new Frame(context, id, delivery));
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    if (id < firstHeld) {
      return super.onDataRead(context, id, data, padding, last);
    }
    ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
    held.add(new Frame(context, id, () -> super.onDataRead(context, id, copy, padding, last)));
    return 0;
  }

  /** Passes on the frames of the streams that are still open. */
  void endRead() {
    firstHeld = NO_STREAM;
    for (Frame frame = held.poll(); frame != null; frame = held.poll()) {
      // A stream that has closed has returned its bytes to flow control.
      Http2Stream stream = http2.connection().stream(frame.streamId());
      try {
        if (stream != null) {
          http2.decoder().flowController().consumeBytes(stream, frame.delivery().run());
        }
      } catch (Http2Exception failure) {
        http2.onError(frame.context(), false, failure);
      }
    }
  }
}
