package io.silkkv.raftsm.propose;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Who works for the batchers of a node, and what the node tells them.
 *
 * @param executor closes entries; may be shared by groups, but a task may wait a moment for the log
 *     of its group
 * @param timer ends waits for callers
 * @param nanoTime a clock that never goes back
 * @param sessionBytes what a shard's session table may take now, see {@link
 *     io.silkkv.raftsm.command.ShardEntry}
 * @param callersLoop the event loop of the calling thread, if it has one and appending cannot block
 *     it now; else null
 * @param entrySpacingNanos see {@link EntrySpacing}
 */
public record ProposalThreads(
    Executor executor,
    Timer timer,
    LongSupplier nanoTime,
    LongSupplier sessionBytes,
    Supplier<@Nullable Executor> callersLoop,
    LongSupplier entrySpacingNanos) {
  /** For callers without an event loop, on a volume without a limit. */
  public ProposalThreads(
      Executor executor, Timer timer, LongSupplier nanoTime, LongSupplier sessionBytes) {
    this(executor, timer, nanoTime, sessionBytes, () -> null, () -> 0);
  }

  /** Runs a short task later. */
  public interface Timer {
    /**
     * @throws RejectedExecutionException when it is shut down
     */
    void after(int micros, Runnable task);
  }

  /**
   * @throws RejectedExecutionException when they are shut down
   */
  void execute(Runnable task) {
    executor.execute(task);
  }

  /**
   * @throws RejectedExecutionException when they are shut down
   */
  void after(int micros, Runnable task) {
    timer.after(micros, task);
  }

  public long now() {
    return nanoTime.getAsLong();
  }
}
