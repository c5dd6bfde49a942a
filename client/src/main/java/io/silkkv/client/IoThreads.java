package io.silkkv.client;

import io.silkkv.router.Limits;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's I/O threads. The <em>main</em> one can do everything. When it is busy, the
 * application's reads and small writes go to <em>workers</em>, each with its own connections,
 * routes and sessions. A call stays on one thread through all its attempts, so it is still applied
 * once.
 *
 * <p>Every write first passes the main thread's {@link WriteOrder}, and reports its end there. So
 * the order of writes does not depend on who sends them, and the number of workers can change at
 * any time. Thread-safe.
 */
final class IoThreads {
  /** This many calls in a row go to one worker, so that they can share a message. */
  private static final int RUN = 32;

  private static final int CALLS_PER_REVIEW = 1024;
  private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The share of its time that a thread should spend on tasks. Reading sockets comes on top. */
  private static final double BUSY_SHARE = 0.5;

  private final ClientRuntime runtime;
  private final ClientOptions options;
  private final InFlightLimit limit;
  private final IntConsumer widthChanged;
  private final IoThread main;

  /** Confined to the main thread. */
  private final WriteOrder order;

  private final AtomicInteger calls = new AtomicInteger();

  /** They stay until the client is closed. Only the main thread adds to them after the start. */
  private final List<IoThread> workers = new CopyOnWriteArrayList<>();

  /** Workers that have reached the cluster. A node at its limit of connections may refuse one. */
  private final CopyOnWriteArrayList<IoThread> connected = new CopyOnWriteArrayList<>();

  /** How many of those should get calls. Below two, none does. Written by the main thread. */
  private volatile int width;

  // Confined to the main thread.
  private long reviewedNanos;
  private long reviewedBusyNanos = -1;
  private boolean closed;

  /**
   * @param widthChanged is told how many threads share the calls
   */
  IoThreads(
      ClientLoop mainLoop,
      ClientRuntime runtime,
      ClientOptions options,
      InFlightLimit limit,
      IntConsumer widthChanged) {
    this.runtime = runtime;
    this.options = options;
    this.limit = limit;
    this.widthChanged = widthChanged;
    this.main = new IoThread(mainLoop, runtime, options, limit, this);
    this.order = new WriteOrder(main.calls(), this::send, mainLoop);
    if (!options.threads().onDemand()) {
      use(options.threads().count());
      connected.addAll(workers);
    }
  }

  IoThread main() {
    return main;
  }

  WriteOrder order() {
    return order;
  }

  /** Where a new call starts. */
  IoThread starterOf(Operation<?> operation) {
    return operation.isWrite() ? main : senderOf(operation);
  }

  /** Passes a write that has left the order to the thread that sends it. On the main thread. */
  private void send(WriteOperation<?> write) {
    IoThread thread = senderOf(write);
    if (thread == main) {
      main.sender().dispatch(write);
    } else if (main.calls().handOver(write)) {
      thread.loop().execute(() -> thread.start(write));
    }
  }

  /** Who sends a call that may go now. */
  private IoThread senderOf(Operation<?> operation) {
    // A snapshot belongs to its connection, and large writes share one window.
    if (options.threads().count() < 2
        || !operation.isMovable()
        || operation instanceof ScanPageOperation
        || (operation instanceof OpenViewOperation<?> view && view.isSnapshot())
        || operation.weight() >= Limits.ALONE_BYTES) {
      return main;
    }
    int call = calls.incrementAndGet() & Integer.MAX_VALUE;
    if (call % CALLS_PER_REVIEW == 0 && options.threads().onDemand()) {
      onMain(this::review);
    }
    int usable = Math.min(width, connected.size());
    return usable < 2 ? main : connected.get(call / RUN % usable);
  }

  /** See {@link WriteOrder#ended}. Called on the sender's thread, before the caller learns it. */
  void ended(IoThread sender, WriteOperation<?> write, FenceOperation.@Nullable Target doubt) {
    if (sender == main) {
      order.ended(write, doubt);
    } else {
      onMain(() -> order.ended(write, doubt));
    }
  }

  private void onMain(Runnable task) {
    try {
      main.loop().execute(task);
    } catch (RejectedExecutionException ended) {
      // The client is closed, so no call depends on the task.
    }
  }

  /**
   * Uses as many threads as the recent work needs. The first calls load classes, and do not count.
   */
  private void review() {
    long elapsed = runtime.nanoTime().getAsLong() - reviewedNanos;
    boolean first = reviewedBusyNanos < 0;
    if (closed || (!first && elapsed < REVIEW_NANOS)) {
      return;
    }
    long busy =
        main.loop().busyNanos()
            + workers.stream().mapToLong(worker -> worker.loop().busyNanos()).sum();
    if (!first) {
      int needed = (int) Math.ceil((busy - reviewedBusyNanos) / (BUSY_SHARE * elapsed));
      use(Math.min(needed, options.threads().count()));
      if (connected.size() < width) {
        workers.forEach(worker -> worker.loop().execute(() -> connect(worker)));
      }
    }
    reviewedNanos += elapsed;
    reviewedBusyNanos = busy;
  }

  private void use(int threads) {
    while (threads > 1 && workers.size() < threads) {
      ClientRuntime own = runtime.withRandom(new SplittableRandom(runtime.random().nextLong()));
      workers.add(new IoThread(runtime.loops().get(), own, options, limit, this));
    }
    width = threads;
    widthChanged.accept(threads);
  }

  private void connect(IoThread worker) {
    var _ = worker.loadMap().thenRun(() -> connected.addIfAbsent(worker));
  }

  /** Only for the main thread: a worker must have got all its writes before it closes. */
  void close() {
    closed = true;
    main.close();
    workers.forEach(worker -> worker.loop().execute(worker::close));
  }

  /** Waits for the end of all threads, or for a time. */
  void awaitEnd(long nanos) throws InterruptedException {
    long deadline = runtime.nanoTime().getAsLong() + nanos;
    main.loop().awaitEnd(nanos);
    for (IoThread worker : workers) {
      worker.loop().awaitEnd(Math.max(0, deadline - runtime.nanoTime().getAsLong()));
    }
  }
}
