package io.silkkv.node.net.request;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.Plural;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers of SILK+'s Algorithm 2 with their queues.
 *
 * <p>How the algorithm maps to this node: its cheapest two classes have no queue here. A get is
 * tried as SHORT_READ on the thread that read it from the network, together with all others of its
 * message, because handing over a microsecond's work costs several; that event loop, with the
 * network's buffer as its queue, is the worker with affinity SHORT_READ, and nothing ever waits in
 * front of that probe but other probes. What memory answers with few bytes is answered there. The
 * rest is dispatched as the algorithm says: many bytes as LONG_READ, a miss (or a scan) as
 * DISK_READ. SHORT_WRITE is the queue of small commands at each shard's log, where they gather
 * until an entry takes them all, and LONG_WRITE its second queue ({@code ProposalBatcher}); a long
 * write gets there by way of a worker here, which encodes it.
 *
 * <p>Thread-safe. The lock is a leaf; nothing is called while it is held.
 */
public final class RequestQueues implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RequestQueues.class);

  private final RequestOptions options;
  private final LongSupplier nanoTime;
  private final LongAdder shortReads = new LongAdder();
  private final ReentrantLock lock = new ReentrantLock();

  /** One thread each, which ends when it is idle. */
  private final List<ExecutorService> workers = new ArrayList<>();

  /** The workers that will look at their queues again. */
  @GuardedBy("lock")
  private final BitSet awake = new BitSet();

  @GuardedBy("lock")
  private final WorkerQueues board;

  @GuardedBy("lock")
  private boolean closed;

  public RequestQueues(RequestOptions options, Platform platform) {
    this.options = options;
    this.nanoTime = platform.nanoTime();
    this.board = new WorkerQueues(options, nanoTime.getAsLong());
    for (int worker = 0; worker < board.workers(); worker++) {
      RequestClass affinity = board.affinity(worker);
      String kind = options.separation() ? affinity.label().replace('_', '-') : "request";
      workers.add(platform.pool("silkkv-" + kind + "-" + (worker + 1), 1, 1));
    }
  }

  public RequestOptions options() {
    return options;
  }

  /** A read was answered where it arrived. */
  public void servedShortRead() {
    shortReads.increment();
  }

  /** Queues a request of which this is the first turn. It is told when there is no place for it. */
  public void submit(QueuedRequest request, RequestClass kind) {
    if (enqueue(request, kind, request.arrivalNanos())) {
      return;
    }
    refuse(request, kind);
  }

  /**
   * For a worker: makes independent reads, together with half of the idle workers for disk reads.
   * The other half stays free for calls that arrive meanwhile. Throws what the first failed read
   * threw.
   */
  public void readTogether(List<Runnable> reads) {
    SharedReads shared = new SharedReads(reads);
    int others = reads.size() < 2 ? 0 : Math.min(reads.size() - 1, idleDiskReaders() / 2);
    for (int i = 0; i < others; i++) {
      submit(shared.share(nanoTime.getAsLong()), RequestClass.DISK_READ);
    }
    shared.finish();
  }

  private int idleDiskReaders() {
    lock.lock();
    try {
      int idle = 0;
      for (int worker = 0; options.separation() && worker < board.workers(); worker++) {
        idle += board.affinity(worker) == RequestClass.DISK_READ && !awake.get(worker) ? 1 : 0;
      }
      return idle;
    } finally {
      lock.unlock();
    }
  }

  private void refuse(QueuedRequest request, RequestClass kind) {
    boolean ends;
    lock.lock();
    try {
      ends = closed;
    } finally {
      lock.unlock();
    }
    if (ends) {
      request.stopped();
    } else if (request.retryMillis >= 0) {
      request.shed(request.retryMillis);
    } else {
      request.refused(
          "the queue for requests of class "
              + kind
              + " is full: "
              + Plural.of(options.queueRequests(), "request")
              + " or "
              + options.queueBytes()
              + " bytes for each worker");
    }
  }

  private boolean enqueue(QueuedRequest request, RequestClass kind, long sinceNanos) {
    int worker;
    lock.lock();
    try {
      worker = closed ? -1 : board.add(request, kind, sinceNanos);
      if (worker < 0 || awake.get(worker)) {
        return worker >= 0;
      }
      awake.set(worker);
    } finally {
      lock.unlock();
    }
    try {
      workers.get(worker).execute(() -> work(worker));
    } catch (RejectedExecutionException closedSince) {
      LOG.debug("a request was ended with its queue", closedSince);
    }
    return true;
  }

  /** Statistics of all classes, in their order. */
  public List<RequestStatistics> statistics() {
    List<RequestStatistics> all = new ArrayList<>();
    long now = nanoTime.getAsLong();
    lock.lock();
    try {
      for (RequestClass kind : RequestClass.values()) {
        all.add(
            kind == RequestClass.SHORT_READ && options.separation()
                ? RequestStatistics.direct(kind, shortReads.sum())
                : board.statistics(kind, now));
      }
    } finally {
      lock.unlock();
    }
    return all;
  }

  private void work(int worker) {
    for (QueuedRequest next = take(worker); next != null; next = take(worker)) {
      QueuedRequest.Next then = QueuedRequest.Next.DONE;
      try {
        if (next.retryMillis >= 0) {
          next.shed(next.retryMillis);
        } else {
          then = next.run();
        }
      } catch (RuntimeException | Error e) {
        // Its caller learns it by its deadline; the worker must live on for the others.
        LOG.error("a request of class {} broke", next.kind, e);
      }
      finish(worker);
      letOthersRun();
      if (then == QueuedRequest.Next.LATER) {
        RequestClass kind = RequestClass.DISK_READ;
        if (!enqueue(next, kind, nanoTime.getAsLong())) {
          refuse(next, kind);
        }
      }
    }
  }

  /** Else some systems let a busy worker go on for 4 ms while short work waits for a processor. */
  @SuppressWarnings("ThreadPriorityCheck")
  private static void letOthersRun() {
    Thread.yield();
  }

  private void finish(int worker) {
    lock.lock();
    try {
      board.finish(worker);
    } finally {
      lock.unlock();
    }
  }

  /** The worker's next request; null when it may rest. */
  private @Nullable QueuedRequest take(int worker) {
    lock.lock();
    try {
      QueuedRequest next = board.take(worker, nanoTime.getAsLong());
      awake.set(worker, next != null);
      return next;
    } finally {
      lock.unlock();
    }
  }

  /** Ends what waits, interrupts what runs, and gives it a moment to end. */
  @Override
  public void close() {
    List<QueuedRequest> waiting;
    lock.lock();
    try {
      closed = true;
      waiting = board.clear();

    } finally {
      lock.unlock();
    }
    waiting.forEach(QueuedRequest::stopped);
    workers.forEach(ExecutorService::shutdownNow);
    workers.forEach(Threads::awaitEnd);
  }
}
