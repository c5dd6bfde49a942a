package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.testkit.cluster.SilkKvCluster;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
@Needs(Tool.CONTAINERS)
class SilkKvContainerIT {
  private static String image;

  @BeforeAll
  static void buildImage() throws Exception {
    image = image();
  }

  @Test
  void theManualsSampleWorks() {
    try (SilkKvContainer silkkv = new SilkKvContainer(image)) {
      silkkv.start();
      try (KvClient client = silkkv.newClient()) {
        client.put("user/1/name", "Ada");
        assertEquals("Ada", client.get("user/1/name").orElseThrow().valueText());
      }
    }
  }

  @Test
  void servesWithItsSettingsOnceItHasStarted() throws Exception {
    try (SilkKvContainer node = new SilkKvContainer(image).withSetting("limits.value-bytes", "3")) {
      node.start();
      try (KvClient connected = node.newClient()) {
        KvClient client = connected.withDeadline(Duration.ofMinutes(1));
        client.put("user/1/name", "Ada");
        node.split("user/");

        assertThat(client.get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
        assertThatThrownBy(() -> client.put("user/2/name", "Grace"))
            .isInstanceOf(KvException.InvalidRequest.class);
      }
      try (var page =
          URI.create("http://" + node.httpEndpoint() + "/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
            .contains("silkkv_", "shard=\"3\"");
      }
    }
  }

  @Test
  void anImageThatCannotBePulledIsNamedWithItsRemedy() throws IOException {
    String missing;
    try (ServerSocket closed = NodeDirectory.freePort()) {
      missing = "127.0.0.1:" + closed.getLocalPort() + "/silkkv:none";
    }
    try (SilkKvContainer node = new SilkKvContainer(missing);
        SilkKvCluster cluster = new SilkKvCluster(missing)) {
      assertThatThrownBy(node::start).hasMessageContainingAll(missing, "ops/docker/build");
      assertThatThrownBy(cluster::start).hasMessageContainingAll(missing, "ops/docker/build");
    }
  }

  @Test
  @Tag("soak")
  void aRegistryThatNeverAnswersIsGivenUp() throws IOException {
    try (ServerSocket silent = NodeDirectory.freePort();
        var node = new SilkKvContainer("127.0.0.1:" + silent.getLocalPort() + "/silkkv:none")) {
      assertThatThrownBy(node::start).hasMessageContaining("no registry answers within 10 s");
    }
  }

  /** Of the distribution that the checkout has; the last word that the script prints. */
  static String image() throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder("../../ops/docker/build", "--local-base")
            .redirectErrorStream(true)
            .start();
    String output =
        new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(build.waitFor()).as(output).isZero();
    return output.substring(output.lastIndexOf(' ') + 1);
  }
}
