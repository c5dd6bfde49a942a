package io.silkkv.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class FlagUnitsTest {
  private final CommandLine commands =
      OpsMain.commandLine(new Console(System.out, System.err, false, () -> 0, Map.of()));

  @ParameterizedTest
  @CsvSource({
    "kv get k, --deadline, 5s, 5",
    "kv get k, --deadline, 250ms, 0.25",
    "kv get k, --deadline, 0.5, 0.5",
    "kv get k, --deadline, 1e1, 10",
    "kv get k, --deadline, 1d, 86400",
    "chaos, --minutes, 1h30m, 90",
    "chaos, --minutes, 2, 2",
    "demo, --seconds, 2m, 120"
  })
  void aFlagCountsInItsOwnUnit(String command, String flag, String text, double value) {
    List<CommandLine> chain =
        commands.parseArgs((command + " " + flag + " " + text).split(" ")).asCommandLineList();
    Number parsed = chain.getLast().getCommandSpec().findOption(flag).getValue();

    assertThat(parsed.doubleValue()).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "status --deadline 5x, is not a duration; write seconds",
    "demo --seconds 1500ms, is not a whole number of seconds"
  })
  void badInputIsNamed(String line, String message) {
    String[] words = line.split(" ", -1);
    assertThatThrownBy(() -> commands.parseArgs(words))
        .hasMessageContainingAll(words[words.length - 2], words[words.length - 1], message);
  }

  @Test
  void everyNumericFlagForATimeOrASizeTakesUnits() {
    assertThat(
            flags(commands)
                .filter(flag -> flag.auxiliaryTypes()[0] != String.class)
                .filter(flag ->
                    flag.paramLabel().matches("SECONDS|MILLIS|MS|BYTES|SIZE")
                        || flag.longestName().matches(".*-(millis|seconds|minutes|days)")))
        .isNotEmpty()
        .allSatisfy(flag -> assertThat(flag.converters()).as(flag.longestName()).isNotEmpty());
  }

  private static Stream<OptionSpec> flags(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream(),
        command.getSubcommands().values().stream().flatMap(FlagUnitsTest::flags));
  }
}
