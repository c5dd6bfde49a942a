package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.EngineSystems.Chosen;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class EngineVariantsTest {
  private static List<Chosen> choose(String system, String... arguments) {
    return CommandLine.populateCommand(new EngineVariants(), arguments)
        .addTo(List.of(new Chosen(system, system, 0)));
  }

  @Test
  void aVariantIsTheFirstSystemWithItsOwnOptionsOverTheCommonOnes() {
    assertThat(
            choose(
                "silkkv-none",
                "--engine-option=block-bytes=1KiB",
                "--variant=a:compression=none,none,lz4",
                "--variant=a:block-bytes=2KiB"))
        .containsExactly(
            new Chosen("silkkv-none", "silkkv-none", 0, Map.of("block-bytes", "1KiB")),
            new Chosen(
                "silkkv-a",
                "silkkv-none",
                0,
                Map.of("block-bytes", "2KiB", "compression", "none,none,lz4")));
  }

  @ParameterizedTest
  @CsvSource({
    "silkkv-silk, --variant=block-bytes=1KiB, NAME:KEY=VALUE",
    "silkkv-silk, --variant=silk:block-bytes=1KiB, a name of its own",
    "silkkv-silk, --variant=a:blocks=1, unknown engine option 'blocks'",
    "silkkv-silk, --engine-option=block-bytes, KEY=VALUE",
    "silkkv-silk, --engine-option=block-bytes=1, must be at least 64",
    "rocksdb, --variant=a:block-bytes=1KiB, the first of --systems"
  })
  void badInputIsRefusedBeforeAnythingRuns(String system, String argument, String message) {
    assertThatThrownBy(() -> choose(system, argument))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining(message);
  }
}
