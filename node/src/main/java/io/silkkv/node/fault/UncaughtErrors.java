package io.silkkv.node.fault;

import java.util.Arrays;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides about what no code has caught. An {@link Error} may have struck between any two steps,
 * and a thread with a job of its own is not replaced, so both are fatal. An exception in the task
 * of a pool is logged, and the pool replaces its thread. Thread-safe.
 */
public final class UncaughtErrors implements Thread.UncaughtExceptionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(UncaughtErrors.class);

  private static final Set<String> POOLS =
      Set.of(
          "java.util.concurrent.ThreadPoolExecutor$Worker",
          "java.util.concurrent.ForkJoinWorkerThread");

  private final FaultHandler faults;

  /** Never false again. */
  private volatile boolean stopping;

  public UncaughtErrors(FaultHandler faults) {
    this.faults = faults;
  }

  /** Watches all threads of the JVM, so it is only for a process of SilkKV's own. */
  public void watchProcess() {
    Thread.setDefaultUncaughtExceptionHandler(this);
    LoggedErrors.tell(faults);
  }

  /** A group whose threads, and all that they start, report here. */
  public ThreadGroup group(String name) {
    return new ThreadGroup(name) {
      @Override
      public void uncaughtException(Thread thread, Throwable failure) {
        UncaughtErrors.this.uncaughtException(thread, failure);
      }
    };
  }

  /** From now on threads meet closed parts, and their exceptions are only logged. */
  public void expectStop() {
    stopping = true;
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (failure instanceof Error || !(stopping || isOfPool(failure))) {
      faults.fatal("thread " + thread.getName() + " failed", failure);
    } else {
      LOG.error("a task of thread {} failed", thread.getName(), failure);
    }
  }

  /** Libraries make pools of their own, and only the stack tells their threads from others. */
  private static boolean isOfPool(Throwable failure) {
    return Arrays.stream(failure.getStackTrace())
        .anyMatch(frame -> POOLS.contains(frame.getClassName()));
  }
}
