package io.silkkv.node.serve.rpc.wait;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.net.request.QueuedRequest;
import io.silkkv.node.net.request.QueuedRequest.Next;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.net.request.RequestQueues;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.router.Shard;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work of calls, here or on the workers of {@link RequestQueues}, and turns what goes
 * wrong into answers. Thread-safe.
 */
public record CallWork(
    RequestQueues queues,
    InFlight inFlight,
    ShardLocator locator,
    NodeHealth health,
    LongSupplier nanoTime) {
  private static final Logger LOG = LoggerFactory.getLogger(CallWork.class);

  /** See {@link InFlight#admit}. */
  public boolean admit(PendingCall call) {
    return inFlight.admit(call);
  }

  /** See {@link NodeHealth#noSpace}. */
  public String noSpace(Shard shard) {
    return health.noSpace(shard);
  }

  /** Queues work that ends with its first turn. */
  public void submit(PendingCall call, long shardId, RequestClass kind, long bytes, Runnable work) {
    submit(
        call,
        shardId,
        kind,
        bytes,
        new Turns() {
          @Override
          public Next turn() {
            work.run();
            return Next.DONE;
          }

          @Override
          public void close() {}
        });
  }

  /**
   * Queues work for a worker. A call that cannot be taken is answered OVERLOADED; one whose
   * deadline has passed when its turn comes is not worked on.
   *
   * @param bytes what it holds while it waits
   * @param work is closed when the call has ended, however it did
   */
  public void submit(PendingCall call, long shardId, RequestClass kind, long bytes, Turns work) {
    call.became(CallKind.of(kind));
    if (inFlight.admit(call) && call.hold()) {
      enter(call, Stage.QUEUE);
      queues.submit(new Queued(call, shardId, bytes, stageOf(kind), work), kind);
    } else {
      work.close();
    }
  }

  /** Short reads are queued only without separation, and then read files too. */
  private static Stage stageOf(RequestClass turn) {
    return switch (turn) {
      case DISK_READ, SHORT_READ -> Stage.FILE_READ;
      case LONG_READ, LONG_WRITE, SHORT_WRITE -> Stage.OTHER;
    };
  }

  /** The node's clock. */
  public long now() {
    return nanoTime.getAsLong();
  }

  /** The call is in a stage from now on. */
  public void enter(PendingCall call, Stage stage) {
    call.timeline().enter(stage, nanoTime.getAsLong());
  }

  /** Works on the calling thread and turns failures into answers. */
  public void run(PendingCall call, long shardId, Runnable work) {
    if (isAwaited(call)) {
      try {
        work.run();
      } catch (RuntimeException e) {
        failed(call, shardId, e);
      }
    }
  }

  /** Whether anybody still waits for the call. If not, it is answered after this. */
  public boolean isAwaited(PendingCall call) {
    return !call.isAnswered() && !call.shedIfOver(now());
  }

  /** Answers or retries a call whose work has thrown. */
  public void failed(PendingCall call, long shardId, RuntimeException failure) {
    switch (failure) {
      case CallRefusedException refused -> call.fail(refused.error());
      case OverdueKeyException overdue -> locator.awaitTime(call, overdue.leader());
      case CorruptionException damage -> {
        LOG.error("Shard {}: a read met damaged data", shardId, damage);
        health.corrupt(shardId, damage);
        call.fail(CallErrors.ofRead(damage, shardId));
      }
      case EngineClosedException _ ->
          locator.notServed(call, shardId, CallErrors.ofClosed(shardId));
      default -> {
        LOG.warn("Shard {}: a call failed", shardId, failure);
        call.fail(
            call.isWrite()
                ? CallErrors.internal(call, "a write")
                : CallErrors.ofRead(failure, shardId));
      }
    }
  }

  /** Work that a worker does in several turns. */
  public interface Turns extends AutoCloseable {
    /** One turn; throws what reads of the engine throw. */
    Next turn();

    /** There will be no further turn. */
    @Override
    void close();
  }

  private final class Queued extends QueuedRequest {
    private final PendingCall call;
    private final long shardId;
    private final long bytes;
    private final Stage stage;
    private final Turns work;

    Queued(PendingCall call, long shardId, long bytes, Stage stage, Turns work) {
      super(call.arrivalNanos());
      this.call = call;
      this.shardId = shardId;
      this.bytes = bytes;
      this.stage = stage;
      this.work = work;
    }

    @Override
    protected long bytes() {
      return bytes;
    }

    @Override
    protected Object connection() {
      return call.sender();
    }

    @Override
    protected Caller caller() {
      return call;
    }

    @Override
    protected boolean mayOverfill() {
      return call.priority().isUrgent() || inFlight.isLight(call.account());
    }

    @Override
    protected Next run() {
      enter(call, stage);
      Next next = Next.DONE;
      if (isAwaited(call)) {
        try {
          next = work.turn();
        } catch (RuntimeException e) {
          failed(call, shardId, e);
        }
      }
      if (next == Next.DONE) {
        end();
      } else {
        enter(call, Stage.QUEUE);
      }
      return next;
    }

    @Override
    protected void refused(String why) {
      end();
      call.fail(CallErrors.overloaded(why));
    }

    @Override
    protected void shed(long retryMillis) {
      end();
      if (!call.shedIfOver(nanoTime.getAsLong())) {
        call.shed(
            Shed.WAITING, CallErrors.shed(retryMillis, "too many calls wait for its workers"));
      }
    }

    @Override
    protected void stopped() {
      end();
      call.fail(CallErrors.ofClosed(shardId));
    }

    private void end() {
      call.letGo();
      work.close();
    }
  }
}
