package io.silkkv.node;

import io.silkkv.raftsm.runtime.Threads;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process when a clean stop does not: whoever restarts nodes counts on a bound, and an
 * orchestrator kills what outlives it. Nothing is lost, because the next start applies the rest of
 * the log. Logs the stacks of the threads, so that the cause can be found.
 */
final class StopLimit {
  private static final Logger LOG = LoggerFactory.getLogger(StopLimit.class);

  private static final int MAX_FRAMES = 30;

  private StopLimit() {}

  /**
   * Begins to watch.
   *
   * @param stopping the thread that stops the node
   * @param limitMillis how long it may take, in milliseconds
   * @param halt ends the process with an exit code
   */
  static void watch(Thread stopping, long limitMillis, IntConsumer halt) {
    Runnable watch =
        () -> {
          try {
            stopping.join(limitMillis);
          } catch (InterruptedException e) {
            // Nobody interrupts this thread; if somebody did, the stop would have no limit.
            LOG.warn("the stop of this node is not watched any more", e);
            return;
          }
          if (stopping.isAlive()) {
            LOG.error(
                "the stop did not end within {} ms; the process ends now, and the next start"
                    + " applies the rest of the log. Where the stop and what it may wait for"
                    + " stand:\n{}",
                limitMillis,
                where(stopping));
            halt.accept(0);
          }
        };
    Threads.thread("silkkv-stop-limit", watch).start();
  }

  /** The stopping thread, and all others that are in our code or that of the Raft library. */
  private static String where(Thread stopping) {
    StringBuilder text = new StringBuilder();
    append(text, stopping.getName(), stopping.getStackTrace());
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> {
          if (thread != stopping && Arrays.stream(stack).anyMatch(StopLimit::isKnown)) {
            append(text, thread.getName(), stack);
          }
        });
    return text.toString();
  }

  private static boolean isKnown(StackTraceElement element) {
    return element.getClassName().startsWith("io.silkkv.")
        || element.getClassName().startsWith("org.apache.ratis.server.");
  }

  private static void append(StringBuilder text, String name, StackTraceElement[] stack) {
    text.append(name).append('\n');
    for (int i = 0; i < Math.min(stack.length, MAX_FRAMES); i++) {
      text.append("    ").append(stack[i]).append('\n');
    }
  }
}
