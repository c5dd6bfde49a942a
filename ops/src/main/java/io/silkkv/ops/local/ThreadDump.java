package io.silkkv.ops.local;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What a JVM prints to its standard output when it is sent SIGQUIT. */
public final class ThreadDump {
  private static final String FIRST_LINE = "Full thread dump ";

  /** Comes after the last thread. */
  private static final String END = "JNI global refs";

  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 50;

  private ThreadDump() {}

  /** Reads what a process has printed. */
  @FunctionalInterface
  public interface Output {
    String read() throws IOException, InterruptedException;
  }

  /**
   * Waits until a dump that was asked for is complete.
   *
   * @return the newest dump in the output; what there is of it when it takes over ten seconds, as
   *     in a process that is frozen
   */
  public static String await(Output output, LongSupplier nanoClock)
      throws IOException, InterruptedException {
    long end = nanoClock.getAsLong() + LIMIT.toNanos();
    while (true) {
      String text = output.read();
      int from = text.lastIndexOf(FIRST_LINE);
      int to = from < 0 ? -1 : text.indexOf(END, from);
      if (to >= 0) {
        return text.substring(from, to);
      }
      if (nanoClock.getAsLong() - end > 0) {
        return from < 0 ? "no thread dump came" : text.substring(from);
      }
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean _ = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
