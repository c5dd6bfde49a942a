package io.silkkv.node.platform.fault;

import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;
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

  /** A group whose threads, and all that they start, report here until it is detached. */
  public Group group(String name) {
    return new Group(name, this);
  }

  /**
   * The threads of one node. A group outlives its node if a library has started a shared thread in
   * it.
   */
  public static final class Group extends ThreadGroup {
    /** Set to null once, by any thread. */
    private volatile @Nullable UncaughtErrors errors;

    private Group(String name, UncaughtErrors errors) {
      super(name);
      this.errors = errors;
    }

    /** Lets go of the node, so that it can be collected. Later failures are only logged. */
    public void detach() {
      errors = null;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
      UncaughtErrors attached = errors;
      if (attached == null) {
        LOG.error("thread {} of a closed node failed", thread.getName(), failure);
      } else {
        attached.uncaughtException(thread, failure);
      }
    }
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
