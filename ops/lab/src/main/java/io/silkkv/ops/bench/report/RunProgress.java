package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import io.silkkv.ops.page.Unit;
import java.io.PrintStream;
import java.util.Locale;

/**
 * What a person sees while a benchmark runs: a line every ten seconds, and one for each second in
 * which calls failed. Thread-safe.
 */
public final class RunProgress implements LoadProgress.Listener {
  private static final int EVERY_SECONDS = 10;

  private final PrintStream out;

  public RunProgress(PrintStream out) {
    this.out = out;
  }

  /** A load begins, which takes so long when the system keeps up. */
  public void begin(String what, double seconds) {
    note(String.format(Locale.ROOT, "%s: %.0f s", what, seconds));
  }

  @Override
  public void progress(LoadProgress now) {
    for (SecondStatistics one : now.seconds()) {
      if (one.errors() > 0 || (one.second() + 1) % EVERY_SECONDS == 0) {
        note(
            String.format(
                Locale.ROOT,
                "  second %d: %,d %ss, %,d failed, p99 %s, max %s",
                one.second() + 1,
                one.finished(),
                one.op().jsonName(),
                one.errors(),
                Unit.MICROS.text(one.p99() / 1e3),
                Unit.MICROS.text(one.max() / 1e3)));
      }
    }
  }

  public void note(String text) {
    out.println(text);
  }
}
