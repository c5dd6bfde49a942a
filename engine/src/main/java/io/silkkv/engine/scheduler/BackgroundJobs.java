package io.silkkv.engine.scheduler;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread pools that run the background jobs of all engines of a node. Work is announced through
 * a {@link Slot}, one per engine and kind: a slot is queued at most once and never runs twice at a
 * time, so a queue is never longer than the number of slots and needs no other bound. The most
 * urgent slot of a pool goes first, and among those the one that has waited longest. The flush pool
 * has two more threads for <em>express</em> runs, which are short and must not wait for long ones.
 *
 * <p>Three modes: {@link #threads} for use; {@link #inline}, where the thread that asks does the
 * work; and {@link #manual}, where a test decides what runs next. Thread-safe. Its lock is a leaf
 * and not held while a job runs; how urgent slots are is asked under it.
 */
public final class BackgroundJobs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundJobs.class);

  private enum Mode {
    THREADS,
    INLINE,
    MANUAL
  }

  private enum State {
    IDLE,
    QUEUED,
    RUNNING,
    RUNNING_AND_WANTED,
    CLOSED
  }

  /** So many slots, or a whole queue, may go before another until it is one step more urgent. */
  private static final int PASSES_PER_STEP = 4;

  /** A merge waits for the flushes of two engines. */
  private static final int EXPRESS_THREADS = 2;

  /**
   * Jobs hold buffers outside all budgets, so a pool has over four threads only in a large heap.
   */
  private static final long HEAP_PER_THREAD = 512L << 20;

  private final Mode mode;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition runEnded = lock.newCondition();

  /** What the idle threads of each pool wait for. */
  @GuardedBy("lock")
  private final Map<JobPool, Condition> queued = new EnumMap<>(JobPool.class);

  @GuardedBy("lock")
  private final Map<JobPool, Deque<Slot>> queues = new EnumMap<>(JobPool.class);

  @GuardedBy("lock")
  private boolean closed;

  private final List<Thread> threads = new ArrayList<>();

  private BackgroundJobs(Mode mode, ToIntFunction<JobPool> threadsOf) {
    this.mode = mode;
    for (JobPool pool : JobPool.values()) {
      for (int i = 0; i < threadsOf.applyAsInt(pool); i++) {
        addThread(pool, Integer.toString(i), false);
      }
    }
    for (int i = 0; mode == Mode.THREADS && i < EXPRESS_THREADS; i++) {
      addThread(JobPool.FLUSH, "express-" + i, true);
    }
  }

  private void addThread(JobPool pool, String suffix, boolean express) {
    Thread thread =
        new Thread(
            () -> work(pool, express),
            "silkkv-" + pool.name().toLowerCase(Locale.ROOT) + "-" + suffix);
    thread.setDaemon(true);
    threads.add(thread);
  }

  /**
   * Starts the threads.
   *
   * @param threadsPerPool how many jobs of a kind run at a time, at least 1
   */
  public static BackgroundJobs threads(int threadsPerPool) {
    if (threadsPerPool < 1) {
      throw new IllegalArgumentException(
          "threadsPerPool " + threadsPerPool + " must be at least 1");
    }
    return start(pool -> threadsPerPool);
  }

  /**
   * Starts as many threads as suit a machine. Flushes and compactions of level 0 of two engines can
   * always run beside each other, so that none waits for the other's end; deeper compactions keep
   * to a quarter of the processors, because they take them from requests, but a short one can pass
   * a long one.
   */
  public static BackgroundJobs forProcessors(int processors) {
    long affordable = Math.max(4, Runtime.getRuntime().maxMemory() / HEAP_PER_THREAD);
    int quarter = (int) Math.min(processors / 4, affordable);
    return start(pool ->
        switch (pool) {
          case FLUSH, L0, BACKLOG -> Math.max(quarter, Math.max(2, Math.min(processors / 2, 4)));
          case DEEP -> Math.max(2, quarter);
          default -> 1;
        });
  }

  private static BackgroundJobs start(ToIntFunction<JobPool> threadsOf) {
    BackgroundJobs jobs = new BackgroundJobs(Mode.THREADS, threadsOf);
    jobs.threads.forEach(Thread::start);
    return jobs;
  }

  /** No threads: whoever asks for a run does it before the request returns. */
  public static BackgroundJobs inline() {
    return new BackgroundJobs(Mode.INLINE, pool -> 0);
  }

  /** No threads: nothing runs until {@link #runOne} says so. */
  public static BackgroundJobs manual() {
    return new BackgroundJobs(Mode.MANUAL, pool -> 0);
  }

  /**
   * A place in the queue of a pool.
   *
   * @param body does all work that is due, or a part of it and then asks for another run; it
   *     handles its own failures
   */
  public Slot slot(JobPool pool, Runnable body) {
    return slot(pool, body, () -> 0);
  }

  /**
   * A slot for work that may be more urgent than that of other engines.
   *
   * @param urgency whole steps count; asked under a lock, so it must neither wait nor take a lock
   */
  public Slot slot(JobPool pool, Runnable body, DoubleSupplier urgency) {
    return slot(pool, body, urgency, () -> false);
  }

  /**
   * A slot for work that is sometimes short and awaited.
   *
   * @param express whether the next run is; asked like the urgency. A request must follow when it
   *     changes
   */
  public Slot slot(JobPool pool, Runnable body, DoubleSupplier urgency, BooleanSupplier express) {
    return new Slot(pool, body, urgency, express);
  }

  /** Runs the slot of a pool that is next; false when none waits. */
  public boolean runOne(JobPool pool) {
    Slot next;
    lock.lock();
    try {
      next = poll(pool, slot -> true);
      if (next == null) {
        return false;
      }
      next.state = State.RUNNING;
    } finally {
      lock.unlock();
    }
    run(next);
    return true;
  }

  /** Runs slots in the order of the pools until none waits. */
  public void runAll() {
    boolean ran = true;
    while (ran) {
      ran = false;
      for (JobPool pool : JobPool.values()) {
        ran |= runOne(pool);
      }
    }
  }

  /** How many slots of a pool wait for a thread. */
  public int waiting(JobPool pool) {
    lock.lock();
    try {
      return queue(pool).size();
    } finally {
      lock.unlock();
    }
  }

  private void work(JobPool pool, boolean express) {
    for (Slot next = take(pool, express); next != null; next = take(pool, express)) {
      try {
        run(next);
      } catch (RuntimeException | Error e) {
        // The thread serves other engines too.
        LOG.error("a {} job did not handle its failure", pool, e);
      }
    }
  }

  /** Waits for a slot to run; null when this is closed, which alone ends the thread. */
  private @Nullable Slot take(JobPool pool, boolean express) {
    lock.lock();
    try {
      while (!closed) {
        Slot next = poll(pool, slot -> slot.express.getAsBoolean() == express);
        if (next != null) {
          next.state = State.RUNNING;
          return next;
        }
        queued(pool).awaitUninterruptibly();
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private void run(Slot slot) {
    boolean again = true;
    while (again) {
      try {
        slot.runner = Thread.currentThread();
        slot.body.run();
      } finally {
        slot.runner = null;
        again = finish(slot);
      }
    }
  }

  /** Whether the same thread should run the slot again. */
  private boolean finish(Slot slot) {
    lock.lock();
    try {
      runEnded.signalAll();
      if (slot.state != State.RUNNING_AND_WANTED || closed) {
        slot.state = slot.closing || closed ? State.CLOSED : State.IDLE;
        return false;
      }
      if (mode == Mode.INLINE) {
        slot.state = State.RUNNING;
        return true;
      }
      slot.state = State.QUEUED;
      queue(slot.pool).add(slot);
      queued(slot.pool).signalAll();
      return false;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes the next slot of a pool out. A slot that was passed over becomes more urgent, or a quiet
   * engine beside busy ones would starve.
   */
  @GuardedBy("lock")
  private @Nullable Slot poll(JobPool pool, Predicate<Slot> eligible) {
    Deque<Slot> queue = queue(pool);
    int passesPerStep = Math.max(PASSES_PER_STEP, queue.size());
    Slot next = null;
    long max = Long.MIN_VALUE;
    for (Slot slot : queue) {
      long steps = (long) slot.urgency.getAsDouble() + slot.passedOver / passesPerStep;
      if (steps > max && eligible.test(slot)) {
        next = slot;
        max = steps;
      }
    }
    if (next != null) {
      queue.remove(next);
      next.passedOver = 0;
      for (Slot older : queue) {
        older.passedOver++;
      }
    }
    return next;
  }

  @GuardedBy("lock")
  private Deque<Slot> queue(JobPool pool) {
    return queues.computeIfAbsent(pool, _ -> new ArrayDeque<>());
  }

  @GuardedBy("lock")
  private Condition queued(JobPool pool) {
    return queued.computeIfAbsent(pool, _ -> lock.newCondition());
  }

  /** Ends the threads after the jobs that run now; queued slots never run. Idempotent. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      queues.values().forEach(Deque::clear);
      queued.values().forEach(Condition::signalAll);
    } finally {
      lock.unlock();
    }
    threads.forEach(BackgroundJobs::join);
  }

  /** Waits for a thread, unless it is the caller. An interrupt is kept, and ends no wait. */
  static void join(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive() && thread != Thread.currentThread()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** One kind of work of one engine. Thread-safe. */
  public final class Slot implements AutoCloseable {
    private final JobPool pool;
    private final Runnable body;
    private final DoubleSupplier urgency;
    private final BooleanSupplier express;

    /** Guarded by the lock of the jobs, like {@link #closing}. */
    private State state = State.IDLE;

    private boolean closing;

    /** How often another slot went first; guarded as well. */
    private int passedOver;

    /** The thread that runs the body now. */
    private volatile @Nullable Thread runner;

    private Slot(JobPool pool, Runnable body, DoubleSupplier urgency, BooleanSupplier express) {
      this.pool = pool;
      this.body = body;
      this.urgency = urgency;
      this.express = express;
    }

    /**
     * Asks for a run that starts after this call. Requests that come before it starts are one
     * request. In inline mode the caller must hold no lock.
     */
    public void request() {
      boolean runHere = false;
      lock.lock();
      try {
        if (closed || closing) {
          return;
        }
        if (state == State.RUNNING) {
          state = State.RUNNING_AND_WANTED;
        } else if (state == State.IDLE && mode == Mode.INLINE) {
          state = State.RUNNING;
          runHere = true;
        } else if (state == State.IDLE) {
          state = State.QUEUED;
          queue(pool).add(this);
        }
        if (state == State.QUEUED) {
          queued(pool).signalAll();
        }
      } finally {
        lock.unlock();
      }
      if (runHere) {
        BackgroundJobs.this.run(this);
      }
    }

    /** No run starts after this, and the one under way has ended, unless it is the caller's. */
    @Override
    public void close() {
      lock.lock();
      try {
        cancel();
        while (state == State.RUNNING && runner != Thread.currentThread()) {
          runEnded.awaitUninterruptibly();
        }
      } finally {
        lock.unlock();
      }
    }

    /** No run starts after this; one may be under way. */
    public void cancel() {
      lock.lock();
      try {
        closing = true;
        if (state == State.QUEUED) {
          queue(pool).remove(this);
        }
        if (state == State.RUNNING_AND_WANTED) {
          state = State.RUNNING;
        }
        if (state != State.RUNNING) {
          state = State.CLOSED;
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
