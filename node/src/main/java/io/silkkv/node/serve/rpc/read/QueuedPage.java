package io.silkkv.node.serve.rpc.read;

import io.silkkv.engine.api.ReadView;
import io.silkkv.node.net.request.QueuedRequest.Next;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Shard;
import io.silkkv.v1.ScanPage;
import java.util.concurrent.Semaphore;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A page of a scan on its way through the queue for DISK_READ, turn by turn. */
abstract class QueuedPage implements CallWork.Turns {
  private static final int PAUSED_PER_WORKER = 4;

  final PendingCall call;
  private final Shared node;

  /** What is read so far; null before the first turn and after the last. */
  private @Nullable PageRead read;

  private boolean mayPause;

  /**
   * What the pages of a node share.
   *
   * @param pauses a page keeps its cursor between turns, with blocks and read-ahead buffers. One
   *     that gets no permit for that ends with its first turn
   */
  record Shared(CallWork work, ScanPages pages, Semaphore pauses) {
    Shared(CallWork work, ScanPages pages) {
      this(
          work,
          pages,
          new Semaphore(PAUSED_PER_WORKER * work.queues().options().diskReadWorkers()));
    }
  }

  QueuedPage(PendingCall call, Shared node) {
    this.call = call;
    this.node = node;
  }

  abstract long shardId();

  /** Begins to read; null when it cannot, and the call is answered or retried. */
  abstract @Nullable PageRead begin();

  /** Answers with a page that is read. */
  abstract void answer(ScanPage page);

  final void submit() {
    node.work()
        .submit(call, shardId(), RequestClass.DISK_READ, call.call().getSerializedSize(), this);
  }

  /** The page tells its sequence only if the shard can check a condition on it. */
  final PageRead open(
      Replica replica, Shard shard, ReadView view, Runnable release, LongUnaryOperator millisLeft) {
    PageRead read = node.pages().begin(view, release, millisLeft, call.call().getScan(), shard);
    if (replica.engine().keepsVersions()) {
      read.tellSequence(view.sequence());
    }
    return read;
  }

  @Override
  public Next turn() {
    PageRead open = read;
    if (open == null) {
      open = begin();
      if (open == null) {
        return Next.DONE;
      }
      read = open;
      open.waitWithin(call.deadlineNanos());
      // Capped, so that a scan alone always gets through.
      call.reserveValues(Math.min(open.cursorFootprint(), call.account().pool().limit() / 2));
    }
    long before = open.footprint();
    ScanPage page = open.readOn();
    call.reserveValues(open.footprint() - before);
    if (page == null && (mayPause || node.pauses().tryAcquire())) {
      mayPause = true;
      return Next.LATER;
    }
    answer(page == null ? open.endHere() : page);
    return Next.DONE;
  }

  @Override
  public void close() {
    PageRead open = read;
    read = null;
    if (mayPause) {
      mayPause = false;
      node.pauses().release();
    }
    if (open != null) {
      open.close();
    }
  }
}
