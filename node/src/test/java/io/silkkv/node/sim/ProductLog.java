package io.silkkv.node.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.base.Throwables;
import io.silkkv.raftsm.sim.World;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Takes over what the product logs on the simulation's thread. A task that fails is a finding
 * unless its process has lost power, or its disk has failed.
 */
final class ProductLog extends TurboFilter {
  private static final Pattern FAULT =
      Pattern.compile(".* failed; it is tried again|.*please report it|.* could not .*|.* broke");

  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final Thread thread = Thread.currentThread();
  private final World world;
  private final boolean verbose;

  ProductLog(World world, boolean verbose) {
    this.world = world;
    this.verbose = verbose;
    loggers.addTurboFilter(this);
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String format,
      Object[] arguments,
      Throwable cause) {
    if (!Thread.currentThread().equals(thread)) {
      return FilterReply.NEUTRAL;
    }
    boolean fault =
        level == Level.ERROR
            && format != null
            && FAULT.matcher(format).matches()
            && world.runsLiveHost();
    if (fault || (verbose && format != null && level.isGreaterOrEqual(Level.INFO))) {
      var line = MessageFormatter.arrayFormat(format, arguments);
      Throwable thrown = cause == null ? line.getThrowable() : cause;
      if (fault && (thrown == null || !SimulatedMount.explains(thrown))) {
        world.found(
            line.getMessage()
                + (thrown == null ? "" : ": " + Throwables.getStackTraceAsString(thrown)));
      } else if (thrown != null && level == Level.ERROR) {
        world.show(line.getMessage() + ": " + Throwables.getStackTraceAsString(thrown));
      } else {
        world.show(line.getMessage() + (thrown == null ? "" : ": " + thrown));
      }
    }
    return FilterReply.DENY;
  }

  void close() {
    loggers.getTurboFilterList().remove(this);
  }
}
