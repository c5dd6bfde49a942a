package io.silkkv.testkit.internal.images;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.testcontainers.utility.DockerImageName;

/** What needs no container engine. {@code SilkKvContainerIT} has the rest. */
class NeededImagesTest {
  private static List<String> needed(Map<String, String> variables, boolean seeksHost) {
    return NeededImages.remedies(
            DockerImageName.parse("silkkv:1"), name -> variables.getOrDefault(name, ""), seeksHost)
        .entrySet()
        .stream()
        .map(image -> image.getKey() + " " + image.getValue())
        .toList();
  }

  @Test
  void eachImageOfTestcontainersComesWithTheVariableThatAvoidsIt() {
    assertThat(needed(Map.of(), true))
        .satisfiesExactly(
            node -> assertThat(node).startsWith("silkkv:1 ").contains("ops/docker/build"),
            ryuk -> assertThat(ryuk).matches("testcontainers/ryuk:\\d[\\d.]+ .*RYUK_DISABLED=true"),
            tiny -> assertThat(tiny).matches("alpine:\\d[\\d.]+ .*HOST_OVERRIDE.*"));
  }

  @Test
  void anImageThatWillNotBeUsedIsNotAskedFor() {
    assertThat(needed(Map.of("TESTCONTAINERS_RYUK_DISABLED", "true"), false)).hasSize(1);
    assertThat(needed(Map.of("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1"), true)).hasSize(2);
  }
}
