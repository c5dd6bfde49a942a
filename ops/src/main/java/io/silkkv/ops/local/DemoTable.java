package io.silkkv.ops.local;

import java.io.PrintStream;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** One line per second, with what happened at its end. For one thread. */
final class DemoTable {
  private static final double NANOS_PER_MILLI = 1e6;

  private final PrintStream out;
  private int printed;

  DemoTable(PrintStream out) {
    this.out = out;
    out.println(" second     puts/s   p50 ms   p99 ms   max ms");
  }

  /** Prints the next second; the note may be empty. */
  void second(Histogram nanos, String note) {
    out.print(
        String.format(
            Locale.ROOT,
            "%7d %,10d %8.1f %8.1f %8.1f%s%n",
            ++printed,
            nanos.getTotalCount(),
            nanos.getValueAtPercentile(50) / NANOS_PER_MILLI,
            nanos.getValueAtPercentile(99) / NANOS_PER_MILLI,
            nanos.getMaxValue() / NANOS_PER_MILLI,
            note.isEmpty() ? "" : "  <- " + note));
    out.flush();
  }
}
