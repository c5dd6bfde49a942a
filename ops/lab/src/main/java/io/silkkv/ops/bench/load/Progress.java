package io.silkkv.ops.bench.load;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.figures.SecondFigures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a run, told about once a second.
 *
 * @param elapsedSeconds since the start of the run
 * @param sent operations sent so far
 * @param answered operations answered so far, errors included
 * @param errors of these, the ones that failed
 * @param behindSeconds how long the next operation has been due already; 0 when the run keeps up
 * @param seconds figures that became final since the last time
 */
public record Progress(
    double elapsedSeconds,
    long sent,
    long answered,
    long errors,
    double behindSeconds,
    List<SecondFigures> seconds) {

  /** Is told; called by the thread that runs the load. */
  @FunctionalInterface
  public interface Listener {
    void progress(Progress progress);

    /** Whether the load is to end before its bound. An open loop then completes its second. */
    default boolean isOver(double elapsedSeconds) {
      return false;
    }

    /** An operation succeeded at this time of the clock. Called by any thread. */
    default void succeeded(long nanos) {}

    /** Whether an open loop leaves out an operation that is so late. Called by any thread. */
    default boolean skips(long nanosOverdue) {
      return false;
    }

    /** An open loop sends an operation. Times count from its start. Called by any thread. */
    default void sent(OpKind kind, long due, long now) {}

    /** An operation has ended. Times count from the start of the run. Called by any thread. */
    default void ended(OpKind kind, long due, long end, @Nullable Throwable error) {}

    /** Does not listen. */
    static Listener none() {
      return progress -> {};
    }

    /** Ends a load at its first error, since each further call might wait for its deadline. */
    static Listener untilAnError() {
      return new Listener() {
        /** Set by any thread. */
        private volatile boolean failed;

        @Override
        public void progress(Progress progress) {}

        @Override
        public void ended(OpKind kind, long due, long end, @Nullable Throwable error) {
          if (error != null) {
            failed = true;
          }
        }

        @Override
        public boolean isOver(double elapsedSeconds) {
          return failed;
        }
      };
    }
  }
}
