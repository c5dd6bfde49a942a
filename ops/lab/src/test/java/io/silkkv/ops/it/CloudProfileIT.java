package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmark under the profile; a step of CI runs chaos under it. */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
class CloudProfileIT {
  @Test
  void putsAndGetsRunAndTheSchedulersCountIsCompared(@TempDir Path dir) throws Exception {
    ProcessBuilder bench =
        new BenchRun(dir)
            .command(
                "cloud",
                "file-system=xfs",
                "keys=8192",
                "rate=100",
                "seconds=10",
                "warm-up-seconds=3");
    bench.command().add("--dir=" + dir.resolve("bench"));
    bench.environment().put("COLUMNS", "250");

    String report = new BenchRun(dir).run(bench);

    System.out.println(report);
    assertThat(report).contains("IOPS counted", "bytes counted", " get ", " put ");
    assertThat(dir.resolve("a.json")).content().contains("xfs on volumes of 1 ms, 150 IOPS");
    // A slow volume widens the races of a node's start.
    for (String node : List.of("n1", "n2", "n3")) {
      assertThat(dir.resolve("bench/silkkv/" + node + "/log/node.log"))
          .content()
          .doesNotContain("log is uninitialized");
    }
  }
}
