package io.silkkv.ops.bench.frame;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.page.Unit;

/** Refuses the options of a benchmark. */
public final class Flags {
  private Flags() {}

  public static void within(String option, double value, double least, double most) {
    if (!(value >= least && value <= most)) {
      throw bad(
          option + " is " + text(value) + ", but must be " + text(least) + " to " + text(most));
    }
  }

  public static long atLeast(String option, long value, long least) {
    if (value < least) {
      throw bad(
          option
              + " is "
              + text((double) value)
              + ", but must be at least "
              + text((double) least));
    }
    return value;
  }

  private static String text(double number) {
    return number == Math.rint(number) ? Unit.COUNT.text(number) : String.valueOf(number);
  }

  public static OpsException bad(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }
}
