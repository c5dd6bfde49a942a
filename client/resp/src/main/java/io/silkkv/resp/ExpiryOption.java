package io.silkkv.resp;

import io.silkkv.router.Limits;
import org.jspecify.annotations.Nullable;

/** Redis' four ways to say when a key expires. */
enum ExpiryOption {
  EX(1000, true),
  PX(1, true),
  EXAT(1000, false),
  PXAT(1, false);

  private final long unitMillis;
  private final boolean relative;

  ExpiryOption(long unitMillis, boolean relative) {
    this.unitMillis = unitMillis;
    this.relative = relative;
  }

  static @Nullable ExpiryOption named(String option) {
    return switch (option) {
      case "ex" -> EX;
      case "px" -> PX;
      case "exat" -> EXAT;
      case "pxat" -> PXAT;
      default -> null;
    };
  }

  boolean isRelative() {
    return relative;
  }

  /** The time of the wall clock that an argument means. It may have passed. */
  long time(Args args, int index, long now) {
    long time;
    try {
      time = Math.addExact(Math.multiplyExact(args.integer(index), unitMillis), relative ? now : 0);
    } catch (ArithmeticException overflow) {
      throw new Refusal(invalid(args));
    }
    if (time > now + Limits.MAX_TTL_MILLIS) {
      throw Refusal.ownLimit(invalid(args) + ": a key lives for ever or at most 100 years");
    }
    return time;
  }

  /** Like {@link #time}, of an argument that must be positive. */
  long positiveTime(Args args, int index, long now) {
    if (args.integer(index) <= 0) {
      throw new Refusal(invalid(args));
    }
    return time(args, index, now);
  }

  /** A TTL in this form, rounded to the nearest unit. */
  long show(long millisLeft, long now) {
    return (millisLeft + (relative ? 0 : now) + unitMillis / 2) / unitMillis;
  }

  private static String invalid(Args args) {
    return "ERR invalid expire time in '" + args.name() + "' command";
  }
}
