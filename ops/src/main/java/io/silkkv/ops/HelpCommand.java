package io.silkkv.ops;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Usage of a command at any depth; picocli's own help command goes one level down only. */
@Command(
    name = "help",
    description = "Shows how a command is used, e.g. 'silkkv help kv put'.",
    mixinStandardHelpOptions = true)
final class HelpCommand implements Runnable {
  private final CommandLine root;

  @Parameters(paramLabel = "COMMAND", description = "The command (default: list all).")
  private List<String> names = new ArrayList<>();

  HelpCommand(CommandLine root) {
    this.root = root;
  }

  @Override
  public void run() {
    CommandLine command = root;
    for (String name : names) {
      command = subcommand(command, name);
    }
    command.usage(root.getOut());
  }

  private static CommandLine subcommand(CommandLine parent, String name) {
    CommandLine found = parent.getSubcommands().get(name);
    if (found != null) {
      return found;
    }
    if (parent.getSubcommands().isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "'" + parent.getCommandName() + "' has no subcommands; leave '" + name + "' out");
    }
    throw Choice.unknown("command", name, parent.getHelp().subcommands().keySet());
  }
}
