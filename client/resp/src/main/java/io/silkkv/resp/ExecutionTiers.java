package io.silkkv.resp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A multilevel feedback queue, which keeps short work from waiting for long work. An execution
 * begins on the event loop. Whenever its {@link WorkBudget} is spent, it begins again in the next
 * tier, which allows 64 times as much. So it waits only for executions of about its own size, and
 * its false starts cost little.
 *
 * <p>A tier serves in order, and a connection has one round at a time, so connections share it
 * fairly. No thread starts before it is needed. Confined to the event loop, where all results
 * arrive.
 */
final class ExecutionTiers implements AutoCloseable {
  /** About a millisecond. */
  static final long LOOP_STEPS = 1L << 20;

  /** About a tenth of a second. */
  static final long MIDDLE_STEPS = 1L << 26;

  /** Some seconds. */
  static final long MAX_STEPS = 1L << 32;

  /** A tier takes no more executions while those in it hold more values than this. */
  static final long MAX_HELD_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  private final EventLoop loop;

  // Few threads, because each execution may build a reply of the largest size.
  private final Tier last = new Tier("silkkv-resp-long", 1, MAX_STEPS, null);
  private final Tier middle = new Tier("silkkv-resp-middle", 2, MIDDLE_STEPS, last);

  ExecutionTiers(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Fails with a {@link Refusal} if the execution is too long, or has to wait too long.
   *
   * @param bytes of the values that it holds while it waits
   * @param execute runs several times, and the last run counts
   */
  <T> CompletableFuture<T> execute(long bytes, Function<WorkBudget, T> execute) {
    return start(bytes, true, execute);
  }

  /** Executes a round whose write is applied, and which therefore is never refused. */
  <T> CompletableFuture<T> executeAgain(Function<WorkBudget, T> execute) {
    return start(0, false, execute);
  }

  private <T> CompletableFuture<T> start(
      long bytes, boolean refusable, Function<WorkBudget, T> execute) {
    try {
      return CompletableFuture.completedFuture(execute.apply(new WorkBudget(LOOP_STEPS)));
    } catch (WorkBudget.Spent tooLong) {
      return middle.execute(bytes, refusable, execute);
    }
  }

  @Override
  public void close() {
    middle.threads.shutdownNow();
    last.threads.shutdownNow();
  }

  private final class Tier {
    /** Its queue is bounded by {@link KeyQueues}. */
    final ExecutorService threads;

    private final long steps;
    private final @Nullable Tier next;
    private long heldBytes;

    Tier(String name, int width, long steps, @Nullable Tier next) {
      this.threads = Executors.newFixedThreadPool(width, new DefaultThreadFactory(name, true));
      this.steps = steps;
      this.next = next;
    }

    <T> CompletableFuture<T> execute(
        long bytes, boolean refusable, Function<WorkBudget, T> execute) {
      if (bytes > 0 && heldBytes > MAX_HELD_BYTES) {
        return CompletableFuture.failedFuture(Refusal.busy());
      }
      heldBytes += bytes;
      long deadline = loop.ticker().nanoTime() + Rounds.MAX_WAIT_NANOS;
      return CompletableFuture.supplyAsync(
              () -> {
                if (refusable && loop.ticker().nanoTime() - deadline > 0) {
                  throw Refusal.busy();
                }
                return execute.apply(
                    new WorkBudget(refusable || next != null ? steps : Long.MAX_VALUE));
              },
              threads)
          .whenCompleteAsync((result, failure) -> heldBytes -= bytes, loop)
          .exceptionallyCompose(failure -> {
            if (!(Refusal.cause(failure) instanceof WorkBudget.Spent)) {
              return CompletableFuture.failedFuture(failure);
            } else if (next == null) {
              throw Refusal.tooMuchWork();
            }
            return next.execute(bytes, refusable, execute);
          });
    }
  }
}
