package io.silkkv.node.platform.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.fault.UncaughtErrors;
import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Real processes, whose two outputs are one pipe. */
class StandardStreamsTest {
  private static final int JVM_OUT_OF_MEMORY = 3;

  @Test
  void aLogThatIsReadGetsTheReasonOfAFailStop() throws Exception {
    Process process = start("error");
    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .contains("fatal: thread worker failed", "broken invariant");
    assertThat(process.waitFor()).isEqualTo(FaultHandler.EXIT_CODE);
  }

  @Test
  void aFailStopDoesNotWaitForALogThatNobodyReads() throws Exception {
    assertThat(exitCodeUnread("error")).isEqualTo(FaultHandler.EXIT_CODE);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theLastMessageOfTheJvmDoesNotWaitEither() throws Exception {
    assertThat(exitCodeUnread("heap")).isEqualTo(JVM_OUT_OF_MEMORY);
  }

  private static int exitCodeUnread(String fault) throws IOException, InterruptedException {
    Process process = start(fault);
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the process has ended").isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  private static Process start(String fault) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            // As the launcher does; else the JVM's warning of native calls waits for the full pipe.
            "--enable-native-access=ALL-UNNAMED",
            "-Xmx32m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1",
            "-Dlogback.configurationFile=logback.xml",
            "-cp",
            System.getProperty("java.class.path"),
            Server.class.getName(),
            fault)
        .redirectErrorStream(true)
        .start();
  }

  /** Fills the pipe, and then meets a fault. */
  static final class Server {
    private Server() {}

    @SuppressForbidden(reason = "it writes as a library would")
    public static void main(String[] args) throws IOException, InterruptedException {
      StandardStreams.detach();
      new UncaughtErrors(new FaultHandler(StandardStreams::halt)).watchProcess();
      // Whole pages, so that the pipe has no memory for a short line either.
      for (int i = 0; i < 64; i++) {
        System.err.print("x".repeat(4095) + "\n");
      }
      if (args[0].equals("heap")) {
        StandardStreams.guardJvm();
        while (!Files.readSymbolicLink(Path.of("/proc/self/fd/1")).equals(Path.of("/dev/null"))) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        System.err.println(new byte[1 << 30].length);
      }
      Runnable work =
          () -> {
            throw new AssertionError("broken invariant");
          };
      new Thread(work, "worker").start();
      new CountDownLatch(1).await();
    }
  }
}
