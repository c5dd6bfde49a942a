package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs programs that must succeed. The test's time limit ends one that hangs. */
final class Programs {
  private Programs() {}

  /** What it printed on standard output. */
  static String output(ProcessBuilder program) throws IOException, InterruptedException {
    Path out = Files.createTempFile("silkkv-test-", ".out");
    Path err = Files.createTempFile("silkkv-test-", ".err");
    Process process = program.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      assertThat(process.waitFor())
          .as("%s said: %s%s", program.command(), Files.readString(out), Files.readString(err))
          .isZero();
      return Files.readString(out);
    } finally {
      process.destroyForcibly();
      Files.delete(out);
      Files.delete(err);
    }
  }

  static String output(Path directory, String... command) throws IOException, InterruptedException {
    return output(new ProcessBuilder(command).directory(directory.toFile()));
  }
}
