package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class HeldFaultTest {
  @Test
  void aStarvedProcessRunsAgainWhenTheFaultEnds() throws Exception {
    Process victim = new ProcessBuilder("cat").start();
    Path status = Path.of("/proc", Long.toString(victim.pid()), "status");
    try {
      HeldFault fault = HeldFault.starve(victim.pid());
      await().until(() -> Files.readString(status).contains("(stopped)"));
      fault.close();
      assertThat(Files.readString(status)).doesNotContain("(stopped)");
    } finally {
      victim.destroyForcibly();
    }
  }
}
