package io.silkkv.ops.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabCommandsTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... args) {
    Console console =
        new Console(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            System::nanoTime,
            Map.of("PATH", ""));
    return OpsMain.run(console, args);
  }

  private String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }

  @Test
  void withoutACommandTheCommandsAreListed() {
    assertThat(run()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains("kv", "bench", "chaos").doesNotContain("bench-worker");
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bench|name a benchmark",
        "bench engine|--systems silkkv-silk,rocksdb",
        "bench engine --systems rocksbd|system 'rocksbd' is unknown; did you mean 'rocksdb'?",
        "bench engine --systems rocksdb --workload brust|did you mean 'burst'?",
        "bench engine --systems rocksdb-fixed|needs a rate",
        "bench engine --systems rocksdb --mode closed --rate 5|--mode closed has no --rate",
        "bench engine --systems rocksdb --device-limit fast|'fast' is not a rate",
        "bench engine --systems rocksdb --memtable 1KB|--memtable is 1,000, but must be at least 1,048,576",
        "bench engine --systems rocksdb --seconds 0|--seconds is 0, but must be 1 to",
        "bench speed --only fil-100|--only 'fil-100' is unknown; did you mean 'fill-100'?",
        "bench speed --rounds 0|--rounds must be 1 to 100",
        "bench space --keys 1|--keys is 1, but must be at least 10,000",
        "bench space --packages /no/file|--packages: cannot read /no/file",
        "bench features --only scna|--only 'scna' is unknown; did you mean 'scan'?",
        "bench features --sizes 1,0|--sizes is 0, but must be 0.01 to 100",
        "bench cluster --systems mysql|'mysql' is not a system: choose from silkkv",
        "bench cluster --systems redis --op scan|take no scans",
        "bench cluster --systems etcd,etcd|--systems names one twice",
        "bench cluster --op post|'post' is not an operation: choose from put, get, mixed, scan",
        "bench cluster --mode half|--mode is 'half': choose from open and closed",
        "bench cluster --mode open|--mode open needs --rate",
        "bench cluster --mode closed --rate 10|--mode closed has no --rate",
        "bench cluster --rate 0|--rate is 0, but must be 1 to 10,000,000",
        "bench cluster --inflight 0|--inflight is 0, but must be 1 to 2,048",
        "bench cluster --inflight 8,8|--inflight names one twice: [8, 8]",
        "bench cluster --shards 1,16,16|must name each number once",
        "bench cluster --shards 16,256|begin it with 1",
        "chaos --shards 2 --groups 3|--groups is 3, but must be 1 to 2",
        "bench cluster --rounds 0|--rounds is 0, but must be 1 to 100",
        "bench cluster --seconds 0.5|--seconds is 0.5, but must be 1 to 3,600",
        "bench cluster --fault fire|'fire' is not a fault: choose from none, kill-leader",
        "bench cluster --fault kill-leader --seconds 2|needs rounds of at least 6 --seconds",
        "bench cluster --dir .|--dir . exists; name a new directory",
      })
  void badInputIsNamedAndEndsWithExitCodeTwo(String line, String message) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains(message);
  }

  @Test
  void aPeerThatIsNotInstalledIsNamedWithTheCommandThatInstallsIt() {
    assertThat(run("bench", "cluster", "--systems=silkkv,etcd")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains("apt-get install etcd-server");
  }
}
