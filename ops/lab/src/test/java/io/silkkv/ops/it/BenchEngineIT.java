package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of engines. */
@Tag("soak")
class BenchEngineIT {
  @TempDir private Path dir;

  @Test
  void bothEnginesAreMeasuredAndFoundCorrect() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("engine", "systems=silkkv,rocksdb", "device=disk", "device-limit=0", "rate=400");

    assertThat(bench.report().rows())
        .extracting(row -> row.system() + " " + row.op())
        .containsExactly("silkkv put", "silkkv get", "rocksdb put", "rocksdb get");
    for (Row row : bench.report().rows()) {
      assertThat(row.statistic(Metric.ERRORS).value()).isZero();
      assertThat(List.of(Metric.P99_US, Metric.DEBT_BYTES_END, Metric.SPACE_MEAN, Metric.CPU_S))
          .allMatch(metric -> row.statistic(metric).isKnown());
    }
  }

  @Test
  void everyStepOfSpeedGetsARatio() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("speed");

    assertThat(bench.markdown().lines())
        .filteredOn(line -> line.matches("\\| [^|]+( \\| [\\d.,]+){3} \\|"))
        .hasSize(5);
  }

  @Test
  @Needs(Tool.LOOP_DEVICES)
  void aLimitedDeviceIsProbedAndTakenAwayByARunThatIsToldToEnd() throws Exception {
    BenchRun bench = new BenchRun(dir);
    Process process =
        bench
            .command(
                "engine", "systems=rocksdb-auto", "device-limit=10MB/s", "rate=100", "seconds=1000")
            .redirectOutput(dir.resolve("out").toFile())
            .start();
    try {
      Awaitility.await()
          .until(() -> Files.readString(dir.resolve("out")).contains("rocksdb-auto 1: 1000 s"));
      assertThat(Files.readString(Path.of("/proc/mounts"))).contains(dir.toString());
    } finally {
      process.destroy();
    }

    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    bench.assertNothingIsLeft();
    assertThat(Path.of("/sys/fs/cgroup/blkio/silkkv-bench-" + process.pid())).doesNotExist();
  }
}
