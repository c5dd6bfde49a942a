package io.silkkv.node.net.transport;

import io.grpc.Context;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * Reserves memory for each call and message of a connection before gRPC buffers it, and ends the
 * calls that get none. gRPC's flow control is no bound: it gives each call a window of its own, and
 * refills it while a message is incomplete. Confined to the channel's event loop.
 */
final class InboundFrames extends Http2FrameListenerDecorator {
  /** Refusals have no flow control; a client that leaves this much of them unread is evicted. */
  private static final long UNREAD_BYTES = 256 << 10;

  /** Tells the pings of {@link SocketWait} from gRPC's own. */
  private static final long PING = 0x5349_4C4B_5741_4954L;

  private final Http2ConnectionHandler http2;
  private final ClientConnection connection;

  /** By HTTP/2 stream id. */
  private final Map<Integer, InboundCall> calls = new HashMap<>();

  private InboundFrames(Http2ConnectionHandler http2, ClientConnection connection) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.connection = connection;
  }

  /** Steps between the HTTP/2 decoder and gRPC. */
  static InboundFrames watch(Http2ConnectionHandler http2, ClientConnection connection) {
    InboundFrames frames = new InboundFrames(http2, connection);
    http2.decoder().frameListener(frames);
    http2
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                frames.forget(stream.id());
              }
            });
    return frames;
  }

  int openCalls() {
    return calls.size();
  }

  /** Whether a message was unfinished for the whole round that ends. */
  boolean endRound() {
    boolean stalled = false;
    for (InboundCall call : calls.values()) {
      stalled |= call.endRound();
    }
    return stalled;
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
    if (calls.containsKey(id) || http2.connection().stream(id).isHeadersSent()) {
      throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "a request has no trailers");
    }
    InboundCall call = new InboundCall(connection);
    calls.put(id, call);
    connection.identify(headers);
    if (!call.open()) {
      refuse(context, id, call.overloaded());
      return;
    }
    Context opening = call.context();
    Context before = opening.attach();
    try {
      super.onHeadersRead(context, id, headers, parent, weight, exclusive, padding, last);
    } finally {
      opening.detach(before);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    if (connection.socketWait().pings()) {
      // Netty flushes at the end of the read.
      var _ = http2.encoder().writePing(context, false, PING, context.newPromise());
    }
    int bytes = data.readableBytes();
    InboundCall call = calls.get(id);
    if (call == null || (bytes == 0 && !last)) {
      return bytes + padding;
    }
    if (!call.receive(data)) {
      // To gRPC the client has cancelled, so it drops what it has of the call.
      super.onRstStreamRead(context, id, Http2Error.CANCEL.code());
      refuse(context, id, call.overloaded());
      return bytes + padding;
    }
    // A slice would keep the socket's whole read buffer alive.
    ByteBuf copy = context.alloc().buffer(bytes, bytes).writeBytes(data);
    try {
      return super.onDataRead(context, id, copy, padding, last);
    } finally {
      copy.release();
    }
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
    if (data == PING) {
      connection.socketWait().pingAnswered();
    } else {
      super.onPingAckRead(context, data);
    }
  }

  private void forget(int id) {
    InboundCall call = calls.remove(id);
    if (call != null) {
      call.close();
    }
  }

  /** Ends a call with an error. What the client still sends of it is dropped. */
  private void refuse(ChannelHandlerContext context, int id, ErrorDetail error) {
    forget(id);
    Http2Stream stream = http2.connection().stream(id);
    if (http2.encoder().flowController().hasFlowControlled(stream)) {
      // Trailers cannot overtake replies. Clients take this reset for RESOURCE_EXHAUSTED.
      var _ =
          http2.resetStream(context, id, Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
    } else {
      Http2Headers trailers = trailers(error, stream.isHeadersSent());
      var _ = http2.encoder().writeHeaders(context, id, trailers, 0, true, context.newPromise());
    }
    context.flush();
    if (context.channel().isOpen() && context.channel().bytesBeforeWritable() > UNREAD_BYTES) {
      connection.evict();
    }
  }

  private static Http2Headers trailers(ErrorDetail error, boolean headersSent) {
    Http2Headers trailers = new DefaultHttp2Headers();
    if (!headersSent) {
      trailers.status("200").set("content-type", "application/grpc");
    }
    com.google.rpc.Status status = KvErrors.toProto(error);
    return trailers
        .setInt("grpc-status", status.getCode())
        .set("grpc-message", status.getMessage())
        .set("grpc-status-details-bin", Base64.getEncoder().encodeToString(status.toByteArray()));
  }
}
