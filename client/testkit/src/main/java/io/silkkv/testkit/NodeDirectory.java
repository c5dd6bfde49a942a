package io.silkkv.testkit;

import io.silkkv.testkit.internal.nodes.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The temporary directory of an embedded node, with a configuration on ports that were free. */
record NodeDirectory(Path root, String endpoint, String httpEndpoint) {
  private static final String HOST = "127.0.0.1";

  /** For a single node, which waits for no election longer than it must. */
  static NodeDirectory create() throws IOException {
    try (ServerSocket client = freePort();
        ServerSocket raft = freePort();
        ServerSocket http = freePort()) {
      Member self =
          new Member(
              "n1",
              address(client.getLocalPort()),
              address(raft.getLocalPort()),
              address(http.getLocalPort()));
      return create(
          self,
          Member.bootstrapConfig(List.of(self))
              + "raft: {election-timeout-min-millis: 500ms, election-timeout-max-millis: 750ms}\n");
    }
  }

  /**
   * @param sections of the configuration, beside those that all embedded nodes have
   */
  static NodeDirectory create(Member self, String sections) throws IOException {
    String config = NodeClasses.text("node.yaml") + sections;
    NodeDirectory directory =
        new NodeDirectory(Files.createTempDirectory("silkkv-"), self.address(), self.httpAddress());
    Files.writeString(directory.config(), config);
    return directory;
  }

  static ServerSocket freePort() throws IOException {
    return new ServerSocket(0, 1, host());
  }

  static InetAddress host() throws IOException {
    return InetAddress.getAllByName(HOST)[0];
  }

  static String address(int port) {
    return HOST + ":" + port;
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
