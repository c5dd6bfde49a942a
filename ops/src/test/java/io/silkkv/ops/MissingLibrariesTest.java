package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands for which the launcher has found no temporary directory. A library loads once per
 * process, so each test starts one.
 */
class MissingLibrariesTest {
  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {"backup export .", "backup follow .", "load --ingest in.tsv"})
  void theCauseAndTheRemedyAreNamed(String arguments) throws Exception {
    Path missing = dir.resolve("missing");
    Files.writeString(dir.resolve("in.tsv"), "k\tv\n");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + missing));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), OpsMain.class.getName()));
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    builder.environment().put("SILKKV_ENDPOINT", "127.0.0.1:1");

    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(said).contains("zstd", missing.toString(), "noexec").doesNotContain("\tat ");
    assertThat(process.waitFor()).isEqualTo(2);
  }
}
