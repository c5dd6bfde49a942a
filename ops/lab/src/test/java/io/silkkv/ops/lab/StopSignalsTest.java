package io.silkkv.ops.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StopSignalsTest {
  @Test
  void theTaskEndsBeforeAnyShutdownHookBegins() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), getClass().getName())
            .start();
    try (var output = process.inputReader(StandardCharsets.UTF_8)) {
      assertThat(output.readLine()).isEqualTo("started");
      process.toHandle().destroy();

      assertThat(output.lines()).containsExactly("hook");
      assertThat(process.waitFor()).isEqualTo(143);
    } finally {
      process.destroyForcibly();
    }
  }

  public static void main(String[] arguments) throws IOException {
    // The JVM refuses a new hook once it runs the others.
    Thread hook = new Thread(() -> System.out.println("hook"));
    new StopSignals().beforeExit(() -> Runtime.getRuntime().addShutdownHook(hook));
    System.out.println("started");
    int _ = System.in.read();
  }
}
