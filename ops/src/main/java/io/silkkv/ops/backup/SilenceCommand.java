package io.silkkv.ops.backup;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.v1.RecordBackupRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Ends the alerts about backups that were stopped on purpose. */
@Command(
    name = "silence",
    description = {
      "Makes the cluster forget when its last backup and restore point were taken.",
      "That ends their alerts, until the next one is taken. No backup is deleted."
    },
    mixinStandardHelpOptions = true)
public final class SilenceCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 5;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--points", description = "Forget only the last restore point.")
  private boolean onlyPoints;

  public SilenceCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var cleared = RecordBackupRequest.newBuilder().setPointUnixMillis(0);
    if (!onlyPoints) {
      cleared.setBackupUnixMillis(0);
    }
    try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      admin.recordBackup(cleared.build());
    }
    String what = onlyPoints ? "restore points" : "backups or restore points";
    console.out().println("no alerts about " + what + " until the next one is taken");
    return ExitCode.OK;
  }
}
