package io.silkkv.ops;

import io.silkkv.ops.base.Choice;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shell completion for the commands of this installation. */
@Command(
    name = "completion",
    description = {
      "Prints a completion script for bash and zsh.",
      "Use it with: eval \"$(silkkv completion)\""
    },
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
  private static final List<String> SHELLS = List.of("bash", "zsh");

  private final CommandLine root;

  @Parameters(paramLabel = "bash|zsh", arity = "0..1", description = "One script serves both.")
  private String shell = "bash";

  CompletionCommand(CommandLine root) {
    this.root = root;
  }

  @Override
  public void run() {
    if (!SHELLS.contains(shell)) {
      throw Choice.unknown("shell", shell, SHELLS);
    }
    root.getOut().println(AutoComplete.bash(root.getCommandName(), root));
  }
}
