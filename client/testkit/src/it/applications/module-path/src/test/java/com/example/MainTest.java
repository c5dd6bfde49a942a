package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.silkkv.testkit.EmbeddedSilkKv;
import io.silkkv.testkit.SilkKvExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SilkKvExtension.class)
class MainTest {
  /** In a JVM of its own, without the flags with which tests open modules. */
  @Test
  void runsOnTheModulePath(EmbeddedSilkKv node) throws Exception {
    Process main =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--module-path=" + System.getProperty("jdk.module.path"),
                "--module=com.example/com.example.Main",
                node.endpoint())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();

    String output = new String(main.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("Ada by io.silkkv.client", output);
    assertEquals(0, main.waitFor());
  }
}
