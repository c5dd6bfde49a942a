package io.silkkv.ops.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How archives are made, with a shell script in place of the launcher and its JVM. */
class ClassArchiveTest {
  @TempDir private Path dir;

  private CommandArchive madeBy(String body) throws Exception {
    Path script = Files.writeString(dir.resolve("silkkv"), "#!/bin/sh\n" + body + "\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return new CommandArchive(new Launcher(script, dir), dir.resolve("client-25-new.archive"));
  }

  private Map<String, Path> list(String kind, String... lines) throws Exception {
    return Map.of(kind, Files.write(dir.resolve(kind + ".classes"), List.of(lines)));
  }

  /** This JVM's archive is its list. */
  @Test
  void eachKindOfCommandAddsItsClassesOnceAndARefusedOneLosesNothing() throws Exception {
    CommandArchive archive =
        madeBy(
            "list=${SILKKV_JAVA_OPTS##*ListFile=}; eval \"grep -v Bad ${list%% *} >${SILKKV_JAVA_OPTS##*=}\"; eval \"! grep Bad ${list%% *}\"");

    archive.learnFrom(list("put", "A id: 0", "B id: 1", "@cp B 1"));
    archive.learnFrom(list("scan", "Bad id: 0"));
    assertThat(archive.file()).hasContent("A\nB\n@cp B 1");
    assertThat(archive.lists().resolve("scan")).isEmptyFile();

    archive.learnFrom(list("get", "C id: 0", "@cp C 1", "A id: 1"));
    archive.learnFrom(list("get", "D id: 0"));
    assertThat(archive.file()).hasContent("C\nA\nB\n@cp C 1\n@cp B 1");
  }

  @Test
  void aServiceTriesOnceForEachBuild() throws Exception {
    assertThat(ClassArchiveCommand.isFirstAttempt(dir.resolve("classes-a.archive"))).isTrue();
    assertThat(ClassArchiveCommand.isFirstAttempt(dir.resolve("classes-a.archive"))).isFalse();
    assertThat(ClassArchiveCommand.isFirstAttempt(dir.resolve("classes-b.archive"))).isTrue();
    assertThat(dir.toFile().list()).containsExactly("classes-b.archive.tried");
  }

  @Test
  void theArchiveOfCommandsReplacesThoseOfOtherBuildsForItsJava() throws Exception {
    Files.createFile(dir.resolve("client-25-old.archive"));
    Files.createDirectory(dir.resolve("client-25-old.archive.lists"));
    Files.createFile(dir.resolve("client-26-old.archive"));
    CommandArchive archive = madeBy("eval \"echo classes >${SILKKV_JAVA_OPTS##*=}\"");

    archive.learnFrom(list("get", "A id: 0"));

    assertThat(archive.file()).hasContent("classes");

    assertThat(dir.toFile().list((parent, name) -> name.startsWith("client")))
        .containsExactlyInAnyOrder(
            "client-25-new.archive", "client-25-new.archive.lists", "client-26-old.archive");
  }

  @Test
  void aJvmThatCannotMakeOneLeavesAnEmptyFile() throws Exception {
    CommandArchive archive = madeBy("exit 2");
    archive.learnFrom(list("get", "A id: 0"));
    assertThat(archive.file()).isEmptyFile();
  }

  @Test
  void theLockBlocksOnlyWhileItsHolderRunsAndCanBeTakenAway() throws Exception {
    Process ended = new ProcessBuilder("true").start();
    assertThat(ended.waitFor()).isZero();
    Path link = Files.createSymbolicLink(dir.resolve("lock"), Path.of(Long.toString(ended.pid())));

    try (ArchiveLock lock = ArchiveLock.tryTake(link).orElseThrow()) {
      assertThat(lock.isHeld()).isTrue();
      assertThat(ArchiveLock.tryTake(link)).isEmpty();
      Files.delete(link);
      assertThat(lock.isHeld()).isFalse();
    }
  }
}
