package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.docs.Page.Example;
import io.silkkv.ops.docs.Terminal.Job;
import io.silkkv.ops.it.Checkout;
import io.silkkv.ops.it.ReleaseArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual as the release archive has it, far from the sources. */
@Tag("system")
class ArchiveManualIT {
  private static final String AS_USER = "setpriv --reuid=7411 --regid=7411 --clear-groups ";

  @TempDir private Path dir;
  private Path home;
  private Path installed;

  @BeforeEach
  void unpack() throws Exception {
    home = Files.createDirectory(dir.resolve("my home"));
    installed = ReleaseArchive.unpack(home);
  }

  @Test
  void itHasAllPagesAndNoDeadLink() throws IOException {
    assertThat(Page.read(installed.resolve("README.md")).relativeLinks())
        .containsAll(
            Page.read(Checkout.file("README.md")).relativeLinks().stream()
                .filter(link -> link.startsWith("docs/"))
                .toList());
    assertThat(Page.manual(installed)).hasSameSizeAs(Page.manual(Checkout.file(".")));
    assertThat(DocsCheck.problems(installed))
        .filteredOn(problem -> !problem.contains("no test "))
        .isEmpty();
  }

  @Test
  void itAsksForNoBuildAndHasTheFilesForContainers() {
    assertThat(installed.resolve("README.md")).content().doesNotContain("Maven", "mvn");
    assertThat(installed.resolve("docs/operate/containers.md"))
        .content()
        .contains("cd share/compose");
    assertThat(installed.resolve("share/compose/.env")).isNotEmptyFile();
    assertThat(installed.resolve("share/kubernetes/roll")).isExecutable();
    assertThat(installed.resolve("share/kubernetes/chart/templates/_node.tpl")).isNotEmptyFile();
  }

  @Test
  @Needs(Tool.ROOT)
  void gettingStartedWorksWordForWordForAPlainUser() throws Exception {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(dir.resolve("passwd"), "ada:x:7411:7411::" + home + ":/bin/bash\n");

    Map<String, String> variables =
        Map.of(
            "SILKKV_JAVA_HOME",
            System.getProperty("java.home"),
            "SILKKV_JAVA_OPTS",
            "-XX:TieredStopAtLevel=1");
    try (Terminal terminal = new Terminal(home, variables)) {
      // The user needs an account. The terminal's mounts are its own.
      succeeds(
          terminal.run("mount --bind ../passwd /etc/passwd && chown -R 7411 . && cd silkkv-*"));
      for (Example example :
          Page.read(installed.resolve("docs/start/getting-started.md")).examples()) {
        // That section makes the archive.
        if (!example.section().endsWith("#The release archive")) {
          follow(example, terminal);
        }
      }
    }
    assertThat(Files.getAttribute(home.resolve(".silkkv/n1"), "unix:uid")).isEqualTo(7411);
  }

  private static void follow(Example example, Terminal terminal) throws IOException {
    String line = example.line();
    if (line.startsWith("export ")) {
      succeeds(terminal.run(line));
    } else if (line.matches("\\S*silkkv (up|node)\\b.*")) {
      Job server = terminal.start(asUser("exec " + line));

      server.await(() -> server.out().contains("ready ") || server.hasEnded());
      assertThat(server.hasEnded()).as(server.transcript()).isFalse();
    } else {

      Job job = terminal.run(asUser(line));
      // The page asks for the status after it has killed a node.
      assertThat(job.awaitExit())
          .as(job.transcript())
          .isEqualTo(line.equals("silkkv status") ? 3 : 0);
      assertThat(job.out()).as(job.transcript()).startsWith(example.output());
    }
  }

  private static String asUser(String line) {
    return AS_USER + "bash -o pipefail -c '" + line.replace("'", "'\\''") + "'";
  }

  private static void succeeds(Job job) throws IOException {
    assertThat(job.awaitExit()).as(job.transcript()).isZero();
  }
}
