package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class WaitingLauncherTest {
  /** A command that says its exit code for "not found", and never ends. */
  static final class Endless {
    private Endless() {}

    @SuppressForbidden(reason = "the test reads it")
    public static void main(String[] args) throws InterruptedException {
      WaitingLauncher.exitWithLauncher();
      System.out.println(WaitingLauncher.encode(1));
      new CountDownLatch(1).await();
    }
  }

  @Test
  void aCommandEndsWithItsKilledLauncher() throws IOException {
    Process launcher =
        new ProcessBuilder(
                "sh",
                "-c",
                "\"$0\" -Dsilkkv.waiting-launcher=$$ \"$@\" & wait",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Endless.class.getName())
            .start();
    assertThat(launcher.inputReader(UTF_8).readLine()).isEqualTo("101");
    ProcessHandle command = launcher.children().findAny().orElseThrow();
    try {
      launcher.destroyForcibly();
      assertThat(command.onExit()).succeedsWithin(Duration.ofMinutes(2));
    } finally {
      command.destroyForcibly();
    }
  }

  @Test
  void withoutALauncherThatWaitsTheCodeIsTheUsualOne() {
    assertThat(WaitingLauncher.encode(1)).isEqualTo(1);
  }
}
