package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive, unpacked far from the sources. */
class ReleaseIT {
  @TempDir private Path dir;
  private Path installed;

  @BeforeEach
  void unpack() throws Exception {
    installed = ReleaseArchive.unpack(dir.resolve("my programs"));
  }

  @Test
  void itHoldsWhatAnOperatorNeedsAndNothingOfTheLab() throws Exception {
    assertThat(List.of("LICENSE", "NOTICE", "conf/node.yaml", "share/systemd/silkkv.service"))
        .allSatisfy(file -> assertThat(installed.resolve(file)).isNotEmptyFile());
    assertThat(installed.resolve("THIRD-PARTY.txt")).content().contains("ratis-server", "zstd");
    assertThat(Programs.output(dir, "tar", "-tzf", ReleaseArchive.file().toString()))
        .doesNotContain("silkkv-lab", "rocksdb", "jetcd", "jraft", "junit", "node_modules");
    assertThat(installed.resolve("share/proto/silkkv/v1/kv.proto"))
        .hasSameBinaryContentAs(Checkout.file("router/src/main/protobuf/silkkv/v1/kv.proto"));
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
  void itServesAPut() throws Exception {
    assertServes(List.of());
  }

  @Test
  @Tag("root")
  void itServesAUserWhoMayNotWriteToIt() throws Exception {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertServes(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
  }

  private void assertServes(List<String> asUser) throws Exception {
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
