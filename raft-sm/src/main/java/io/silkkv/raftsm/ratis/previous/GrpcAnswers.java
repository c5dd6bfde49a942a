package io.silkkv.raftsm.ratis.previous;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.silkkv.raftsm.ratis.net.Greeting;
import io.silkkv.raftsm.ratis.net.Identity;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.ratis.net.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of one gRPC call. A refusal ends it, as such a peer expects. Thread-safe;
 * the monitor keeps the users of the call apart.
 */
final class GrpcAnswers extends ServerCall.Listener<byte[]> {
  /** Requests that are read before the first is answered, as many as a leader sends ahead. */
  private static final int WINDOW = 8;

  private final Method method;
  private final ServerCall<byte[], byte[]> call;
  private final Greeting caller;
  private final Identity identity;
  private final Session session;

  @GuardedBy("this")
  private int unanswered;

  @GuardedBy("this")
  private boolean greeted;

  @GuardedBy("this")
  private boolean halfClosed;

  @GuardedBy("this")
  private boolean closed;

  private GrpcAnswers(
      Method method,
      ServerCall<byte[], byte[]> call,
      Greeting caller,
      Identity identity,
      Session session) {
    this.method = method;
    this.call = call;
    this.caller = caller;
    this.identity = identity;
    this.session = session;
  }

  static GrpcAnswers start(
      Method method,
      ServerCall<byte[], byte[]> call,
      Metadata headers,
      Identity identity,
      Session session) {
    call.request(WINDOW);
    return new GrpcAnswers(method, call, GrpcProtocol.greeting(headers), identity, session);
  }

  @Override
  public void onMessage(byte[] request) {
    synchronized (this) {
      if (closed) {
        return;
      }
      unanswered++;
    }
    try {
      identity.admitCaller(caller);
      var _ = session.answer(method, ByteBuffer.wrap(request)).whenComplete(this::reply);
    } catch (IOException | RuntimeException failure) {
      refuse(failure);
    }
  }

  private synchronized void reply(Payload answer, @Nullable Throwable failure) {
    if (failure != null) {
      refuse(failure);
    } else if (!closed) {
      if (!greeted) {
        greeted = true;
        call.sendHeaders(GrpcProtocol.headers(identity.greeting()));
      }
      call.sendMessage(answer.toArray());
      call.request(1);
      unanswered--;
      closeIfDone();
    }
  }

  private synchronized void refuse(Throwable failure) {
    close(GrpcProtocol.status(Refusal.of(failure)));
  }

  @Override
  public synchronized void onHalfClose() {
    halfClosed = true;
    closeIfDone();
  }

  @GuardedBy("this")
  private void closeIfDone() {
    if (halfClosed && unanswered == 0) {
      close(Status.OK);
    }
  }

  @GuardedBy("this")
  private void close(Status status) {
    if (!closed) {
      closed = true;
      call.close(status, new Metadata());
    }
  }

  @Override
  public void onCancel() {
    synchronized (this) {
      closed = true;
    }
    session.close();
  }

  @Override
  public void onComplete() {
    session.close();
  }
}
