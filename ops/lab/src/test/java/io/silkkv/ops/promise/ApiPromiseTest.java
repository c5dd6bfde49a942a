package io.silkkv.ops.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.config.Setting;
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
 * What a release has offered stays. The files in {@code ops/api} list it, a fact a line; they only
 * grow. {@code -Dsilkkv.api.record} adds what is new.
 */
class ApiPromiseTest {
  @Test
  void javaClasses() throws IOException {
    assertClassesKept(
        "java.txt", "io.silkkv.client", "io.silkkv.router", "io.silkkv.engine", "io.silkkv.raftsm");
  }

  @Test
  @DisabledIfSystemProperty(named = "no-release", matches = ".*", disabledReason = "not built")
  void testKit() throws IOException {
    assertClassesKept("testkit.txt", "io.silkkv.testkit");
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

  private static void assertClassesKept(String name, String... packages) throws IOException {
    assertKept(name, new JavaApi(Path.of("../api", name)).factsOf(packages));
  }

  private static void assertKept(String name, Stream<String> facts) throws IOException {
    Path file = Path.of("../api", name);
    Set<String> offered = facts.collect(Collectors.toCollection(TreeSet::new));
    Set<String> promised = new TreeSet<>(Files.readAllLines(file));
    assertThat(promised.stream().filter(fact -> !offered.contains(fact)))
        .as("promised in ops/api/%s, but gone or changed; add and deprecate instead", name)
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
