package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicTextTest {
  @TempDir private Path dir;

  @Test
  void aDraftThatACrashLeftGivesNeitherItsTextNorItsPermissions() throws IOException {
    Path file = Files.writeString(dir.resolve("node.key"), "old");
    Path draft = Files.writeString(dir.resolve("node.key.new"), "a longer leftover");
    Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-rw-rw-"));

    AtomicText.write(file, "new", "rw-------");

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(draft).doesNotExist();
  }
}
