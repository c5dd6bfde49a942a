package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StepsTest {
  private static final StepData DATA = new StepData(StepData.KeyStyle.HASHED, 2_000, 100, 0.5);

  @TempDir private Path dir;

  private final Steps steps = new Steps(System::nanoTime);

  @AfterEach
  void close() throws Exception {
    steps.close();
  }

  private StepAnswer open(String system, String name, int levelZeroFiles) throws Exception {
    return steps.run(
        StepOrder.open(
            system,
            dir.resolve(name).toString(),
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
                0)));
  }

  private StepAnswer read(StepOrder.Kind kind) throws Exception {
    return steps.run(StepOrder.read(kind, DATA, 2, 0.01, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void everyReadFindsWhatWasFilledAlsoAfterAReopenWithOtherSettings(String system)
      throws Exception {
    assertThat(open(system, "a", 0).options()).containsKey("block_cache");
    StepAnswer filled = steps.run(StepOrder.write(StepOrder.Kind.FILL, DATA));
    assertThat(filled.operations()).isEqualTo(2_000);
    assertThat(filled.liveBytes()).isEqualTo(2_000 * 116);
    assertThat(filled.seconds()).isPositive();
    assertThat(filled.cpuSeconds()).isNotNegative();
    steps.run(StepOrder.of(StepOrder.Kind.FLUSH));
    open(system, "a", 1);
    steps.run(StepOrder.await(StepOrder.Kind.WORK_OFF, 60));
    steps.run(StepOrder.of(StepOrder.Kind.COMPACT));
    StepAnswer half = read(StepOrder.Kind.GET_HALF);
    assertThat(half.operations()).isEqualTo(1_000);
    assertThat(half.wrong()).isZero();
    for (StepOrder.Kind kind :
        new StepOrder.Kind[] {StepOrder.Kind.GET, StepOrder.Kind.GET_ABSENT, StepOrder.Kind.SCAN}) {
      StepAnswer answer = read(kind);
      assertThat(answer.operations()).as("%s", kind).isPositive();
      assertThat(answer.wrong()).as("%s", kind).isZero();
    }
    assertThat(half.fileBytes()).isBetween(2_000 * 50L, 2_000 * 116L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void aReadThatReturnsSomethingElseIsCounted(String system) throws Exception {
    open(system, "b", 0);
    assertThat(read(StepOrder.Kind.GET).wrong()).isPositive();
    steps.run(StepOrder.write(StepOrder.Kind.OVERWRITE, DATA));
    assertThat(read(StepOrder.Kind.GET_HALF).wrong()).isPositive();
    StepData twice = new StepData(StepData.KeyStyle.HASHED, 4_000, 100, 0.5);
    steps.run(StepOrder.write(StepOrder.Kind.FILL, twice));
    assertThat(read(StepOrder.Kind.GET_ABSENT).wrong()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"silkkv-none", "rocksdb"})
  void aFileIsLoadedAndALineThatIsNoneIsRefused(String system) throws Exception {
    open(system, "c", 0);
    Path good = Files.writeString(dir.resolve("good.tsv"), "a\t1\nbb\t22\n");
    StepAnswer loaded = steps.run(StepOrder.load(good.toString()));
    assertThat(loaded.operations()).isEqualTo(2);
    assertThat(loaded.liveBytes()).isEqualTo(6);
    Path bad = Files.writeString(dir.resolve("bad.tsv"), "a\t1\nno tab\n");
    assertThatThrownBy(() -> steps.run(StepOrder.load(bad.toString())))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("line 2");
  }
}
