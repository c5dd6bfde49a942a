package io.silkkv.ops.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.testkit.internal.network.Network;
import io.silkkv.testkit.internal.network.Origins;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProcessOriginsTest {
  @Test
  void theOwnerOfASocketIsFoundByItsPort() throws IOException {
    Path proc = Path.of("/proc");
    Origins mine = new ProcessOrigins(proc, () -> Map.of("me", ProcessHandle.current().pid()));
    Origins others = new ProcessOrigins(proc, () -> Map.of("init", 1L << 30));
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket near = new Socket(server.getInetAddress(), server.getLocalPort())) {
      var caller = (InetSocketAddress) near.getLocalSocketAddress();
      assertThat(mine.now().of(0, caller)).isEqualTo("me");
      assertThat(others.now().of(0, caller)).isEqualTo(Network.CLIENTS);
    }
  }
}
