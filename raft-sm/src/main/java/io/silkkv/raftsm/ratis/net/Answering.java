package io.silkkv.raftsm.ratis.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft port's end of a connection. Confined to the channel's event loop. */
final class Answering extends Frames {
  private static final Logger LOG = LoggerFactory.getLogger(Answering.class);
  private static final List<Method> METHODS = List.of(Method.values());
  private static final byte HTTP2_PREFACE = 'P';

  /** A reason may quote a request. */
  private static final int MAX_REASON_CHARS = 1000;

  private final Endpoint endpoint;
  private final Supplier<Session> sessions;
  private @Nullable Caller caller;

  private record Caller(Greeting greeting, Session session) {}

  Answering(Endpoint endpoint, Supplier<Session> sessions) {
    super(endpoint.maxBodyBytes());
    this.endpoint = endpoint;
    this.sessions = sessions;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable closeIfSilent =
        () -> {
          if (caller == null && !context.isRemoved()) {
            var _ = context.close();
          }
        };
    var deadline = context.executor().schedule(closeIfSilent, GREETING_SECONDS, TimeUnit.SECONDS);
    var _ = context.channel().closeFuture().addListener(_ -> deadline.cancel(false));
  }

  @Override
  void foreign(ChannelHandlerContext context, byte first) throws IOException {
    if (first == HTTP2_PREFACE) {
      context.pipeline().addLast(endpoint.fallback().serve()).remove(this);
    } else {
      refuse(context.channel(), 0, new Refusal("this port is for Raft peers only"));
      var _ = context.close();
    }
  }

  @Override
  void frame(Channel channel, int call, int type, ByteBuffer body) {
    CompletableFuture<Payload> answer;
    try {
      answer = answer(type, body);
    } catch (IOException | RuntimeException failure) {
      answer = CompletableFuture.failedFuture(failure);
    }
    var _ = answer.whenComplete((payload, failure) -> reply(channel, call, payload, failure));
  }

  private CompletableFuture<Payload> answer(int type, ByteBuffer body) throws IOException {
    Identity identity = endpoint.identity();
    if (type >= METHODS.size()) {
      throw new Refusal(Refusal.Kind.UNKNOWN_METHOD, "this release has no method " + type);
    }
    Method method = METHODS.get(type);
    if (caller != null && method != Method.GREET) {
      identity.admitCaller(caller.greeting);
      return caller.session.answer(method, body);
    }
    if (caller != null || method != Method.GREET) {
      throw new Refusal("a connection begins with its only greeting");
    }
    Greeting greeting = Greeting.decode(body);
    identity.admitCaller(greeting);
    caller = new Caller(greeting, sessions.get());
    return CompletableFuture.completedFuture(identity.greeting().encode());
  }

  /** Any thread may call it. */
  private void reply(Channel channel, int call, Payload payload, @Nullable Throwable failure) {
    if (!channel.eventLoop().inEventLoop()) {
      try {
        channel.eventLoop().execute(() -> reply(channel, call, payload, failure));
      } catch (RejectedExecutionException stopped) {
        LOG.debug("the Raft port has closed before an answer", stopped);
      }
    } else if (failure == null) {
      write(channel, call, ANSWER, payload);
    } else {
      refuse(channel, call, Refusal.of(failure));
      if (caller == null) {
        var _ = channel.close();
      }
    }
  }

  @SuppressWarnings("EnumOrdinal") // the number of the protocol
  private void refuse(Channel channel, int call, Refusal refusal) {
    String reason = refusal.reason();
    byte[] text = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)).getBytes(UTF_8);
    write(channel, call, ANSWER + 1 + refusal.kind().ordinal(), new Payload.Bytes(text));
  }

  /** A peer that does not read its answers is not read either. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    if (caller != null) {
      caller.session.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    LOG.debug("the connection from {} has failed", context.channel().remoteAddress(), failure);
    var _ = context.close();
  }
}
