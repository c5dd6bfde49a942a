package io.silkkv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Real sockets. {@code ECHO} needs no cluster, so the gateway's client never connects. */
class SocketLoopsTest {
  @Test
  void pipelinesOnSocketThreadsAreAnsweredWholeAndInOrderAfterTheInputEnds() throws IOException {
    StringBuilder commands = new StringBuilder();
    StringBuilder replies = new StringBuilder();
    for (int i = 10_000; i < 30_000; i++) {
      commands.append("echo ").append(i).append("\r\n");
      replies.append("$5\r\n").append(i).append("\r\n");
    }
    List<Socket> sockets = new ArrayList<>();
    try (RespServer server =
        RespServer.builder(() -> KvClient.builder().endpoint("127.0.0.1:1"))
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start(2)) {
      for (int i = 0; i < SocketLoops.DIRECT_CONNECTIONS + 4; i++) {
        Socket socket = new Socket(server.address().getAddress(), server.address().getPort());
        sockets.add(socket);
        socket.getOutputStream().write("echo a\r\n".getBytes(US_ASCII));
        assertThat(socket.getInputStream().readNBytes(7))
            .asString(US_ASCII)
            .isEqualTo("$1\r\na\r\n");
      }
      assertThat(Thread.getAllStackTraces().keySet())
          .anyMatch(thread -> thread.getName().startsWith("silkkv-resp-socket"));

      for (Socket socket : sockets) {
        socket.getOutputStream().write(commands.toString().getBytes(US_ASCII));
        socket.shutdownOutput();
      }

      for (Socket socket : sockets) {
        try (socket) {
          assertThat(socket.getInputStream().readAllBytes())
              .asString(US_ASCII)
              .isEqualTo(replies.toString());
        }
      }
    }
  }
}
