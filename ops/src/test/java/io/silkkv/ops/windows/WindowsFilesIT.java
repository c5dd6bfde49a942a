package io.silkkv.ops.windows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The embedded node, Ratis included, on files that follow the rules of Windows. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
class WindowsFilesIT {
  @Test
  void theRulesTellFilesOfNioFromThoseOfJavaIo(@TempDir Path dir) throws Exception {
    Path root = dir.toRealPath();
    WindowsRules rules = new WindowsRules(root.getFileSystem().provider(), root);
    Path file = Files.createFile(Files.createDirectory(root.resolve("engine")).resolve("CURRENT"));
    Path free = root.resolve("free");

    var shared = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    try (shared) {
      rules.checkDelete(file);
      rules.checkMove(file, free);
      assertThatIOException().isThrownBy(() -> rules.checkMove(free, file));
      assertThatIOException().isThrownBy(() -> rules.checkMove(file.getParent(), free));
    }
    var exclusive = new RandomAccessFile(file.toFile(), "r");
    try (exclusive) {
      assertThatIOException().isThrownBy(() -> rules.checkDelete(file));
    }
    rules.checkMove(file.getParent(), free);
    for (String name : List.of("current", "12:00", "aux.log")) {
      assertThatIOException().isThrownBy(() -> rules.checkName(file.resolveSibling(name)));
    }
    assertThat(rules.refusals()).hasSize(6);
  }

  @Test
  void theNodeDoesNothingThatWindowsRefuses(@TempDir Path dir) throws Exception {
    Path output = dir.resolve("output");
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.nio.file.spi.DefaultFileSystemProvider="
                    + WindowsLikeProvider.class.getName(),
                "-D" + WindowsLikeProvider.ROOT + "=" + dir.toRealPath().resolve("node"),
                "-cp",
                System.getProperty("java.class.path"),
                LifeOfANode.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = jvm.waitFor(10, TimeUnit.MINUTES);

      assertThat(ended && jvm.exitValue() == 0).as("%s", Files.readString(output)).isTrue();
    } finally {
      jvm.destroyForcibly().waitFor();
    }
  }
}
