package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Node.js example of the release archive, against a cluster. */
@Tag("system")
@Needs(Tool.NODE_JS)
class NodeJsIT {
  @Test
  void itPassesItsTestsAndRunsAsTheManualShows(@TempDir Path dir) throws Exception {
    Path installed = ReleaseArchive.unpack(dir.resolve("my programs"));
    Path example = installed.resolve("share/nodejs");
    assertThat(example.resolve("package-lock.json")).content().doesNotContain("\"resolved\"");
    assertThat(example.resolve("example.js"))
        .content()
        .contains(Manual.example("grpc.md", "Its calls"));
    try (TestCluster cluster = RestoreIT.cluster(dir.resolve("cluster"), 3, 1)) {
      String endpoints = String.join(",", cluster.local().spec().endpoints());
      String shown = Manual.example("grpc.md", "Node.js");
      String script =
          shown
              .lines()
              .filter(line -> line.startsWith("$ "))
              .map(line -> line.substring(2).replace("client/nodejs", "share/nodejs"))
              .map(line -> line.replace("127.0.0.1:7400", endpoints))
              .collect(Collectors.joining("\n"));

      assertThat(Programs.output(installed, "bash", "-ec", script))
          .isEqualTo(shown.replaceAll("(?m)^\\$ .*\n", ""));
      assertThat(
              Programs.output(
                  example,
                  "env",
                  "ENDPOINTS=" + endpoints,
                  "node",
                  "--test-reporter=tap",
                  "silkkv.test.js"))
          .contains("# pass 4");
    }
  }
}
