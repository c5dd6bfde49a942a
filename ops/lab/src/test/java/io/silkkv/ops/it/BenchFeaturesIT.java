package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.bench.all.Section;
import io.silkkv.ops.bench.features.Feature;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of {@code bench features}. Its times decide nothing. */
@Tag("system")
@Needs({Tool.ETCD, Tool.REDIS})
class BenchFeaturesIT {
  @TempDir private Path dir;

  @Test
  void everyFeatureAnswersRightlyThroughEachInterfaceThatHasIt() throws Exception {
    Path table = dir.resolve("table.md");
    ProcessBuilder bench = TestCluster.launcher().command(List.of("bench"));
    bench.command().addAll(Section.FEATURES.words(true));
    bench.command().addAll(List.of("--markdown=" + table, "--base-port=" + TestPorts.inARow(250)));
    bench.environment().put("SILKKV_NODE_WARM_UP_MILLIS", "0");
    Process process =
        bench.redirectErrorStream(true).redirectOutput(dir.resolve("out").toFile()).start();
    try {
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroy();
    }

    assertThat(process.exitValue()).as(Files.readString(dir.resolve("out"))).isZero();
    List<String> rows = Files.readAllLines(table);
    assertThat(rows.subList(2, rows.indexOf("")))
        .hasSize(Feature.values().length)
        .anyMatch(row -> row.matches("\\| scan \\| 20 keys( \\| [\\d.,]+){6} \\|"))
        .anyMatch(row -> row.matches("\\| script \\| 1 key( \\| – \\| – \\| [\\d.,]+){2} \\|"));
  }
}
