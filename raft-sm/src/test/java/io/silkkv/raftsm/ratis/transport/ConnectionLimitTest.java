package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  @Test
  void aSocketBeyondTheLimitIsClosedUntilAnotherLeaves() throws Exception {
    NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(HERE, 0));
    Server server =
        new ConnectionLimit(1, RaftTls.inbound(NodeTls.OFF)).guard(builder).build().start();
    try {
      try (Socket first = new Socket(HERE, server.getPort())) {
        assertThat(first.getInputStream().read()).isNotNegative();
        assertThat(isGreeted(server)).isFalse();
      }
      await().until(() -> isGreeted(server));
    } finally {
      server.shutdownNow();
    }
  }

  private static boolean isGreeted(Server server) throws IOException {
    try (Socket socket = new Socket(HERE, server.getPort())) {
      return socket.getInputStream().read() >= 0;
    }
  }
}
