package io.silkkv.node.platform.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.Marker;

/**
 * Drops what libraries log below INFO. There Netty dumps frames with their keys, values and tokens,
 * Ratis its requests, and the S3 client its signed headers. Logback finds it as a service, so it
 * holds for nodes, gateways and commands under any configuration. Thread-safe.
 */
public final class LibraryLogs extends TurboFilter implements Configurator {
  /** For Logback's service loader. */
  public LibraryLogs() {}

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    start();
    loggers.addTurboFilter(this);
    return ExecutionStatus.INVOKE_NEXT_IF_ANY;
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
    boolean detail =
        !level.isGreaterOrEqual(Level.INFO) && level.isGreaterOrEqual(logger.getEffectiveLevel());
    return detail && !isOwn(logger.getName()) ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private static boolean isOwn(String logger) {
    return logger.startsWith("io.silkkv.") || logger.startsWith("silkkv.");
  }
}
