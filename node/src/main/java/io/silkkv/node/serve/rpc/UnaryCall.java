package io.silkkv.node.serve.rpc;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call with a gRPC call of its own.
 *
 * @param <R> its response
 */
final class UnaryCall<R> extends PendingCall {
  private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

  /** As {@link PendingCall} takes them. */
  record Times(long arrivalNanos, long deadlineNanos, long socketNanos, boolean backlog) {}

  private final StreamObserver<R> out;
  private final Function<StreamReply, R> response;
  private final ReplyMemory replies;
  private final boolean backlog;

  UnaryCall(
      StreamCall call,
      Times times,
      StreamObserver<R> out,
      Function<StreamReply, R> response,
      ReplyMemory replies) {
    super(
        call, replies.account(), times.arrivalNanos(), times.deadlineNanos(), times.socketNanos());
    this.out = out;
    this.response = response;
    this.replies = replies;
    this.backlog = times.backlog();
  }

  @Override
  public boolean hadBacklog() {
    return backlog;
  }

  @Override
  protected void deliver(StreamReply.Builder answer) {
    ReplyMemory.Reserved reply = replies.reserve(this, answer);
    if (!isWrite()) {
      send(reply);
      return;
    }
    try {
      // Not on the thread that applies the log.
      replies.loop().execute(() -> send(reply));
    } catch (RejectedExecutionException e) {
      // The loops end after the server: the client has been told by the end of its connection.
      LOG.debug("a write was answered after the node's connections had ended", e);
    }
  }

  private void send(ReplyMemory.Reserved reserved) {
    StreamReply reply = reserved.reply();
    try {
      if (reply.hasError()) {
        out.onError(KvErrors.toStatus(reply.getError()));
      } else {
        out.onNext(response.apply(reply));
        out.onCompleted();
      }
    } finally {
      replies.sent(List.of(reserved));
    }
  }
}
