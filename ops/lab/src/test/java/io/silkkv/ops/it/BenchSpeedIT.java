package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmarks with targets as a user types them, but tiny. No figure is judged. */
@Tag("soak")
class BenchSpeedIT {
  @TempDir private Path dir;

  private String run(String arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments.split(" ")));
    all.addAll(List.of("--device", dir.resolve("device").toString()));
    Process process =
        TestCluster.launcher()
            .command(all)
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
    assertThat(process.waitFor(300, TimeUnit.SECONDS)).isTrue();
    // 0 and 1 are verdicts, and no test may depend on speed.
    assertThat(process.exitValue()).as(Files.readString(dir.resolve("err"))).isBetween(0, 1);
    try (Stream<Path> left = Files.list(dir.resolve("device"))) {
      assertThat(left).isEmpty();
    }
    return Files.readString(dir.resolve("out"));
  }

  @Test
  void everyStepGetsAVerdict() throws Exception {
    Path json = dir.resolve("speed.json");
    String out =
        run("bench speed --keys 10000 --large-keys 10000 --rounds 1 --seconds 0.1 --json " + json);
    for (String step :
        List.of(
            "fill-100",
            "read-cached",
            "read-absent",
            "scan",
            "read-disk",
            "fill-1k",
            "fill-16k",
            "read-16k",
            "scan-16k")) {
      assertThat(out).contains(step);
    }
    assertThat(out).contains("of 9 targets met");
    assertThat(Files.readString(json)).contains("\"verdicts\"", "\"FILL_1K\"", "\"wal\":\"off\"");
  }

  @Test
  void everyDataSetGetsAVerdict() throws Exception {
    Path file = Files.writeString(dir.resolve("p.tsv"), "a\tsome text\nb\tsome text too\n");
    String out = run("bench space --keys 10000 --packages " + file);
    assertThat(out).contains("random", "packages", "small", "overwrite-space", "of 4 targets met");
  }
}
