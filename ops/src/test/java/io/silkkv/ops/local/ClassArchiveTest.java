package io.silkkv.ops.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How archives are made, with a shell script in place of the launcher and its JVM. */
class ClassArchiveTest {
  @TempDir private Path dir;

  private CommandArchive madeBy(String body) throws Exception {
    Path script = Files.writeString(dir.resolve("silkkv"), "#!/bin/sh\n" + body + "\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return new CommandArchive(new Launcher(script, dir), dir.resolve("client-17-new.archive"));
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
    Path lib = Files.createDirectory(dir.resolve("lib"));
    Files.writeString(lib.resolve("a.jar"), "jar");
    Files.createFile(dir.resolve("client-17-old.archive"));
    Files.createFile(dir.resolve("client-25-old.archive"));
    CommandArchive archive = madeBy("eval \"echo classes >${SILKKV_JAVA_OPTS##*=}\"");

    archive.learnFrom(dir.resolve("client.1.classes"), Optional.of(lib));

    assertThat(archive.file()).hasContent("classes");
    assertThat(dir.resolve("client-17-new.archive.lib/a.jar")).hasContent("jar");
    assertThat(dir.toFile().list((parent, name) -> name.startsWith("client")))
        .containsExactlyInAnyOrder(
            "client-17-new.archive", "client-17-new.archive.lib", "client-25-old.archive");
  }

  @Test
  void aJvmThatCannotMakeOneLeavesAnEmptyFile() throws Exception {
    CommandArchive archive = madeBy("exit 2");
    archive.learnFrom(dir.resolve("client.1.classes"), Optional.empty());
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
