package io.silkkv.ops.lab;

import io.silkkv.ops.base.CommandSet;
import io.silkkv.ops.base.Console;
import picocli.CommandLine;

/** What the lab adds to the command line. */
public final class LabCommands implements CommandSet {
  @Override
  public void addTo(CommandLine silkkv, Console console) {
    silkkv
        .addSubcommand(BenchCommand.commandLine(console))
        .addSubcommand(
            new CommandLine(new ChaosCommand(console)).addSubcommand(new HolderCommand(console)))
        .addSubcommand(new BenchWorkerCommand(console));
  }
}
