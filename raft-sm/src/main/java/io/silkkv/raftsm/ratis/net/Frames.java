package io.silkkv.raftsm.ratis.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;
import jdk.net.ExtendedSocketOptions;

/**
 * One end of the Raft port's protocol. The end that connects sends requests, and the other answers
 * each, in any order. Numbers are big-endian.
 *
 * <pre>
 * direction = "SILK" frame*
 * frame     = bodyLength:i32 call:i32 type:u8 body
 * </pre>
 *
 * An answer repeats the number of its call. The type of a request is the ordinal of its {@link
 * Method}. That of an answer is 0, or 1 + the ordinal of a {@link Refusal.Kind}; a refusal's body
 * is its reason in UTF-8.
 *
 * <p>Confined to the channel's event loop.
 */
abstract class Frames extends ByteToMessageDecoder {
  static final int ANSWER = 0;

  /** For the connection, TLS and the greeting. */
  static final int GREETING_SECONDS = 10;

  private static final int MAGIC = 0x53494C4B;
  private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

  /** The limit of the first frame, whose sender is not admitted yet. */
  private static final int GREETING_BYTES = 4096;

  private static final int KEEPALIVE_SECONDS = 60;

  private final int maxBodyBytes;

  /** That of the next frame; 0 before the magic. */
  private int bodyLimit;

  private boolean wroteMagic;

  Frames(int maxBodyBytes) {
    this.maxBodyBytes = maxBodyBytes;
  }

  /**
   * @param body valid only until this returns
   */
  abstract void frame(Channel channel, int call, int type, ByteBuffer body) throws IOException;

  /** The other end speaks another protocol. Must take this handler out, or close the channel. */
  abstract void foreign(ChannelHandlerContext context, byte first) throws IOException;

  /** Lets TCP find out that the machine at the other end of an idle connection has gone. */
  static void keepAlive(Channel channel) {
    channel.config().setOption(EpollChannelOption.SO_KEEPALIVE, true);
    channel
        .config()
        .setOption(
            Epoll.isAvailable()
                ? EpollChannelOption.TCP_KEEPIDLE
                : NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
            KEEPALIVE_SECONDS);
  }

  @Override
  protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> none)
      throws IOException {
    if (!context.channel().isActive()) {
      in.skipBytes(in.readableBytes());
    } else if (bodyLimit > 0) {
      readFrame(context.channel(), in);
    } else if (in.readableBytes() >= Integer.BYTES) {
      if (in.getInt(in.readerIndex()) == MAGIC) {
        in.skipBytes(Integer.BYTES);
        bodyLimit = GREETING_BYTES;
      } else {
        foreign(context, in.getByte(in.readerIndex()));
      }
    }
  }

  private void readFrame(Channel channel, ByteBuf in) throws IOException {
    if (in.readableBytes() < HEADER_BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 0 || length > bodyLimit) {
      throw new ProtocolException("a frame has " + length + " bytes; the limit is " + bodyLimit);
    }
    if (in.readableBytes() >= HEADER_BYTES + length) {
      int call = in.skipBytes(Integer.BYTES).readInt();
      int type = in.readUnsignedByte();
      ByteBuffer body = in.nioBuffer(in.readerIndex(), length);
      in.skipBytes(length);
      bodyLimit = maxBodyBytes;
      frame(channel, call, type, body);
    }
  }

  /** A write that fails reaches {@link #exceptionCaught}. */
  final void write(Channel channel, int call, int type, Payload body) {
    int length = body.size();
    ByteBuf out = channel.alloc().ioBuffer(Integer.BYTES + HEADER_BYTES + length);
    if (!wroteMagic) {
      out.writeInt(MAGIC);
      wroteMagic = true;
    }
    int start = out.writeInt(length).writeInt(call).writeByte(type).writerIndex();
    body.writeTo(out.internalNioBuffer(start, length));
    var _ = channel.writeAndFlush(out.writerIndex(start + length), channel.voidPromise());
  }
}
