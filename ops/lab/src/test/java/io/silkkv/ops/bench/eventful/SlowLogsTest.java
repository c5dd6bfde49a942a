package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowLogsTest {
  @Test
  void eachNewCallOfTheSteadyLoadNamesItsLongestStage(@TempDir Path dir) throws IOException {
    Path log = dir.resolve("node.log");
    SlowLogs logs = new SlowLogs(List.of(dir.resolve("not started"), log));
    Files.writeString(
        log,
        """
        call=write key="b/1" total_ms=90.000 log_sync_ms=9.000 apply_ms=80.000 other_ms=1.000
        call=write key="g/1" total_ms=500.000 queue_ms=500.000
        call=get key="b/2" total_ms=30.000 file_read_ms=30.000
        """);
    assertThat(logs.read())
        .containsExactly(new SlowLogs.Call(90, "apply"), new SlowLogs.Call(30, "file_read"));
    assertThat(logs.read()).isEmpty();
    Files.writeString(
        log, "call=get key=\"b/3\" total_ms=21.000 gc_ms=21.000\n", StandardOpenOption.APPEND);
    assertThat(logs.read()).containsExactly(new SlowLogs.Call(21, "gc"));
  }
}
