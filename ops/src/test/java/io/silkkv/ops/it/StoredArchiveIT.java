package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.base.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The destinations that release 0.4.0 wrote as a {@link SampleArchive} stay readable. */
@Tag("system")
class StoredArchiveIT {
  @TempDir Path dir;

  @BeforeEach
  void unpack() throws Exception {
    Programs.output(
        dir, "tar", "-xzf", Checkout.file("ops/src/test/data/archive-0.4.0.tar.gz").toString());
  }

  @Test
  void bothStillRestore() {
    assertWhole(dir.resolve("plain"));
    run("backup export", dir.resolve("plain")).ends(0, "\"later\"");
    run("backup export", dir.resolve("encrypted"), keyFile("key"))
        .ends(0, "--at reaches later restore points");
    assertWhole(dir.resolve("encrypted"), keyFile("key"));
  }

  @Test
  void anEncryptedPointFillsACluster() throws Exception {
    try (TestCluster empty = PointInTimeIT.started(dir.resolve("cluster"), 1, 1)) {
      silkkv("restore", dir.resolve("encrypted"), keyFile("key"), "--at=latest", empty).ends(0, "");

      assertThat(empty.client().stream(ScanOptions.all()))
          .map(entry -> entry.keyText() + ": " + entry.valueText())
          .containsExactly("a/kept: base", "a/ttl: base", "r/2: again", "z/ttl: change");
    }
  }

  @Test
  void itsKeyIsReplaced() {
    Path encrypted = dir.resolve("encrypted");
    String old = silkkv("backup", "key", "list", encrypted, keyFile("key")).out().strip();
    silkkv("backup", "key", "create", dir.resolve("next")).ends(0, "");
    silkkv("backup", "key", "add", encrypted, keyFile("key"), "--new-key-file", dir.resolve("next"))
        .ends(0, "added");
    silkkv("backup", "key", "remove", encrypted, keyFile("next"), "--id", old).ends(0, "removed");

    silkkv("backup", "list", encrypted, keyFile("key")).ends(77, "wrong key");
    assertWhole(encrypted, keyFile("next"));
  }

  @Test
  @Tag("soak")
  @Needs(Tool.GIT_HISTORY)
  void thePruneOfTheFifthReleaseDeletesNothingOfThisBuild() throws Exception {
    try (TestCluster cluster = PointInTimeIT.started(dir.resolve("cluster"), 1, 1)) {
      Path followed = dir.resolve("followed");
      Path secret = dir.resolve("secret");
      try (Following follower = new Following(followed, cluster)) {
        follower.nextPoint();
      }
      for (String value : List.of("1", "2")) {
        cluster.client().put("a", value);
        silkkv("backup", followed, cluster).ends(0, "");
        silkkv("backup", secret, cluster, keyFile("key")).ends(0, "");
      }
      for (Path destination : List.of(followed, secret)) {
        List<Path> before = PointInTimeIT.files(destination);
        Process prune =
            Release.FIFTH
                .launcher()
                .command(Invocation.words("backup", "prune", destination, "--keep=1"))
                .redirectErrorStream(true)
                .start();
        assertThat(new String(prune.getInputStream().readAllBytes(), UTF_8))
            .contains("needs a newer release");
        assertThat(prune.waitFor()).isEqualTo(ExitCode.DAMAGED);
        assertThat(PointInTimeIT.files(destination)).isEqualTo(before);
      }
    }
  }

  private String keyFile(String name) {
    return "--encryption-key-file=" + dir.resolve(name);
  }

  private static void assertWhole(Object... destination) {
    run("backup verify", destination).ends(0, " ok");
    String point = run("backup export --at=latest", destination).out();
    assertThat(point.replace('"', '\'').replaceAll("'2076-[^']+Z'", "LATER").lines())
        .containsExactly(
            "{'key':'a/kept','value':'base'}", "{'key':'a/ttl','value':'base','expires_at':LATER}",
            "{'key':'r/2','value':'again'}", "{'key':'z/ttl','value':'change','expires_at':LATER}");
    run("backup export", destination).ends(0, "exported 5 keys");
  }

  private static Invocation run(String command, Object... destination) {
    return silkkv(
        Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(destination)).toArray());
  }
}
