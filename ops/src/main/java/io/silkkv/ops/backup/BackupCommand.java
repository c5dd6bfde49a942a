package io.silkkv.ops.backup;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.ProgressLine;
import io.silkkv.router.Plural;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Takes a backup. Its subcommands look after the backups that exist. */
@Command(
    name = "backup",
    description = {
      "Backs up all shards as of one moment, while writes go on.",
      "Copies only the files that DEST lacks, so running it again resumes. Waits up to --deadline (default: 60) for shards that have no leader, and twice as long for S3."
    },
    mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {

  private final Console console;

  @Mixin private Destination destination = new Destination();
  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Mixin private CopyOptions copy = new CopyOptions();

  private BackupCommand(Console console) {
    this.console = console;
  }

  public static CommandLine commandLine(Console console, Clock clock) {
    return CatalogCommands.addTo(new CommandLine(new BackupCommand(console)), console)
        .addSubcommand(new FollowCommand(console))
        .addSubcommand(new ExportCommand(console, clock))
        .addSubcommand(new BackupKeyCommand(console))
        // As in --key key.
        .setAllowSubcommandsAsOptionParameters(true);
  }

  @Override
  @SuppressWarnings("try") // The progress line draws itself.
  public Integer call() throws InterruptedException {
    BackupRun.Options options = copy.of(cluster);
    ProgressReporter watch = new ProgressReporter();
    BackupRun.Result result;
    try (BackupCatalog catalog =
            destination.open(console, options.timeout().multipliedBy(CopyOptions.STORE_DEADLINES));
        AdminClient admin = cluster.admin(CopyOptions.ADMIN_DEADLINE);
        ProgressLine line = new ProgressLine(console, () -> watch.line)) {
      new DestinationCheck(admin, destination.place(console), watch::note)
          .require(catalog, copy.acceptsNewDestination(), options.timeout());
      result =
          new BackupRun(admin, options, console.nanoClock(), InstantSource.system(), watch)
              .into(catalog);
    }
    Backup backup = result.backup();
    int shards = backup.shards().size();
    console
        .out()
        .println(
            String.format(
                Locale.ROOT,
                "backup %s in %s: %s, %s; copied %s in %.1f s; writes waited at most %d ms",
                backup.id(),
                destination,
                Plural.of(shards, "shard"),
                ByteSize.rounded(backup.bytes()),
                ByteSize.rounded(result.copiedBytes()),
                watch.seconds(),
                result.held().toMillis() + 1));
    return ExitCode.OK;
  }

  private final class ProgressReporter implements BackupRun.Watcher {
    private static final String CUTTING = "waiting for a consistent cut";

    private final long began = console.nanoClock().getAsLong();

    /** Written by the command's thread. */
    private volatile String line = CUTTING;

    @Override
    public void note(String text) {
      line = CUTTING;
      console.clearLine();
      console.report(text);
    }

    @Override
    public void progress(long doneBytes, long totalBytes) {
      line =
          totalBytes == 0
              ? "flushing the shards"
              : String.format(
                  Locale.ROOT,
                  "%3d %%  %s of %s after %.0f s",
                  100 * doneBytes / totalBytes,
                  ByteSize.rounded(doneBytes),
                  ByteSize.rounded(totalBytes),
                  seconds());
    }

    double seconds() {
      return (console.nanoClock().getAsLong() - began) / 1e9;
    }
  }
}
