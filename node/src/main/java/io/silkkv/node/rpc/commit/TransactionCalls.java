package io.silkkv.node.rpc.commit;

import io.silkkv.node.latency.Stage;
import io.silkkv.node.rpc.call.CallRefusedException;
import io.silkkv.node.rpc.call.Failures;
import io.silkkv.node.rpc.call.Footprint;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.node.rpc.wait.LockWaits;
import io.silkkv.node.runtime.EventLoops;
import io.silkkv.node.transaction.Answer;
import io.silkkv.node.transaction.Calls;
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
  Calls.ForClient partsOf(PendingCall whole) {
    return new Parts(this, whole, threads.current());
  }

  private static final class Parts implements Calls.ForClient {
    private final TransactionCalls node;
    private final PendingCall whole;
    private final Executor loop;

    /** Whether an attempt has failed at a lock. Written on the loop. */
    private volatile boolean contended;

    Parts(TransactionCalls node, PendingCall whole, Executor loop) {
      this.node = node;
      this.whole = whole;
      this.loop = loop;
    }

    @Override
    public RequestHeader header() {
      return RequestHeader.newBuilder().setBackground(whole.header().getBackground()).build();
    }

    @Override
    public long ageNanos() {
      return node.nanoTime.getAsLong() - whole.arrivalNanos();
    }

    @Override
    public long patienceNanos() {
      return LockWaits.patienceNanos(whole, node.nanoTime.getAsLong());
    }

    @Override
    public Executor loop() {
      return loop;
    }

    @Override
    public CompletableFuture<Answer> send(StreamCall call) {
      if (whole.isAnswered() || !whole.hold()) {
        return CompletableFuture.completedFuture(
            new Answer.Failed(Failures.deadlineAlreadyPassed()));
      }
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      PendingCall part =
          new PendingCall(call, whole) {
            @Override
            protected void deliver(StreamReply.Builder reply) {
              if (hasTimeline()) {
                whole.endsWith(this);
              }
              answer.complete(kept(Answer.of(reply.build())));
            }
          };
      // A deciding part may wait in any attempt, but it is never the first of one.
      if (call.getPart().getWait() && !call.getPart().getHoldsLocks()) {
        contended = true;
      }
      if (contended) {
        // The parent call ends with the timeline of its last part, and locks have cost all before
        // it.
        part.timeline().enter(Stage.LOCK, whole.arrivalNanos());
        part.timeline().enter(Stage.OTHER, node.nanoTime.getAsLong());
      }
      node.route.accept(part);
      return answer;
    }

    /** The values of one round stay on the heap while the next is read. */
    private Answer kept(Answer answer) {
      try {
        if (answer instanceof Answer.Read read && whole.valueBytes() == 0) {
          whole.reserveValues(Footprint.ofBytes(read.values().getSerializedSize()));
        }
        return answer;
      } catch (CallRefusedException e) {
        return new Answer.Failed(e.error());
      }
    }
  }
}
