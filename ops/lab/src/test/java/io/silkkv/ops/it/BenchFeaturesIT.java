package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.bench.features.Feature;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of the scenario {@code features}. Its times decide nothing. */
@Tag("soak")
@Needs({Tool.ETCD, Tool.REDIS})
class BenchFeaturesIT {
  @TempDir private Path dir;

  @Test
  void everyFeatureAnswersRightlyThroughEachInterfaceThatHasIt() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("features");

    assertThat(bench.markdown().lines().filter(line -> line.startsWith("|")).skip(2))
        .hasSize(Feature.values().length)
        .anyMatch(row -> row.matches("\\| scan \\| 20 keys( \\| [\\d.,]+){6} \\|"))
        .anyMatch(row -> row.matches("\\| script \\| 1 key( \\| – \\| – \\| [\\d.,]+){2} \\|"));
  }
}
