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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("soak")
class PeakOptionsTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--prefill 1GB | --prefill needs --workload",
        "--fault checkpoint | --fault checkpoint needs --workload",
        "--systems silkkv-floor | silkkv-floor needs --workload",
        "--both-orders | --both-orders needs --workload",
        "--workload burst --memory 100MiB | at least 512MiB",
        "--workload burst --max-rounds 2 | must be 3 to 100",
        "--workload burst --compressed-share 1 | needs --profile cloud",
        "--workload burst --tail-limit 0 | --tail-limit",
        "--workload slice --valley-seconds 0 | --valley-seconds is 0",
        "--workload slice --volumes 2 | --volumes does not go with --profile",
        "--workload ycsb-a | choose from burst",
        "--workload burst --seconds 5 | --seconds does not go with --workload",
        "--workload burst --fault kill-leader | choose catch-up or checkpoint",
        "--workload burst --fault catch-up --systems etcd | leave etcd and rheakv out",
        "--workload burst --fault catch-up --peak-seconds 4 | at least 5 --peak-seconds",
        "--workload burst --valley-rate 501 | must be 1 to 500",
        "--workload burst --prefill 1KB | values of 16384 bytes",
        "--workload burst --device-limit 1KB/s | at least 1MiB/s"
      })
  void whatDoesNotFitIsRefusedBeforeAnythingStarts(String options, String message) {
    assertThat(run(("bench cluster " + options).split(" "))).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains(message);
  }

  private int run(String... args) {
    Console console =
        new Console(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            System::nanoTime,
            Map.of());
    return OpsMain.run(console, args);
  }
}
