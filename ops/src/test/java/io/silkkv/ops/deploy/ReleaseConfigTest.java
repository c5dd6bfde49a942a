package io.silkkv.ops.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration and the systemd unit of a release, against the node. */
class ReleaseConfigTest {
  private static final Path FILE = Path.of("release/node.yaml");

  private final NodeConfig shipped = load(FILE);

  private static NodeConfig load(Path file) {
    return NodeConfigLoader.load(file, Map.of(), List.of(), Capacity.SMALL);
  }

  @Test
  void settingsInCommentsExistAndShowTheirDefaults(@TempDir Path dir) throws IOException {
    String text = Files.readString(FILE).replaceAll("(?m)^  # ([a-z-]+: )", "  $1");
    assertThat(text).contains("\n  join: false");
    NodeConfig uncommented = load(Files.writeString(dir.resolve("node.yaml"), text));
    for (Setting<?> setting : Setting.values()) {
      Object value = uncommented.get(setting);
      assertThat(value).as(setting.key()).isEqualTo(shipped.get(setting));
    }
  }

  @Test
  void theImageFoundsASingleNodeButNotForAMemberThatLacksItsFile() {
    Path file = Path.of("docker/node.yaml");
    Map<String, String> image = Map.of("SILKKV_NODE_DATA_DIR", "/data");

    NodeConfig config = NodeConfigLoader.load(file, image, List.of(), Capacity.SMALL);

    assertThat(config.get(Setting.CLUSTER_BOOTSTRAP)).isTrue();
    assertThat(config.get(Setting.CLUSTER_NODES)).containsExactly(config.self());
    assertThatThrownBy(
            () -> NodeConfigLoader.load(file, image, List.of("node.id=n1"), Capacity.SMALL))
        .hasMessageContaining("not one of cluster.nodes");
  }

  @ParameterizedTest
  @CsvSource({
    "release/node.yaml, n1",
    "docker/node.yaml, single",
    "compose/node.yaml, n1",
    "kubernetes/base/node.yaml, silkkv-0"
  })
  void noShippedFileFixesTheClusterIdOrListensEverywhereWithoutTls(Path file, String node)
      throws IOException {
    List<String> everywhere =
        List.of("node.id=" + node, "node.data-dir=/data", "node.listen-host=0.0.0.0");

    assertThat(YamlFiles.one(file).getAsJsonObject("cluster").keySet())
        .contains("bootstrap")
        .doesNotContain("id");
    assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of(), everywhere, Capacity.SMALL))
        .hasMessageContaining("anybody could connect");
  }

  @Test
  void systemdWaitsForACleanStop() throws IOException {
    Properties unit = new Properties();
    unit.load(new StringReader(Files.readString(Path.of("release/silkkv.service"))));
    assertThat(1000 * Integer.parseInt(unit.getProperty("TimeoutStopSec")))
        .isGreaterThan(2 * shipped.get(Setting.NODE_SHUTDOWN_MILLIS));
  }
}
