package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.frame.WorkerLoop;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpeedRunTest {
  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void readsFindWhatWasFilledAndAWrongOneEndsTheRun(String system, @TempDir Path dir)
      throws Exception {
    var run =
        new SpeedRun(
            new WorkerLoop.Parent(
                new Console(System.out, System.err, false, System::nanoTime, Map.of())),
            dir);
    var settings =
        new EngineSetup(
            system, Map.of("io.policy", "none"), 4 << 20, 4 << 20, Compression.NONE, true, 0);
    run.open(settings, true);
    assertThat(run.fill(2_000)).isPositive();
    run.open(settings, false);
    run.fillCache(2_000);

    for (SpeedRun.Reads reads : SpeedRun.Reads.values()) {
      assertThat(run.read(reads, 2_000, 2, 0.01, 1)).as("%s", reads).isPositive();
    }
    assertThatThrownBy(() -> run.fillCache(2_002)).hasMessageContaining("key 2000 was not read");
    assertThatThrownBy(() -> run.read(SpeedRun.Reads.ABSENT, 1_000, 1, 0.01, 1))
        .hasMessageContaining("was not read");
  }
}
