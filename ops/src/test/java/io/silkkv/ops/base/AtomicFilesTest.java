package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
  @TempDir private Path dir;

  @Test
  void aDraftThatACrashLeftGivesNeitherItsTextNorItsPermissions() throws IOException {
    Path file = Files.writeString(dir.resolve("node.key"), "old");
    Path draft = Files.writeString(dir.resolve("node.key.new"), "a longer leftover");
    Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-rw-rw-"));

    AtomicFiles.write(file, "new", "rw-------");

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(draft).doesNotExist();
  }

  @Test
  void aCopyReplacesItsTargetOrLeavesAllAsItWas() throws IOException {
    Path file = Files.writeString(dir.resolve("classes"), "old");
    Path source = dir.resolve("source");

    assertThatIOException().isThrownBy(() -> AtomicFiles.copy(source, file));
    assertThat(file).hasContent("old");

    AtomicFiles.copy(Files.writeString(source, "new"), file);
    assertThat(file).hasContent("new");
    assertThat(dir.toFile().list()).containsExactlyInAnyOrder("classes", "source");
  }
}
