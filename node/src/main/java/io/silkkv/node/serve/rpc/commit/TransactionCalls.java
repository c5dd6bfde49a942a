package io.silkkv.node.serve.rpc.commit;

import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.node.serve.transaction.Answer;
import io.silkkv.node.serve.transaction.Calls;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Takes the calls that transactions make into the request path. Thread-safe. */
public record TransactionCalls(
    Consumer<PendingCall> route, EventLoops threads, LongSupplier nanoTime) implements Calls {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Override
  public CompletableFuture<Answer> send(StreamCall call) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    long now = nanoTime.getAsLong();
    Consumer<StreamReply.Builder> answered = reply -> answer.complete(Answer.of(reply.build()));
    route.accept(PendingCall.own(call, now, now + TIMEOUT_NANOS, answered));
    return answer;
  }

  /** For an admitted call, on its event loop. */
  Calls.ForClient partsOf(PendingCall parent) {
    return new Parts(this, parent, threads.current());
  }

  private static final class Parts implements Calls.ForClient {
    private final TransactionCalls node;
    private final PendingCall parent;
    private final Executor loop;

    /** Whether an attempt has failed at a lock. Written on the loop. */
    private volatile boolean contended;

    Parts(TransactionCalls node, PendingCall parent, Executor loop) {
      this.node = node;
      this.parent = parent;
      this.loop = loop;
    }

    @Override
    public RequestHeader header() {
      return RequestHeader.newBuilder().setBackground(parent.header().getBackground()).build();
    }

    @Override
    public long ageNanos() {
      return node.nanoTime.getAsLong() - parent.arrivalNanos();
    }

    @Override
    public long waitBudgetNanos() {
      return LockWaits.waitBudgetNanos(parent, node.nanoTime.getAsLong());
    }

    @Override
    public Executor loop() {
      return loop;
    }

    @Override
    public CompletableFuture<Answer> send(StreamCall call) {
      if (parent.isAnswered() || !parent.hold()) {
        return CompletableFuture.completedFuture(
            new Answer.Failed(CallErrors.deadlineAlreadyPassed()));
      }
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      PendingCall part =
          new PendingCall(call, parent) {
            @Override
            protected void deliver(StreamReply.Builder reply) {
              if (hasTimeline()) {
                parent.endsWith(this);
              }
              answer.complete(Answer.of(reply.build()));
            }
          };
      // A deciding part may wait in any attempt, but it is never the first of one.
      if (call.getPart().getWait() && !call.getPart().getHoldsLocks()) {
        contended = true;
      }
      if (contended) {
        // The parent call ends with the timeline of its last part, and locks have cost all before
        // it.
        part.timeline().enter(Stage.LOCK, parent.arrivalNanos());
        part.timeline().enter(Stage.OTHER, node.nanoTime.getAsLong());
      }
      node.route.accept(part);
      return answer;
    }
  }
}
