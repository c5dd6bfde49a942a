package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Task;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

/**
 * Makes several requests at once, and hands their answers over in order.
 *
 * @param width how many answers may be under way or waiting
 */
record ParallelFetch(CommandRuntime runtime, int width) {
  /** For answers of up to a few MiB. */
  private static final int USUAL_WIDTH = 8;

  /** What a segment takes of the heap while it is read: stored, copied and parsed. */
  private static final long SEGMENT_HEAP_BYTES = 48 << 20;

  /** What it leaves to the rest of a command, such as the sort of a restore. */
  private static final long OTHER_HEAP_BYTES = 160 << 20;

  /** Runs on the caller's thread. */
  interface Receiver<Q, A, E extends Exception> {
    void accept(Q request, A answer) throws E;
  }

  ParallelFetch(CommandRuntime runtime) {
    this(runtime, USUAL_WIDTH);
  }

  /** As wide as the heap allows. */
  static ParallelFetch ofSegments(CommandRuntime runtime) {
    long fitting = (Runtime.getRuntime().maxMemory() - OTHER_HEAP_BYTES) / SEGMENT_HEAP_BYTES;
    return new ParallelFetch(runtime, (int) Math.max(1, Math.min(USUAL_WIDTH, fitting)));
  }

  /** Ends at the first failure, and throws that. */
  <Q, A, E extends Exception> void forEach(
      List<Q> requests, Function<Q, A> ask, Receiver<Q, A, E> receiver) throws E {
    Queue<Task<A>> open = new ArrayDeque<>();
    Iterator<Q> unasked = requests.iterator();
    try {
      for (Q request : requests) {
        while (open.size() < width && unasked.hasNext()) {
          Q next = unasked.next();
          open.add(Task.start(runtime, "silkkv-read", () -> ask.apply(next)));
        }
        receiver.accept(request, answer(open.element()));
        open.remove();
      }
    } finally {
      open.forEach(Task::interrupt);
    }
  }

  private static <A> A answer(Task<A> task) {
    try {
      return task.result();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OpsException(ExitCode.UNAVAILABLE, "interrupted", e);
    }
  }
}
