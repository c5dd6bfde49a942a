package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.EngineSteps.Reads;
import io.silkkv.ops.bench.frame.WorkerLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StepsTest {
  private static final StepData DATA = new StepData(StepData.KeyStyle.HASHED, 2_000, 100, 0.5);

  @TempDir private Path dir;

  private Steps steps;

  @AfterEach
  void close() throws Exception {
    steps.close();
  }

  private Map<String, String> open(int levelZeroFiles) throws Exception {
    return steps.open(
        dir.resolve("engine"),
        new EngineSettings(
            4 << 20,
            2,
            4 << 20,
            3,
            false,
            0,
            TableCompression.LZ4_ZSTD,
            0,
            0,
            true,
            levelZeroFiles,
            true,
            0,
            0));
  }

  private void start(String system) throws Exception {
    steps =
        new Steps(
            new WorkerLoop.Parent(
                new Console(System.out, System.err, false, System::nanoTime, Map.of())),
            system);
    assertThat(open(0)).containsKey("block_cache");
  }

  private StepAnswer read(Reads reads) throws Exception {
    return steps.read(reads, DATA, 2, 0.01, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void everyReadFindsWhatWasFilledAlsoAfterAReopenWithOtherSettings(String system)
      throws Exception {
    start(system);
    StepAnswer filled = steps.fill(DATA);
    assertThat(filled.operations()).isEqualTo(2_000);
    assertThat(filled.liveBytes()).isEqualTo(2_000 * 116);
    assertThat(filled.seconds()).isPositive();
    steps.flush();
    open(1);
    steps.workOff();
    steps.compact();

    for (Reads reads : Reads.values()) {
      StepAnswer answer = read(reads);
      assertThat(answer.operations()).as("%s", reads).isPositive();
      assertThat(answer.wrong()).as("%s", reads).isZero();
    }
    assertThat(read(Reads.HALF).operations()).isEqualTo(1_000);
    assertThat(read(Reads.HALF).fileBytes()).isBetween(2_000 * 50L, 2_000 * 116L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void aReadThatReturnsSomethingElseIsCounted(String system) throws Exception {
    start(system);
    assertThat(read(Reads.GET).wrong()).isPositive();

    steps.overwrite(DATA);
    assertThat(read(Reads.HALF).wrong()).isPositive();

    steps.fill(new StepData(StepData.KeyStyle.HASHED, 4_000, 100, 0.5));
    assertThat(read(Reads.GET_ABSENT).wrong()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void aFileIsLoadedAndALineThatIsNoneIsRefused(String system) throws Exception {
    start(system);
    assertThat(steps.load(Files.writeString(dir.resolve("good.tsv"), "a\t1\nbb\t22\n")))
        .isEqualTo(6);

    Path bad = Files.writeString(dir.resolve("bad.tsv"), "a\t1\nno tab\n");
    assertThatThrownBy(() -> steps.load(bad))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("line 2");
  }
}
