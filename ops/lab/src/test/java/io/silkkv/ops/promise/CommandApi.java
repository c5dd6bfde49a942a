package io.silkkv.ops.promise;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Commands and their flags; hidden commands are those that the program itself starts. */
final class CommandApi {
  private CommandApi() {}

  static Stream<String> facts() {
    Console console = new Console(System.out, System.err, false, System::nanoTime, Map.of());
    return command("silkkv", OpsMain.commandLine(console).getCommandSpec());
  }

  private static Stream<String> command(String words, CommandSpec command) {
    return Stream.of(
            Stream.of(words),
            command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .flatMap(option -> flag(words, option)),
            command.subcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .flatMap(
                    each -> command(words + " " + each.getKey(), each.getValue().getCommandSpec())))
        .flatMap(Function.identity());
  }

  private static Stream<String> flag(String words, OptionSpec option) {
    return Stream.of(option.names())
        .map(name -> words + " " + name + " VALUE".repeat(option.arity().min()));
  }
}
