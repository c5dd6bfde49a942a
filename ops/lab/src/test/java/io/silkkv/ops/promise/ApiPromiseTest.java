package io.silkkv.ops.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * What users are offered changes only on purpose. The files in {@code ops/api} list it, a fact a
 * line. {@code -Dsilkkv.api.record} adds what is new; a break is removed by hand.
 */
class ApiPromiseTest {
  @Test
  void javaClasses() throws IOException {
    assertKept("java.txt", JavaApi.factsOf("io.silkkv.client"));
  }

  @Test
  @DisabledIfSystemProperty(named = "no-release", matches = ".*", disabledReason = "not built")
  void testKit() throws IOException {
    assertKept("testkit.txt", JavaApi.factsOf("io.silkkv.testkit"));
  }

  @Test
  @DisabledIfSystemProperty(named = "no-release", matches = ".*", disabledReason = "not built")
  void springBootStarter() throws IOException {
    assertKept("spring-boot.txt", StarterApi.facts());
  }

  @Test
  void wireContract() throws IOException {
    assertKept("proto.txt", WireApi.facts());
  }

  @Test
  void commandsAndFlags() throws IOException {
    assertKept("commands.txt", CommandApi.facts());
  }

  @Test
  void settings() throws IOException {
    assertKept("settings.txt", Stream.of(Setting.values()).map(Setting::key));
  }

  private static void assertKept(String name, Stream<String> facts) throws IOException {
    Path file = Path.of("../api", name);
    Set<String> offered = facts.collect(Collectors.toCollection(TreeSet::new));
    Set<String> promised = new TreeSet<>(Files.readAllLines(file));
    assertThat(promised.stream().filter(fact -> !offered.contains(fact)))
        .as(
            "promised in ops/api/%s, but gone or changed; a break needs a step in docs/CHANGELOG.md",
            name)
        .isEmpty();
    if (System.getProperty("silkkv.api.record") != null) {
      Files.write(file, offered);
    } else {
      assertThat(offered.stream().filter(fact -> !promised.contains(fact)))
          .as("new; -Dsilkkv.api.record promises it in ops/api/%s", name)
          .isEmpty();
    }
  }
}
