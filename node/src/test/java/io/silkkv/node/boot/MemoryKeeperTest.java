package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class MemoryKeeperTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Connects to a port, starts its keeper, and then echoes a byte. */
  static final class Node {
    private Node() {}

    public static void main(String[] args) throws IOException {
      try (Socket socket =
          new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]))) {
        MemoryKeeper.start();
        socket.getInputStream().transferTo(socket.getOutputStream());
      }
    }
  }

  @Test
  void theSocketsOfAKilledProcessCloseBeforeItsMemoryIsFreed() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process node = start(port);
      try (Socket peer = port.accept()) {
        ProcessHandle keeper = keeperOf(node);
        try {
          peer.getOutputStream().write(7);
          assertThat(peer.getInputStream().read()).as("its own files stay open").isEqualTo(7);
          signal("TERM", keeper);
          signal("STOP", keeper);
          Awaitility.await().atMost(LIMIT).until(() -> status(keeper).contains("(stopped)"));

          node.destroyForcibly().waitFor();

          assertThat(peer.getInputStream().read()).isEqualTo(-1);
          assertThat(status(keeper)).contains(MemoryKeeper.NAME, "VmRSS");
          signal("CONT", keeper);
          Awaitility.await().atMost(LIMIT).until(() -> !status(keeper).contains("VmRSS"));
        } finally {
          keeper.destroyForcibly();
        }
      } finally {
        node.destroyForcibly();
      }
    }
  }

  @Test
  void aProcessGoesOnWithoutItsKeeperAndEndsAsUsual() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process node = start(port);
      try (Socket peer = port.accept()) {
        ProcessHandle keeper = keeperOf(node);
        keeper.destroyForcibly();
        Awaitility.await("no zombie stays").atMost(LIMIT).until(() -> status(keeper).isEmpty());

        peer.shutdownOutput();

        assertThat(node.waitFor()).isZero();
      } finally {
        node.destroyForcibly();
      }
    }
  }

  private static Process start(ServerSocket port) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Node.class.getName(),
            String.valueOf(port.getLocalPort()))
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private static ProcessHandle keeperOf(Process node) {
    return Awaitility.await()
        .atMost(LIMIT)
        .until(() -> node.children().findAny(), Optional::isPresent)
        .orElseThrow();
  }

  private static void signal(String name, ProcessHandle process) throws Exception {
    String command = "kill -" + name + " " + process.pid();
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
  }

  /** Empty once it is gone. */
  private static String status(ProcessHandle process) throws IOException {
    Path directory = Path.of("/proc", String.valueOf(process.pid()));
    try {
      return Files.readString(directory.resolve("status"));
    } catch (IOException failure) {
      if (Files.exists(directory)) {
        throw failure;
      }
      return "";
    }
  }
}
