package io.silkkv.ops.docs;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.CommandSet;
import io.silkkv.ops.base.Console;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Range;

/** The reference of the commands that the release archive has, from picocli's model of them. */
final class CommandTables {
  private static final List<String> COLUMNS = List.of("Argument", "Meaning");

  private final Markdown page = new Markdown();

  /** The rows that all commands for a running cluster share. The page has them once. */
  private final List<List<String>> connection =
      rows(CommandSpec.forAnnotatedObject(new ConnectionOptions()));

  private CommandTables() {}

  static String markdown() {
    Console console = new Console(System.out, System.err, false, () -> 0, Map.of());
    CommandLine lab = new CommandLine(CommandSpec.create());
    ServiceLoader.load(CommandSet.class).forEach(set -> set.addTo(lab, console));
    Set<String> onlyInLab = lab.getSubcommands().keySet();
    List<CommandSpec> commands =
        subcommands(OpsMain.commandLine(console).getCommandSpec())
            .filter(command -> !onlyInLab.contains(command.name()))
            .toList();
    return new CommandTables().of(commands);
  }

  private String of(List<CommandSpec> commands) {
    page.block("## All commands");
    page.table(
        List.of("Command", "Purpose"), commands.stream().map(CommandTables::summary).toList());
    page.block("## Connection options");
    page.table(COLUMNS, connection);
    commands.forEach(command -> describe(command, "## "));
    return page.toString();
  }

  private static List<String> summary(CommandSpec command) {
    return List.of(
        "[`%1$s`](#silkkv-%1$s)".formatted(command.name()),
        prose(command.usageMessage().description()).split("(?<=\\.) (?=[A-Z])", 2)[0]);
  }

  private void describe(CommandSpec command, String level) {
    List<List<String>> rows = rows(command);
    boolean connects = rows.containsAll(connection);
    page.block(level + command.qualifiedName());
    if (!rows.isEmpty() || !command.positionalParameters().isEmpty()) {
      page.block(verbatim(synopsis(command)));
    }
    page.block(prose(command.usageMessage().description()));
    page.table(
        COLUMNS, rows.stream().filter(row -> !connects || !connection.contains(row)).toList());
    page.block(connects ? "It takes the [connection options](#connection-options)." : "");
    page.block(verbatim(unformat(String.join("\n", command.usageMessage().footer())).strip()));
    subcommands(command).forEach(each -> describe(each, "### "));
  }

  private static Stream<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(each -> !each.usageMessage().hidden());
  }

  private static String synopsis(CommandSpec command) {
    return Stream.of(
            Stream.of(command.qualifiedName()),
            options(command).filter(OptionSpec::required).map(CommandTables::label),
            options(command).limit(1).map(any -> "[OPTIONS]"),
            command.positionalParameters().stream().map(CommandTables::occurrences))
        .flatMap(words -> words)
        .collect(Collectors.joining(" "));
  }

  private static String occurrences(PositionalParamSpec parameter) {
    String label =
        parameter.paramLabel().replace("...", "") + (parameter.isMultiValue() ? "..." : "");
    return parameter.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static List<List<String>> rows(CommandSpec command) {
    return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options(command))
        .filter(argument -> argument.isOption() || argument.description().length > 0)
        .map(argument -> List.of(Markdown.code(label(argument)), prose(argument.description())))
        .toList();
  }

  private static Stream<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp());
  }

  private static String label(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String names = String.join(", ", option.names());
    if (option.negatable()) {
      return names + ", " + option.longestName().replaceFirst("--", "--no-");
    }
    Range values = option.arity();
    String optional = values.max() > values.min() ? " [" + option.paramLabel() + "]" : "";
    return names + (" " + option.paramLabel()).repeat(values.min()) + optional;
  }

  private static String prose(String[] lines) {
    return Markdown.plain(unformat(String.join(" ", lines)).replaceAll("\\s+", " ").strip());
  }

  /** Picocli passes its texts through a formatter. */
  private static String unformat(String text) {
    return text.replace("%n", "\n").replace("%%", "%");
  }

  private static String verbatim(String text) {
    return text.isEmpty() ? "" : "```text\n" + text + "\n```";
  }
}
