package io.silkkv.raftsm.ratis.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The end of a connection that sends requests in frames. Confined to the channel's event loop. */
final class Calling extends Frames implements Wire {
  /** A peer that leaves so many unanswered is taken for gone. */
  static final int MAX_CALLS = 65_536;

  /** The high byte of the length of HTTP/2's first frame. */
  private static final byte HTTP2_SETTINGS = 0;

  private static final List<Refusal.Kind> REFUSALS = List.of(Refusal.Kind.values());

  private final Channel channel;
  private final CompletableFuture<IOException> ended = new CompletableFuture<>();
  private final IntObjectMap<CompletableFuture<byte[]>> calls = new IntObjectHashMap<>();
  private int nextCall;

  /** The peer has answered in HTTP/2. */
  static final class SpeaksHttp2 extends ProtocolException {
    private static final long serialVersionUID = 1;
  }

  Calling(Channel channel, int maxBodyBytes) {
    super(maxBodyBytes);
    this.channel = channel;
  }

  /** Completes with the cause, before the open calls fail. */
  CompletableFuture<IOException> ended() {
    return ended;
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // the number of the protocol
  public void send(Method method, Payload request, CompletableFuture<byte[]> answer) {
    if (calls.size() >= MAX_CALLS) {
      end(new IOException("the peer has left " + MAX_CALLS + " calls unanswered"));
    }
    if (ended.isDone()) {
      answer.completeExceptionally(ended.join());
      return;
    }
    int call = nextCall++;
    calls.put(call, answer);
    try {
      write(channel, call, method.ordinal(), request);
    } catch (RuntimeException | OutOfMemoryError failure) {
      end(new IOException("a request was not sent", failure));
    }
  }

  @Override
  void frame(Channel from, int call, int type, ByteBuffer body) throws IOException {
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    Refusal refusal = refusal(type, bytes);
    if (refusal != null && refusal.kind() == Refusal.Kind.STRANGER) {
      end(refusal);
      return;
    }
    CompletableFuture<byte[]> answer = calls.remove(call);
    if (answer == null) {
      throw new ProtocolException("the peer has answered call " + call + ", which is not open");
    } else if (refusal == null) {
      answer.complete(bytes);
    } else {
      answer.completeExceptionally(refusal);
    }
  }

  private static @Nullable Refusal refusal(int type, byte[] body) {
    if (type == ANSWER) {
      return null;
    }
    int kind = type - ANSWER - 1;
    return new Refusal(
        kind < REFUSALS.size() ? REFUSALS.get(kind) : Refusal.Kind.PLAIN, new String(body, UTF_8));
  }

  @Override
  void foreign(ChannelHandlerContext context, byte first) {
    end(first == HTTP2_SETTINGS ? new SpeaksHttp2() : new ProtocolException("it is no Raft port"));
  }

  @Override
  public boolean isFull() {
    return !channel.isWritable();
  }

  @Override
  public void close() {
    end(new IOException("this node has closed the connection"));
  }

  private void end(IOException cause) {
    if (ended.complete(cause)) {
      // Past TLS, which would wait until its last words have left.
      var _ = channel.isOpen() ? channel.pipeline().firstContext().close() : null;
      List<CompletableFuture<byte[]>> open = List.copyOf(calls.values());
      calls.clear();
      open.forEach(answer -> answer.completeExceptionally(cause));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    end(new IOException("the peer has closed the connection"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    end(new IOException(Throwables.getRootCause(failure).toString()));
  }
}
