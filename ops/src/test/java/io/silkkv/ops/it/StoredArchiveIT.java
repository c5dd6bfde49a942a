package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.ScanOptions;
import io.silkkv.ops.backup.catalog.ArchiveTest;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The destinations that releases wrote as a {@link SampleArchive} stay readable. */
@Tag("system")
class StoredArchiveIT {
  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0"})
  void bothStillRestore(String version) throws Exception {
    unpack(version);
    Path plain = dir.resolve("plain");
    List<PointName> points = ArchiveTest.pointsOf(BackupCatalog.at(plain));
    PointName last = points.getLast();
    assertWhole(plain, "--at=" + last.taken());
    run("backup export", plain).ends(0, "\"later\"");
    run("backup export", plain, "--backup=" + last.base()).ends(0, "exported 5 keys");
    run("backup verify", plain).ends(0, " ok");
    run("backup verify", dir.resolve("encrypted"), keyFile("key")).ends(0, " ok");
    assertWhole(dir.resolve("encrypted"), keyFile("key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0"})
  void anEncryptedPointFillsACluster(String version) throws Exception {
    unpack(version);
    try (TestCluster empty = PointInTimeIT.started(dir.resolve("cluster"), 1, 1)) {
      silkkv("restore", dir.resolve("encrypted"), keyFile("key"), "--at=latest", empty).ends(0, "");

      assertThat(empty.client().stream(ScanOptions.all()))
          .map(entry -> entry.keyText() + ": " + entry.valueText())
          .containsExactly("a/kept: base", "a/ttl: base", "r/2: again", "z/ttl: change");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0"})
  void itsKeyIsReplaced(String version) throws Exception {
    unpack(version);
    Path encrypted = dir.resolve("encrypted");
    String old = silkkv("backup", "key", "list", encrypted, keyFile("key")).out().strip();
    silkkv("backup", "key", "create", dir.resolve("next")).ends(0, "");
    silkkv("backup", "key", "add", encrypted, keyFile("key"), "--new-key-file", dir.resolve("next"))
        .ends(0, "added");
    silkkv("backup", "key", "remove", encrypted, keyFile("next"), "--id", old).ends(0, "removed");

    silkkv("backup", "list", encrypted, keyFile("key")).ends(77, "wrong key");
    run("backup verify", encrypted, keyFile("next")).ends(0, " ok");
    assertWhole(encrypted, keyFile("next"));
  }

  @Test
  void aBackupHasTheWideTransactionThatAllPartsVotedFor() throws Exception {
    unpack("0.6.0");
    SampleLevelNine.assertBackupIsWhole(dir.resolve("votes"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.5.0", "0.6.0"})
  void aPartialPointHasTheKeysBesideItsIngestDespiteStaleLocks(String version) throws Exception {
    unpack(version);
    Path partial = dir.resolve("partial");
    assertThat(partial.resolve("locks")).isNotEmptyDirectory();

    run("backup verify", partial).ends(0, " ok");
    run("backup list", partial).ends(0, "partial");
    run("backup export --at=latest", partial).ends(1, "--without-ingests");
    assertThat(run("backup export --at=latest --without-ingests", partial).out().lines())
        .containsExactly(
            "{\"key\":\"beside/1\",\"value\":\"base\"}",
            "{\"key\":\"beside/2\",\"value\":\"change\"}");
  }

  private void unpack(String version) throws Exception {
    Path stored = Checkout.file("ops/src/test/data/archive-" + version + ".tar.gz");
    Programs.output(dir, "tar", "-xzf", stored.toString());
  }

  private String keyFile(String name) {
    return "--encryption-key-file=" + dir.resolve(name);
  }

  private static void assertWhole(Object... destination) {
    String point = run("backup export", destination).out();
    assertThat(point.replace('"', '\'').replaceAll("'2076-[^']+Z'", "LATER").lines())
        .containsExactly(
            "{'key':'a/kept','value':'base'}", "{'key':'a/ttl','value':'base','expires_at':LATER}",
            "{'key':'r/2','value':'again'}", "{'key':'z/ttl','value':'change','expires_at':LATER}");
  }

  private static Invocation run(String command, Object... destination) {
    return silkkv(
        Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(destination)).toArray());
  }
}
