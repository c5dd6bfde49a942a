package io.silkkv.node.boot.warmup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Silences the whole process's log until it is closed. Ratis' timers outlive the warm-up cluster,
 * so lines that name its nodes are dropped for a while longer. Thread-safe.
 */
final class QuietLog extends TurboFilter implements AutoCloseable {
  static final Duration ECHO = Duration.ofMinutes(1);

  private final LongSupplier nanoTime;

  /** Written once, by the thread that closes; null until then. */
  private volatile @Nullable Long closedAt;

  private QuietLog(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  static QuietLog begin(LongSupplier nanoTime) {
    QuietLog quiet = new QuietLog(nanoTime);
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(quiet);
    }
    return quiet;
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
    Long closed = closedAt;
    if (closed == null) {
      return FilterReply.DENY;
    }
    if (nanoTime.getAsLong() - closed >= ECHO.toNanos()) {
      logger.getLoggerContext().getTurboFilterList().remove(this);
      return FilterReply.NEUTRAL;
    }
    boolean echo =
        level.isGreaterOrEqual(Level.INFO)
            && (format + Arrays.toString(values)).contains(WarmUpCluster.NAME);
    return echo ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  @Override
  public void close() {
    closedAt = nanoTime.getAsLong();
  }
}
