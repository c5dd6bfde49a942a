package io.silkkv.ops.bench.load;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a run, told about once a second.
 *
 * @param elapsedSeconds since the start of the run
 * @param seconds statistics that became final since the last time
 */
public record LoadProgress(double elapsedSeconds, List<SecondStatistics> seconds) {

  /** Is told; called by the thread that runs the load. */
  @FunctionalInterface
  public interface Listener {
    void progress(LoadProgress progress);

    /** Whether the load is to end before its bound. An open loop then completes its second. */
    default boolean isOver(double elapsedSeconds) {
      return false;
    }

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
        public void progress(LoadProgress progress) {}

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
