package io.silkkv.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/** The temporary directory of an embedded node, with a configuration on ports that were free. */
record NodeDirectory(Path root, String endpoint, String httpEndpoint) {
  private static final String HOST = "127.0.0.1";

  static NodeDirectory create() throws IOException {
    String defaults = NodeClasses.text("node.yaml");
    try (ServerSocket client = freePort();
        ServerSocket raft = freePort();
        ServerSocket http = freePort()) {
      NodeDirectory directory =
          new NodeDirectory(Files.createTempDirectory("silkkv-"), address(client), address(http));
      Files.writeString(
          directory.config(),
          defaults + cluster(directory.endpoint, address(raft), directory.httpEndpoint));
      return directory;
    }
  }

  /** The section of a configuration that founds a cluster of the one node n1. */
  static String cluster(String address, String raftAddress, String httpAddress) {
    return String.format(
        Locale.ROOT,
        """
        cluster:
          id: %s
          bootstrap: true
          nodes:
            - {id: n1, address: "%s", raft-address: "%s", http-address: "%s"}
        """,
        UUID.randomUUID(),
        address,
        raftAddress,
        httpAddress);
  }

  private static ServerSocket freePort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getAllByName(HOST)[0]);
  }

  private static String address(ServerSocket socket) {
    return HOST + ":" + socket.getLocalPort();
  }

  Path config() {
    return root.resolve("node.yaml");
  }

  Path data() {
    return root.resolve("data");
  }

  void delete() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
