package io.silkkv.client;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLogger;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.Log4J2LoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Turns off gRPC's log of HTTP/2 frames. In an application that logs at DEBUG, it would show the
 * token of each call, and keys and values. gRPC has no switch for it, so this stands before the
 * factory of its Netty's loggers, and leaves all others alone. Thread-safe.
 */
final class FrameLog extends InternalLoggerFactory {
  /** Held, because the JDK forgets the level of a logger that nobody holds. */
  private static final Logger SILENT = Logger.getLogger(FrameLog.class.getName());

  private final InternalLoggerFactory others;

  private FrameLog(InternalLoggerFactory others) {
    this.others = others;
  }

  /** For the connections that are made from now on. */
  static void turnOff() {
    SILENT.setLevel(Level.OFF);
    InternalLoggerFactory present = getDefaultFactory();
    if (!(present instanceof FrameLog)) {
      setDefaultFactory(new FrameLog(present));
    }
  }

  @Override
  protected InternalLogger newInstance(String name) {
    JdkLoggerFactory jdk = (JdkLoggerFactory) JdkLoggerFactory.INSTANCE;
    // Only the subclasses make this method public.
    if (name.endsWith(".NettyClientHandler")) {
      return jdk.newInstance(SILENT.getName());
    } else if (others instanceof Slf4JLoggerFactory slf4j) {
      return slf4j.newInstance(name);
    } else if (others instanceof Log4J2LoggerFactory log4j) {
      return log4j.newInstance(name);
    }
    return jdk.newInstance(name);
  }
}
