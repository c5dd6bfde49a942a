package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class FrameLogTest {
  private static final String GRPC = "io.grpc.netty.shaded.io.grpc.netty";

  @Test
  void anApplicationThatLogsEverythingGetsNoFrames() {
    InternalLoggerFactory before = InternalLoggerFactory.getDefaultFactory();
    Logger grpc = Logger.getLogger(GRPC);
    try {
      InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
      grpc.setLevel(Level.ALL);
      assertThat(debugs("NettyClientHandler")).isTrue();
      new NettyLoop().shutdown();
      assertThat(debugs("NettyClientHandler")).isFalse();
      assertThat(debugs("Other")).isTrue();
    } finally {
      grpc.setLevel(null);
      InternalLoggerFactory.setDefaultFactory(before);
    }
  }

  private static boolean debugs(String name) {
    return InternalLoggerFactory.getInstance(GRPC + "." + name).isDebugEnabled();
  }
}
