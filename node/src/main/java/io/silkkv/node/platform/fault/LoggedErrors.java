package io.silkkv.node.platform.fault;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the two failures that Ratis, gRPC and Netty catch and log, but do not repair: a thread that
 * could not be started, whose work nobody does, and an event loop that has ended. Thread-safe.
 */
final class LoggedErrors extends UnsynchronizedAppenderBase<ILoggingEvent> {
  /** How Netty says that an event loop ends. */
  private static final String LOOP_ENDED = "Unexpected exception from an event executor";

  private final FaultHandler faults;

  LoggedErrors(FaultHandler faults) {
    this.faults = faults;
  }

  /** Watches the log of this process from now on. */
  static void tell(FaultHandler faults) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      LoggedErrors errors = new LoggedErrors(faults);
      errors.setContext(context);
      errors.start();
      context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(errors);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (!(event.getThrowableProxy() instanceof ThrowableProxy logged)
        || event.getLoggerName().equals(FaultHandler.class.getName())) {
      return;
    }
    Throwable failure = unwrap(logged.getThrowable());
    if (failure instanceof OutOfMemoryError
        && String.valueOf(failure.getMessage()).contains("native thread")) {
      faults.fatal("thread " + event.getThreadName() + " could not start another", failure);
    } else if (String.valueOf(event.getMessage()).startsWith(LOOP_ENDED)) {
      faults.fatal("event loop " + event.getThreadName() + " has ended", failure);
    }
  }

  /** Only what futures wrap: the cause of another exception may have come from another node. */
  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null
            && (failure instanceof CompletionException || failure instanceof ExecutionException)
        ? unwrap(cause)
        : failure;
  }
}
