package io.silkkv.resp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes rounds that contain scripts on other threads, so that the event loop never waits for
 * Lua. A connection occupies one {@link ScriptWorker} at most, and connections share the workers
 * fairly. The rounds that wait are bounded by {@link KeyQueues}. No thread or process starts before
 * the first script.
 */
final class Scripts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scripts.class);
  private static final long MAX_HELD_BYTES =
      Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);
  private static final int MAX_WARNINGS = 256;
  private static final ThreadLocal<ScriptWorker> CURRENT = new ThreadLocal<>();

  private final EventLoop loop;
  private final ScriptCache cache = new ScriptCache();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final List<ScriptWorker> workers;
  private final ExecutorService threads;

  /** A stack, so that a further process starts only when all others are busy. */
  private final Deque<ScriptWorker> idle;

  /** The last unfinished round of each connection. Confined to the event loop. */
  private final Map<Object, CompletableFuture<?>> lastRounds = new HashMap<>();

  /** Confined to the event loop. */
  private boolean ticking;

  /** The values that unfinished rounds have read. Confined to the event loop. */
  private long heldBytes;

  Scripts(EventLoop loop, int processes) {
    this.loop = loop;
    // Without processes, one worker still executes the other commands of a round.
    int count = Math.max(1, processes);
    threads = Executors.newFixedThreadPool(count, new DefaultThreadFactory("silkkv-script", true));
    Path temporary = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    workers =
        Stream.generate(() ->
                new ScriptWorker(
                    processes > 0, temporary, loop.ticker()::nanoTime, new SplittableRandom()))
            .limit(count)
            .toList();
    idle = new ConcurrentLinkedDeque<>(workers);
  }

  ScriptCache cache() {
    return cache;
  }

  /** Libraries may hide the error from their users. Thread-safe. */
  void warnOnce(Script script, String error) {
    if (warned.size() < MAX_WARNINGS && warned.add(script.sha())) {
      String shown = error.substring(0, Math.min(error.length(), 2 * Args.SHOWN));
      LOG.warn(
          "The script {} failed, which is logged once: {}",
          script.sha(),
          shown.replaceAll("[^ -~]", "?"));
    }
  }

  /** The worker of the round that this thread executes. */
  static ScriptWorker worker() {
    return Objects.requireNonNull(CURRENT.get(), "scripts run only inside Scripts.execute");
  }

  /**
   * Is called on the event loop, and completes there. Fails with a {@link Refusal} if a script was
   * aborted; the round's draft must then be dropped.
   *
   * @param bytes of the values that the round holds while it waits
   */
  <T> CompletableFuture<T> execute(Object connection, long bytes, Supplier<T> round) {
    if (heldBytes > MAX_HELD_BYTES) {
      return CompletableFuture.failedFuture(
          new Refusal(
              "TRYAGAIN too many scripts with large values are waiting, and this one was not run"));
    }
    heldBytes += bytes;
    long deadline = loop.ticker().nanoTime() + Rounds.MAX_WAIT_NANOS;
    CompletableFuture<T> executed =
        lastRounds
            .getOrDefault(connection, CompletableFuture.completedFuture(true))
            .handleAsync((earlier, failure) -> onWorker(round, deadline), threads);
    lastRounds.put(connection, executed);
    if (!ticking) {
      scheduleTick();
    }
    return executed.whenCompleteAsync(
        (result, failure) -> {
          heldBytes -= bytes;
          lastRounds.remove(connection, executed);
        },
        loop);
  }

  private <T> T onWorker(Supplier<T> round, long deadline) {
    if (loop.ticker().nanoTime() - deadline > 0) {
      throw new Refusal("TRYAGAIN the script waited too long for other scripts, and was not run");
    }
    ScriptWorker worker = idle.pop();
    CURRENT.set(worker);
    try {
      worker.beginRound();
      return round.get();
    } catch (ScriptAborted aborted) {
      throw new Refusal(String.valueOf(aborted.getMessage()));
    } catch (WorkBudget.Spent tooLong) {
      throw Refusal.tooMuchWork();
    } finally {
      CURRENT.remove();
      if (worker.hasProcess()) {
        idle.addFirst(worker);
      } else {
        idle.addLast(worker);
      }
    }
  }

  private void scheduleTick() {
    ticking = !lastRounds.isEmpty();
    if (ticking) {
      var _ = loop.schedule(this::tick, LuaProcess.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void tick() {
    workers.forEach(ScriptWorker::tick);
    scheduleTick();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    workers.forEach(ScriptWorker::close);
  }
}
