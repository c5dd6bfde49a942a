package io.silkkv.ops.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "bench|name a command",
        "bench run slcie|scenario 'slcie' is unknown; did you mean 'slice'?",
        "bench run no/such.yaml|no/such.yaml cannot be read: there is no such file",
        "bench run speed --set kyes=5|key 'kyes' is unknown; did you mean 'keys'?",
        "bench run speed --set trial.keys=5|key 'trial.keys' is unknown",
        "bench run speed --set keys|KEY=VALUE",
        "bench run speed --set keys=many|keys is 'many', but must be a number",
        "bench run speed --set rounds=1.5|rounds is '1.5', but must be a whole number",
        "bench run speed --set rounds=0|rounds is 0, but must be 1 to 100",
        "bench run speed --set seconds=5x|seconds: '5x' is not a duration",
        "bench run speed --set kind=sped|did you mean 'speed'?",
        "bench run speed --set kind=engine|the scenario lacks the key rate",
        "bench run speed --dir .|--dir . exists; name a new directory",
        "bench run speed --json no/such/a.json|must name a file in a directory that exists",
        "bench run engine --set systems=rocksbd|system 'rocksbd' is unknown; did you mean 'rocksdb'?",
        "bench run engine --set systems=|must list one or more values, each once",
        "bench run engine --set device-limit=fast|'fast' is not a rate",
        "bench run engine --set device-limit=0|rocksdb-auto must know what the device carries",
        "bench run engine --set memtable=big|memtable: 'big' is not a size",
        "bench run engine --set systems=silkkv-a --set variants.a.bloom=1|bloom",
        "bench run features --set features=scna|feature 'scna' is unknown; did you mean 'scan'?",
        "bench run features --set sizes=1,0|sizes is 0.0, but must be 0.01 to 100",
        "bench run stages --set systems=etcd,etcd|each once",
        "bench run stages --set nodes.raft.pipline-entries=8|raft.pipeline-entries",
        "bench run stages --set variants.deep=8|write variants.deep.SETTING",
        "bench run stages --set builds.old=/no/such|builds.old must name a checkout",
        "bench run stages --set inflight=0|inflight is 0, but must be 1 to 2048",
        "bench run stages --set shared-link=true|key 'shared-link' is unknown",
        "bench run cloud --set rtt=1ms|the profile cloud goes with neither",
        "bench run distance --set systems=redis|redis is one server",
        "bench run orders --set memory=100MiB|at least 512MiB",
        "bench run orders --set climb=2|key 'climb' is unknown",
        "bench run orders --set device-limit=1KB/s|at least 1MiB/s",
        "bench run slice --set max-rounds=2|max-rounds is 2, but must be 3 to 100",
        "bench run slice --set prefill=1KB|prefill is 1000, but must be 32768 to",
        "bench run faults --set events=spilt|did you mean 'split'?",
        "bench run faults --set systems=rheakv|system 'rheakv' is unknown",
        "bench run failover --set events=kil|did you mean 'kill'?",
        "bench run failover --set groups=0|groups is 0, but must be 1 to 64",
        "bench run failover --set events= --set calm-rates=|nothing is left to measure",
        "bench run elections --set systems=etcd|system 'etcd' is unknown",
        "chaos --beside /no/such|--beside must name a built checkout",
        "chaos --old-nodes 2|--old-nodes needs --beside",
        "chaos --tls --containers|leave out --containers",
        "chaos --shards 2 --groups 3|--groups is 3, but must be 1 to 2",
      })
  void badInputIsNamedAndEndsWithExitCodeTwo(String line, String message) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains(message);
  }

  @Test
  void aPeerThatIsNotInstalledIsNamedWithTheCommandThatInstallsIt() {
    assertThat(run("bench", "run", "peaks")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains("apt-get install etcd-server");
  }

  @Test
  void withoutAScenarioTheBuiltInOnesAreListed() {
    assertThat(run("bench", "run")).isEqualTo(ExitCode.OK);
    assertThat(text(out)).containsPattern("\nslice +The highest burst");
  }
}
