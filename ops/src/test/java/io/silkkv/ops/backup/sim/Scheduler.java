package io.silkkv.ops.backup.sim;

import io.silkkv.ops.base.CommandRuntime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the threads of several programs one at a time, in virtual time. One seed gives one trace.
 * All state of a simulation is guarded by the turn, which the threads hand to each other.
 *
 * <p>Programs take turns at each request to the store or the cluster. The threads of one program
 * take turns only where they wait, because they hold monitors during requests.
 */
final class Scheduler {
  static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated");
        thread.setDaemon(true);
        return thread;
      });

  private final RandomGenerator random;
  private final List<Fiber> fibers = new ArrayList<>();
  private Fiber running;
  private long nanos;

  /** Ends each thread of a killed program, and each attempt of it to clean up. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    Killed() {
      super("killed", null, false, false);
    }
  }

  private static final class Fiber {
    final Program program;
    final Semaphore turn = new Semaphore(0);
    @Nullable Future<?> event;
    long wakeNanos;
    boolean interrupted;

    Fiber(Program program) {
      this.program = program;
    }
  }

  /** The calling thread gets the first turn. */
  Scheduler(RandomGenerator random) {
    this.random = random;
    this.running = new Fiber(new Program("director"));
    fibers.add(running);
  }

  Instant now() {
    return START.plusNanos(nanos);
  }

  /** Of the thread that has the turn. */
  Program current() {
    return running.program;
  }

  /** Kills all other programs, and lets their threads end. */
  void end() {
    Program own = current();
    fibers.stream().map(fiber -> fiber.program).filter(it -> it != own).forEach(Program::kill);
    while (fibers.size() > 1) {
      own.request(Duration.ofMillis(1));
    }
  }

  private void handOver(Fiber from) {
    Fiber next = next();
    if (next != from) {
      next.turn.release();
      from.turn.acquireUninterruptibly();
    }
  }

  private Fiber next() {
    Fiber first = null;
    long earliest = Long.MAX_VALUE;
    for (Fiber fiber : fibers) {
      long due = fiber.program.due(fiber);
      if (due < earliest) {
        earliest = due;
        first = fiber;
      }
    }
    nanos = Math.max(nanos, earliest);
    running = Objects.requireNonNull(first);
    return running;
  }

  /** A process on a machine of its own. */
  final class Program implements CommandRuntime {
    final String name;

    /** How far its wall clock is ahead. */
    Duration skew = Duration.ZERO;

    /** Whether it has stood still, or missed the store, for so long that its locks may be void. */
    boolean disturbed;

    /** Its requests take no time and never fail, and its threads run at once. */
    boolean instant;

    private boolean killed;
    private long frozenUntil;
    private @Nullable Fiber requesting;

    Program(String name) {
      this.name = name;
    }

    void kill() {
      killed = true;
    }

    boolean isKilled() {
      return killed;
    }

    void freeze(Duration length) {
      frozenUntil = nanos + length.toNanos();
    }

    private long due(Fiber fiber) {
      if (requesting != null && requesting != fiber) {
        return Long.MAX_VALUE;
      }
      boolean woken =
          requesting == null
              && (fiber.interrupted || (fiber.event != null && fiber.event.isDone()));
      return killed ? nanos : Math.max(frozenUntil, woken ? nanos : fiber.wakeNanos);
    }

    /** Lets other programs run for the time that a request takes. */
    void request(Duration length) {
      if (!instant && !killed) {
        Fiber own = running;
        requesting = own;
        own.wakeNanos = nanos + length.toNanos();
        handOver(own);
        requesting = null;
      }
      checkAlive();
    }

    private void checkAlive() {
      if (killed) {
        throw new Killed();
      }
    }

    @Override
    public boolean await(Future<?> event, Duration limit) throws InterruptedException {
      checkAlive();
      Fiber own = running;
      if (!event.isDone() && !own.interrupted) {
        own.event = event;
        own.wakeNanos = nanos + Math.max(0, limit.toNanos());
        handOver(own);
        own.event = null;
        checkAlive();
      }
      if (own.interrupted) {
        own.interrupted = false;
        throw new InterruptedException();
      }
      return event.isDone();
    }

    @Override
    public Runnable spawn(String threadName, Runnable work) {
      if (instant) {
        work.run();
        return () -> {};
      }
      Fiber fiber = new Fiber(this);
      fiber.wakeNanos = nanos;
      fibers.add(fiber);
      THREADS.execute(() -> {
        fiber.turn.acquireUninterruptibly();
        try {
          work.run();
        } finally {
          fibers.remove(fiber);
          next().turn.release();
        }
      });
      return () -> fiber.interrupted = true;
    }

    @Override
    public InstantSource clock() {
      return () -> now().plus(skew);
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public UUID newId() {
      return new UUID(random.nextLong(), random.nextLong());
    }
  }
}
