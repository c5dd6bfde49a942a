package io.silkkv.ops.backup;

import io.silkkv.client.KvClient;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.follow.Follower;
import io.silkkv.ops.backup.follow.LiveCluster;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.time.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Archives a cluster's changes until it is stopped. */
@Command(
    name = "follow",
    description = {
      "Archives all changes, with a restore point each minute, until it is stopped.",
      "Takes its own base backups, and with --keep prunes after each. Running it again resumes."
    },
    mixinStandardHelpOptions = true)
final class FollowCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private Destination destination = new Destination();
  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private CopyOptions copy = new CopyOptions();
  @Mixin private KeepOptions keep = new KeepOptions();

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description = "The time between restore points (default: 1m).")
  private String every = "1m";

  @Option(
      names = "--base-every",
      paramLabel = "DURATION",
      description =
          "The time between base backups. A restore reads all changes since one (default: 24h).")
  private String baseEvery = "24h";

  @Option(
      names = "--max-hold",
      paramLabel = "DURATION",
      description =
          "Skip a point that would hold writes for longer. It takes three round trips (default: 100ms).")
  private String maxHold = "100ms";

  FollowCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    keep.check();
    var options =
        new Follower.Options(
            duration("--every", every, "100ms", "1h"),
            duration("--max-hold", maxHold, "1ms", "4s"),
            duration("--base-every", baseEvery, "1s", "30d"));
    BackupRun.Options base = copy.of(cluster);
    NativeLibraries.load();
    try (BackupCatalog catalog =
            destination.open(console, base.timeout().multipliedBy(CopyOptions.STORE_DEADLINES));
        AdminClient admin = cluster.admin(CopyOptions.ADMIN_DEADLINE);
        KvClient client = cluster.newClient(CopyOptions.TIMEOUT_SECONDS, false)) {
      var followed = new LiveCluster(admin, client, base, catalog.runtime(), console::report);
      var follower = new Follower(catalog, followed, options, new Log(catalog));
      follower.announce();
      new DestinationCheck(admin, destination.place(console), console::report)
          .require(catalog, copy.acceptsNewDestination(), base.timeout());
      follower.run();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.OK;
  }

  private static Duration duration(String option, String text, String least, String most) {
    long millis = TimeText.millis(text);
    if (millis < TimeText.millis(least) || millis > TimeText.millis(most)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          option + " is '" + text + "', but must be a duration from " + least + " to " + most);
    }
    return Duration.ofMillis(millis);
  }

  private final class Log implements Follower.Listener {
    private final BackupCatalog catalog;

    Log(BackupCatalog catalog) {
      this.catalog = catalog;
    }

    @Override
    public void note(String text) {
      console.report(text);
    }

    @Override
    public void based(BackupRun.Result base) {
      print(
          "base backup "
              + base.backup().id()
              + " in "
              + destination
              + ": "
              + ByteSize.rounded(base.backup().bytes())
              + "; copied "
              + ByteSize.rounded(base.copiedBytes()));
    }

    @Override
    public void published(PointName point, Duration held) {
      print(
          "restore point "
              + point.taken()
              + "; writes waited about "
              + (held.toMillis() + 1)
              + " ms"
              + (point.partial() ? "; partial: it lacks ingested keys until the next base" : ""));
    }

    @Override
    public void rebased() {
      try {
        if (!keep.isEmpty()) {
          keep.prune(catalog, List.of(), false, console);
        }
      } catch (OpsException e) {
        note("the prune has failed: " + e.getMessage());
      }
    }

    private void print(String line) {
      console.out().println(line);
      console.out().flush();
    }
  }
}
