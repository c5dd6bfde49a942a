package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive, unpacked far from the sources. */
@Tag("system")
class ReleaseIT {
  @TempDir private Path dir;
  private Path installed;

  @BeforeEach
  void unpack() throws Exception {
    installed = ReleaseArchive.unpack(dir.resolve("my programs"));
  }

  @Test
  void itHoldsWhatAnOperatorNeedsAndNothingOfTheLab() throws Exception {
    assertThat(
            List.of(
                "LICENSE",
                "NOTICE",
                "conf/node.yaml",
                "share/systemd/silkkv.service",
                "share/systemd/silkkv-follow.service"))
        .allSatisfy(file -> assertThat(installed.resolve(file)).isNotEmptyFile());
    assertThat(installed.resolve("THIRD-PARTY.txt")).content().contains("ratis-server", "zstd");
    assertThat(Programs.output(dir, "tar", "-tzf", ReleaseArchive.file().toString()))
        .doesNotContain("silkkv-lab", "rocksdb", "jetcd", "jraft", "junit", "node_modules");
    assertThat(installed.resolve("share/proto/silkkv/v1/kv.proto"))
        .hasSameBinaryContentAs(Checkout.file("router/src/main/protobuf/silkkv/v1/kv.proto"));
    String advisories = Files.readString(installed.resolve("docs/operate/security.md"));
    assertThat(Pattern.compile("[\\w.-]+\\.jar").matcher(advisories).results())
        .isNotEmpty()
        .allSatisfy(jar ->
            assertThat(installed.resolve("lib/" + jar.group()))
                .as("named in security.md")
                .exists());
    String completes = ". share/completion/silkkv.bash && complete -p silkkv";
    assertThat(Programs.output(installed, "bash", "-c", completes)).contains("-F");
    assertThat(Programs.output(silkkv(List.of(), "help"))).contains("kv", "status");
  }

  @Test
  void itNamesItsVersionAndIgnoresTheJarsOfAnEarlierRelease() throws Exception {
    String release = installed.getFileName().toString().replace("silkkv-", "");
    String version = Programs.output(silkkv(List.of(), "--version"));
    assertThat(version).startsWith("SilkKV " + release + "+").matches(".*\\+\\p{XDigit}{8}\n");

    Files.writeString(installed.resolve("lib/silkkv-node-0.0.1.jar"), "left behind");
    assertThat(Programs.output(silkkv(List.of(), "--version"))).isEqualTo(version);
  }

  @Test
  void theBillOfMaterialsHasTheChecksumOfEveryLibraryAndNothingElse() throws Exception {
    Path file = ReleaseArchive.file().resolveSibling(installed.getFileName() + ".cdx.json");
    JsonObject bill = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
    List<String> listed = new ArrayList<>();
    listed.add(jarName(bill.getAsJsonObject("metadata").getAsJsonObject("component")));
    for (JsonElement each : bill.getAsJsonArray("components")) {
      JsonObject library = each.getAsJsonObject();
      listed.add(jarName(library));
      assertThat(installed.resolve("lib").resolve(jarName(library)))
          .hasDigest("SHA-256", sha256(library));
    }
    assertThat(installed.resolve("lib").toFile().list((lib, name) -> name.endsWith(".jar")))
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  private static String jarName(JsonObject component) {
    Matcher classifier =
        Pattern.compile("classifier=([^&]+)").matcher(component.get("purl").getAsString());
    return component.get("name").getAsString()
        + "-"
        + component.get("version").getAsString()
        + (classifier.find() ? "-" + classifier.group(1) : "")
        + ".jar";
  }

  private static String sha256(JsonObject component) {
    return component.getAsJsonArray("hashes").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(hash -> hash.get("alg").getAsString().equals("SHA-256"))
        .findAny()
        .orElseThrow()
        .get("content")
        .getAsString();
  }

  @Test
  void itServesAPutThatItsSdkReads() throws Exception {
    assertServes(List.of(), this::assertTheSdkReads);
  }

  @Test
  @Needs(Tool.ROOT)
  void itServesAUserWhoMayNotWriteToIt() throws Exception {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertServes(
        List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"), port -> {});
  }

  @Test
  void aGetLoadsNothingThatItDoesNotNeed() throws Exception {
    assertServes(
        List.of(),
        port -> {
          ProcessBuilder get =
              silkkv(
                  List.of(), "kv", "get", "city", "--endpoint=127.0.0.1:" + port, "--deadline=60");
          get.environment().put("SILKKV_JAVA_OPTS", "-Xlog:class+load:file=loaded");
          Programs.output(get);
          assertThat(Files.readAllLines(dir.resolve("loaded")))
              .anyMatch(line -> line.contains("KvCommand"))
              .noneMatch(Pattern.compile("logback|KvScanCommand|epoll\\.Native ").asPredicate());
        });
  }

  private void assertTheSdkReads(int port) throws Exception {
    Files.writeString(
        installed.resolve("Hello.java"),
        """
        class Hello {
          public static void main(String[] args) {
            try (var client = io.silkkv.client.KvClient.builder().endpoint("127.0.0.1:%d").build()) {
              var patient = client.withDeadline(java.time.Duration.ofMinutes(1));
              System.out.println("in " + patient.get("city").orElseThrow().valueText());
            }
          }
        }
        """
            .formatted(port));
    assertThat(
            Programs.output(
                installed, "bash", "-ec", Manual.example("java-client.md", "From the archive")))
        .contains("in Paris");
  }

  private void assertServes(List<String> asUser, ThrowingConsumer<Integer> atPort)
      throws Exception {
    int port = TestPorts.inARow(10);
    String endpoint = "--endpoint=127.0.0.1:" + port;
    Path said = dir.resolve("said");
    Process up =
        silkkv(asUser, "up", "--nodes=1", "--dir=data", "--base-port=" + port)
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> Files.readString(said).contains("ready endpoints=") || !up.isAlive());
      assertThat(up.isAlive()).as(Files.readString(said)).isTrue();
      Programs.output(silkkv(asUser, "kv", "put", endpoint, "--deadline=60", "city", "Paris"));
      assertThat(Programs.output(silkkv(asUser, "kv", "get", endpoint, "--deadline=60", "city")))
          .isEqualTo("Paris\n");
      atPort.accept(port);
    } finally {
      up.destroy();
    }
    assertThat(up.waitFor()).as(Files.readString(said)).isZero();
  }

  private ProcessBuilder silkkv(List<String> asUser, String... arguments) {
    ProcessBuilder command =
        new Launcher(installed.resolve("bin/silkkv"), Path.of(System.getProperty("java.home")))
            .command(List.of(arguments));
    command.command().addAll(0, asUser);
    command.environment().put("HOME", dir.toString());
    return command.directory(dir.toFile());
  }
}
