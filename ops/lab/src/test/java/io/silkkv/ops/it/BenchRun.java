package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The trial of a scenario as a user types it. Its statistics decide nothing, since machines differ.
 */
record BenchRun(Path dir) {
  /** Its servers and temporary files are its own. Each of the settings is {@code key=value}. */
  ProcessBuilder command(String scenario, String... settings) throws IOException {
    ProcessBuilder bench =
        TestCluster.launcher()
            .command(
                List.of(
                    "bench",
                    "run",
                    scenario,
                    "--trial",
                    "--base-port=" + TestPorts.inARow(250),
                    "--json=" + dir.resolve("a.json"),
                    "--markdown=" + dir.resolve("a.md")));
    Stream.of(settings).forEach(setting -> bench.command().add("--set=" + setting));
    bench.environment().put("SILKKV_NODE_WARM_UP_MILLIS", "0");
    bench
        .environment()
        .merge("SILKKV_JAVA_OPTS", "-Djava.io.tmpdir=" + dir, (others, own) -> others + " " + own);
    return bench.redirectErrorStream(true);
  }

  /** Runs it to a good end, and returns what it printed. */
  @CanIgnoreReturnValue
  String run(String scenario, String... settings) throws Exception {
    return run(command(scenario, settings));
  }

  @CanIgnoreReturnValue
  String run(ProcessBuilder bench) throws Exception {
    Process process = bench.redirectOutput(dir.resolve("out").toFile()).start();
    try {
      assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroy();
    }
    String out = Files.readString(dir.resolve("out"));
    assertThat(process.exitValue()).as(out).isZero();
    assertNothingIsLeft();
    return out;
  }

  RunReport report() {
    return ReportJson.read(dir.resolve("a.json"));
  }

  String markdown() throws IOException {
    return Files.readString(dir.resolve("a.md"));
  }

  void assertNothingIsLeft() throws IOException {
    assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(dir.toString());
    assertThat(dir).isDirectoryNotContaining("glob:**/silkkv-bench-*");
  }
}
