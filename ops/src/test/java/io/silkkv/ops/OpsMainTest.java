package io.silkkv.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpsMainTest {
  /** Keeps commands away from a cluster that may be running on the default ports. */
  private static String noNode;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir private Path dir;

  @BeforeAll
  static void reservePort() throws IOException {
    noNode = "127.0.0.1:" + TestPorts.one();
  }

  private int run(String... args) {
    Console console =
        new Console(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            System::nanoTime,
            Map.of("PATH", "", "SILKKV_ENDPOINT", noNode));
    return OpsMain.run(console, args);
  }

  private String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource({"verify, shards/7", "digest, shards/7", "stats, shards/7/engine"})
  void theDirectoryOfAGroupIsNeitherADamagedEngineNorAnEmptyOne(String command, String path)
      throws IOException {
    Files.createDirectories(dir.resolve("shards/7"));
    assertThat(run("engine", command, dir.resolve(path).toString())).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains("there is no engine in");
  }

  @Test
  void withoutACommandTheCommandsAreListed() {
    assertThat(run()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err))
        .contains("up", "node", "kv", "status", "shard", "drain", "load", "digest", "demo");
  }

  @ParameterizedTest
  @CsvSource({"help,silkkv [", "help load,silkkv load [", "help kv put,silkkv kv put ["})
  void helpShowsTheUsageOfAnyCommand(String line, String usage) {
    assertThat(run(line.split(" "))).isZero();
    assertThat(text(out)).startsWith("Usage: " + usage);
  }

  @Test
  void completionKnowsCommandsAndTheirOptions() {
    assertThat(run("completion")).isZero();
    assertThat(text(out)).contains("complete -F _complete_silkkv", "silkkv_kv_scan", "--keys-only");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "up --nodes none|'none' is not a whole number",
        "up --set engine.memtable-bytes|--set engine.memtable-bytes is not KEY=VALUE",
        "up --set cluster.shards=4|is decided by --shards",
        "kv get|Missing required parameter: 'KEY'",
        "shard|name a command: list, add-replica, remove-replica, replace-replica, cancel, split, transfer-leader",
        "shard add-replica 2|Missing required parameter: 'NODE'",
        "shard replace-replica x n1 n2|'x' is not a whole number",
        "shard merge 2|Missing required parameter: 'RIGHT'",
        "shard handover 2 0|GROUP is '0'; name one",
        "drain|Missing required parameter: 'NODE'",
        "kv del|give one of KEY, --prefix and --range",
        "kv del --prefix a k|give one of KEY, --prefix and --range",
        "kv put k|give either VALUE or --file",
        "kv put --hex k v|is not an even number of hex digits",
        "kv get --endpoint nonsense k|--endpoint: ",
        "kv get --deadline -1 k|--deadline is -1.0 seconds",
        "kv scan --start a --end=|--end is empty",
        "kv scan --limit -1|--limit must be 0 or more but is -1",
        "load|Missing required parameter: 'FILE'",
        "load /nowhere/x.tsv|load file /nowhere/x.tsv does not exist",
        "load --on-error ignore x|'ignore' is unknown: choices are stop and skip",
        "load --format xml x|'xml' is unknown: choices are tsv, csv, json",
        "load --in-flight 0 x|--in-flight is 0, but must be 1 to 2048",
        "digest --of-file /nowhere/x|load file /nowhere/x does not exist",
        "demo --seconds 1|--seconds is 1, but at least 6 are needed",
        "engine|name a command: verify, stats, digest, dump-sst, dump-manifest",
        "engine verify /nowhere/x|/nowhere/x is not a directory",
        "engine dump-sst /nowhere/x.sst|there is no file /nowhere/x.sst",
        "node --config x|start a node through bin/silkkv",
        "help kv putt|did you mean 'put'?",
        "help load x|'load' has no subcommands",
        "completion fish|Choices: bash, zsh",
        "stats|silkkv engine stats",
        "statsu|Did you mean",
        "put a b|silkkv kv put: Sets",
        "split 2 m|silkkv shard split",
        "shard split 2|either SHARD and KEY, or --at KEY",
        "shard split 2 m --at t|either SHARD and KEY, or --at KEY",
        "kv set a b|silkkv kv put",
        "kv get --prefix a|silkkv kv scan: Prints",
        "kv get --prefix=a|silkkv kv scan",
      })
  void badInputIsNamedAndEndsWithExitCodeTwo(String line, String message) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains(message);
  }

  @Test
  void upRefusesARemovedSettingBeforeItMakesTheDirectory(@TempDir Path parent) {
    Path dir = parent.resolve("cluster");

    assertThat(run("up", "--dir", dir.toString(), "--set", "io.turns=true"))
        .isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err))
        .contains("'io.turns' has no effect and was removed; delete it from --set");
    assertThat(dir).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "status",
    "events",
    "options",
    "shard list",
    "shard split 2 k",
    "drain n1",
    "load --format tsv README.md",
    "kv put --deadline 0.1 k v",
    "kv get --deadline 0.5 k",
    "digest --deadline 0.5"
  })
  void aClusterThatIsNotThereEndsWithExitCodeThree(String line) throws IOException {
    int port = TestPorts.one();
    String[] args = (line + " --endpoint 127.0.0.1:" + port).split(" ");
    assertThat(run(args)).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(text(err))
        .startsWith("silkkv: no node answers")
        .contains("127.0.0.1:" + port, "silkkv up")
        .hasLineCount(1);
  }

  @Test
  void theDigestOfAFileIsPrinted() throws IOException {
    Path file = dir.resolve("a.tsv");
    Files.writeString(file, "a\t1\nbad\n");
    assertThat(run("digest", "--of-file", file.toString())).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(text(err)).contains("a.tsv line 2: no TAB between key and value");
    assertThat(run("digest", "--of-file", file.toString(), "--on-error", "skip")).isZero();
    assertThat(text(out)).matches("count=1 sha256=[0-9a-f]{64}\n");
  }
}
