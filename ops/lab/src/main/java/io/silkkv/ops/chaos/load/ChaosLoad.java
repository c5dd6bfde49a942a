package io.silkkv.ops.chaos.load;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.ops.admin.Credentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Workers, their clients, and the generations that they go through. Each client learns of leaders
 * and routes for itself, so there are several. Thread-safe.
 */
public final class ChaosLoad implements AutoCloseable {
  /** Each key of the load begins with one of these characters. */
  public static final String PREFIXES = "0123456789abcdefghijklmnopqrstuvwxyz";

  private static final int CLIENTS = 4;
  private static final Duration CALL_DEADLINE = Duration.ofSeconds(4);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  /** Generations that wait for the judge; beyond, the present one goes on. */
  private static final int MAX_WAITING = 32;

  /**
   * What the load does.
   *
   * @param endpoints of the cluster
   * @param ratePerSecond operations of all workers together
   * @param workers callers; each waits for its answer
   * @param generation how long a set of keys is used
   * @param seed of everything that workers draw
   */
  public record Options(
      List<String> endpoints,
      Credentials credentials,
      int ratePerSecond,
      int workers,
      Duration generation,
      long seed) {
    public Options {
      endpoints = List.copyOf(endpoints);
    }
  }

  private final Options options;
  private final LongSupplier nanoClock;
  private final SuccessTimes successTimes;
  private final GenerationChecker judge;
  private final List<KvClient> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private final Map<ErrorReason, Integer> failures =
      Collections.synchronizedMap(new EnumMap<>(ErrorReason.class));

  /** Written under the lock, read without it. */
  private volatile Generation current;

  private volatile boolean over;

  /** Starts the judge, but no worker yet. */
  public ChaosLoad(Options options, LongSupplier nanoClock) {
    this.options = options;
    this.nanoClock = nanoClock;
    this.successTimes = new SuccessTimes(nanoClock);
    this.current = new Generation(0, nanoClock.getAsLong());
    Random random = new Random(options.seed());
    for (int i = 0; i < CLIENTS; i++) {
      List<String> endpoints = new ArrayList<>(options.endpoints());
      Collections.shuffle(endpoints, random);
      clients.add(
          options
              .credentials()
              .clientBuilder()
              .endpoints(endpoints)
              .deadline(CALL_DEADLINE)
              .attemptTimeout(ATTEMPT_TIMEOUT)
              // This load is too light for a client to start further threads by itself.
              .ioThreads(Runtime.getRuntime().availableProcessors() < 4 ? 1 : 3)
              .build());
    }
    this.judge = new GenerationChecker(clients.get(CLIENTS - 1), nanoClock);
    for (int i = 0; i < options.workers(); i++) {
      boolean reader = i % CLIENTS == 0;
      ChaosWorker worker =
          new ChaosWorker(i, this, clients.get(i % CLIENTS), new Random(random.nextLong()), reader);
      Thread thread = new Thread(worker, "chaos-worker-" + i);
      thread.setDaemon(true);
      threads.add(thread);
    }
  }

  /** Lets the workers begin. */
  public void start() {
    threads.forEach(Thread::start);
  }

  /** What succeeded when. */
  public SuccessTimes successTimes() {
    return successTimes;
  }

  /** Who judges the generations. */
  public GenerationChecker judge() {
    return judge;
  }

  /** Failed calls by reason. */
  public Map<ErrorReason, Integer> failures() {
    synchronized (failures) {
      return Map.copyOf(failures);
    }
  }

  long now() {
    return nanoClock.getAsLong();
  }

  boolean isOver() {
    return over;
  }

  /** Nanoseconds between two operations of a worker. */
  long intervalNanos() {
    return TimeUnit.SECONDS.toNanos(1) * options.workers() / Math.max(1, options.ratePerSecond());
  }

  /** A number for a write: unique in the run. */
  int nextNumber() {
    return numbers.incrementAndGet();
  }

  /** Records a failure; whether its outcome is unknown. */
  boolean failed(KvException failure) {
    failures.merge(failure.reason(), 1, Integer::sum);
    return failure.maybeApplied();
  }

  /** The generation for the next operation, which the caller must leave. */
  Generation enter() {
    while (true) {
      Generation generation = current;
      if (now() - generation.beganAt() > options.generation().toNanos()) {
        roll(generation);
        generation = current;
      }
      generation.enter();
      if (current == generation) {
        return generation;
      }
      // It ended meanwhile, and the judge may already look at it.
      generation.leave();
    }
  }

  /** Ends the present generation, so that what follows is judged apart. */
  public void roll() {
    roll(current);
  }

  private synchronized void roll(Generation old) {
    if (current == old && judge.waiting() < MAX_WAITING) {
      current = new Generation(old.number() + 1, now());
      judge.take(old, current.beganAt());
    }
  }

  /** Stops the workers, and has the rest judged. The cluster must be able to answer again. */
  public void finish() throws InterruptedException {
    over = true;
    for (Thread thread : threads) {
      thread.join(STOP_LIMIT.toMillis());
    }
    successTimes.end();
    judge.take(current, now());
    judge.finish();
  }

  /** Ends everything without a verdict. */
  @Override
  public void close() {
    over = true;
    threads.forEach(Thread::interrupt);
    judge.close();
    clients.forEach(KvClient::close);
  }
}
