package io.silkkv.ops.windows;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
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
