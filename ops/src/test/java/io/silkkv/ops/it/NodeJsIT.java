package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of the Node.js client of the release archive, against a cluster and the Java client. */
@Tag("system")
@Needs(Tool.NODE_JS)
class NodeJsIT {
  @Test
  void itPassesItsTestsAndRunsAsTheManualShows(@TempDir Path dir) throws Exception {
    Path installed = ReleaseArchive.unpack(dir.resolve("my programs"));
    Path example = installed.resolve("share/nodejs");
    Path shop = dir.resolve("shop");
    for (String lock : List.of("package-lock.json", "test/package-lock.json")) {
      assertThat(example.resolve(lock)).content().doesNotContain("\"resolved\"");
    }
    assertThat(example.resolve("example.js"))
        .content()
        .contains(Manual.example("grpc.md", "Calls of the Node.js client"));
    try (TestCluster cluster = RestoreIT.cluster(dir.resolve("cluster"), 3, 1)) {
      String endpoints = String.join(",", cluster.local().spec().endpoints());
      String shown = Manual.example("grpc.md", "Node.js");
      String script =
          shown
              .lines()
              .filter(line -> line.startsWith("$ "))
              .map(line -> line.substring(2).replace("client/nodejs", "share/nodejs"))
              .map(line -> line.replace("127.0.0.1:7400", endpoints))
              .map(line -> line.replace("~/shop", "'" + shop + "'"))
              .collect(Collectors.joining("\n"));

      assertThat(Programs.output(installed, "bash", "-ec", script))
          .isEqualTo(shown.replaceAll("(?m)^\\$ .*\n", ""));
      String imports = "import { SilkKv } from 'silkkv'; console.log(SilkKv.name)";
      assertThat(Programs.output(shop, "node", "--input-type=module", "-e", imports))
          .isEqualTo("SilkKv\n");
      assertThat(
              Programs.output(
                  shop.resolve("silkkv"),
                  "env",
                  "ENDPOINTS=" + endpoints,
                  "PROTOS=" + installed.resolve("share/proto"),
                  "node",
                  "--test-reporter=tap",
                  "silkkv.test.js"))
          .contains("# pass 8");
      Path tests = shop.resolve("silkkv/test");
      Programs.output(tests, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
      assertThat(Programs.output(tests, "npm", "test")).contains("# pass 8");
      assertActsAsTheJavaClient(tests, cluster.client(), endpoints);
    }
  }

  /** The tests before have left two shards. */
  private static void assertActsAsTheJavaClient(Path tests, KvClient client, String endpoints)
      throws IOException, InterruptedException {
    long seed = Long.getLong("silkkv.seed", 1);
    client.deleteAll();
    List<SeededCalls.Outcome> java = SeededCalls.run(client, seed, Rounds.of(1_200));
    Files.writeString(
        tests.resolve("calls.json"),
        java.stream().map(SeededCalls.Outcome::call).toList().toString());
    client.deleteAll();

    List<String> nodeJs =
        Programs.output(tests, "node", "replay.ts", endpoints, "calls.json").lines().toList();

    assertThat(nodeJs).hasSameSizeAs(java);
    for (int i = 0; i < java.size(); i++) {
      assertThat(nodeJs.get(i))
          .as("seed %d, call %d: %s", seed, i, java.get(i).call())
          .isEqualTo(java.get(i).text());
    }
  }
}
