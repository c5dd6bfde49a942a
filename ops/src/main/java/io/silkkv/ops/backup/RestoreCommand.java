package io.silkkv.ops.backup;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.BackupReports;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.ProgressLine;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.load.ProgressText;
import io.silkkv.ops.restore.AccessRestore;
import io.silkkv.ops.restore.BackupReader;
import io.silkkv.ops.restore.PrefixRewrite;
import io.silkkv.ops.restore.RestorableRules;
import io.silkkv.ops.restore.Restore;
import io.silkkv.ops.restore.RestoreSource;
import io.silkkv.ops.restore.RestoreWorkers;
import io.silkkv.ops.restore.Selection;
import io.silkkv.ops.restore.SplitAndScatter;
import io.silkkv.router.KeyText;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Brings a backup or a restore point, or one range of it, into a cluster. */
@Command(
    name = "restore",
    description = {
      "Restores a backup or a point in time into an empty cluster, or one prefix into a live cluster.",
      "Asks before it changes a live cluster."
    },
    mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 60;

  /** So many deadlines long, a store may fail. */
  private static final int STORE_DEADLINES = 5;

  private static final long MAX_BUMP = 1L << 48;

  /** Each has two uploads under way, and a node takes eight. */
  private static final int DEFAULT_WORKERS = 4;

  private final Console console;
  private final Clock clock;

  @Mixin private Destination destination = new Destination();
  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Mixin private SourceOptions what = new SourceOptions();

  @Option(
      names = "--to-prefix",
      paramLabel = "TEXT",
      description = "Restore the keys of --prefix under this prefix instead.")
  private @Nullable DataArgument toPrefix;

  @Option(
      names = "--only-missing",
      description = "Add the keys that a live cluster lacks. Delete and change none.")
  private boolean onlyMissing;

  @Option(names = "--overwrite", description = "Replace all keys of a live cluster. Asks first.")
  private boolean overwrite;

  @Option(
      names = "--without-access-control",
      description = "Let a cluster without access control have keys that it protected.")
  private boolean withoutAccessControl;

  @Option(
      names = "--bump-versions",
      paramLabel = "N",
      description =
          "Versions go on this far above the largest that DEST and the time allow (default: 0).")
  private long bump;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "Shards to restore at once (default: 4). Each takes up to 80 MiB of the heap.")
  private @Nullable Integer parallel;

  public RestoreCommand(Console console, Clock clock) {
    this.console = console;
    this.clock = clock;
  }

  @Override
  public Integer call() throws InterruptedException {
    checkOptions();
    RestoreWorkers workers = workers();
    PrefixRewrite names =
        new PrefixRewrite(
            what.prefix(), toPrefix == null ? what.prefix() : what.bytes("--to-prefix", toPrefix));
    Path scratch = destination.scratch(console);
    Duration timeout = cluster.deadline(DEADLINE_SECONDS).multipliedBy(STORE_DEADLINES);
    try (BackupCatalog catalog = destination.open(console, timeout);
        AdminClient admin = cluster.admin(DEADLINE_SECONDS);
        Selection chosen = what.choose(catalog, clock, console)) {
      RestoreSource source = what.source(chosen, console);
      var rules = RestorableRules.of(source.access(), chosen.lastAccess());
      var protection =
          new AccessRestore(new AccessClient(admin), rules, withoutAccessControl, this::printNote);
      ClusterClock time = ClusterClock.read(admin, admin.map().shards(), InstantSource.system());
      time.warning().ifPresent(console::report);
      // The backup's own cluster has newer rules.
      boolean isOrigin = isOrigin(admin, source);
      var options =
          Ingester.Options.DEFAULT
              .withFloor(chosen.highestVersionBy(time.latest()) + bump)
              .withScratch(scratch)
              .withTimeout(admin.deadline());
      Supplier<Duration> age = what.keepTtl() ? () -> Duration.ZERO : age(source, time);
      try (var reader =
              new BackupReader(catalog, source, KeyRange.ofPrefix(names.from()), scratch);
          KvClient client = cluster.connect(DEADLINE_SECONDS)) {
        Restore restore = new Restore(reader, admin, client, options, age, workers);
        if (what.hasPrefix() || overwrite || onlyMissing) {
          // Rules of the cluster's own are newer: a merge would bring revoked tokens back.
          boolean withRules = overwrite && !isOrigin && !protection.hasOwnRules();
          // Its other shards know their versions. A new cluster's do not, and may hold the locks.
          KeyRange raised = isOrigin ? KeyRange.ofPrefix(names.to()) : KeyRange.ALL;
          intoLive(restore, reader, names, raised, protection, withRules);
        } else {
          catalog.checkComplete(source.backup());
          intoEmpty(restore, reader, admin, protection, isOrigin);
        }
        report(restore, source);
      }
      if (!what.hasPrefix()) {
        new DestinationCheck(admin, destination.place(console), console::report).record(catalog);
      }
      if (!what.hasPrefix() && chosen.lastPointDate().isPresent()) {
        new BackupReports(admin, console::report).expectPoints();
        printNote(
            "RestorePointOld fires unless 'silkkv backup follow' runs for this cluster; 'silkkv backup silence --points' ends that");
      }
      return ExitCode.OK;
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "temporary files in " + scratch + ": " + UserFiles.reason(e) + "; see --temp-dir",
          e);
    }
  }

  private void report(Restore restore, RestoreSource source) {
    if (restore.expired() > 0) {
      printNote(
          Plural.of(restore.expired(), "key has", "keys have")
              + " expired since "
              + source.taken().truncatedTo(ChronoUnit.SECONDS)
              + (restore.expired() == 1
                  ? " and was left out; --keep-ttl restores it"
                  : " and were left out; --keep-ttl restores them"));
    }
    Ingester.Totals totals = restore.restored();
    console
        .out()
        .println(
            "restored "
                + Plural.of(totals.records(), "key")
                + ", "
                + ByteSize.rounded(totals.bytes()));
  }

  /** By one reading of the wall clocks, so that no later jump counts. */
  private Supplier<Duration> age(RestoreSource source, ClusterClock time) {
    long began = console.nanoClock().getAsLong();
    // A backup that is dated in the future lengthens no TTL.
    Duration age =
        Collections.max(List.of(Duration.ZERO, Duration.between(source.taken(), time.earliest())));
    return () -> age.plusNanos(console.nanoClock().getAsLong() - began);
  }

  private void checkOptions() {
    if (what.hasPrefix() && overwrite) {
      throw new OpsException(ExitCode.BAD_INPUT, "give --prefix or --overwrite, not both");
    }
    if (what.hasPrefix() && what.prefix().isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--prefix is empty; --overwrite replaces all keys");
    }
    if (onlyMissing && overwrite) {
      throw new OpsException(ExitCode.BAD_INPUT, "give --only-missing or --overwrite, not both");
    }
    if (toPrefix != null && (!what.hasPrefix() || what.bytes("--to-prefix", toPrefix).isEmpty())) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--to-prefix needs --prefix, and must not be empty");
    }
    if (bump < 0 || bump > MAX_BUMP) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--bump-versions is " + bump + ", but must be from 0 to 2^48");
    }
  }

  private RestoreWorkers workers() {
    int most = RestoreWorkers.maxFor(Runtime.getRuntime().maxMemory());
    if (parallel != null && (parallel < 1 || parallel > most)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--parallel is "
              + parallel
              + ", but must be from 1 to "
              + most
              + " with this heap; each further shard needs "
              + ByteSize.rounded(RestoreWorkers.WORKER_BYTES)
              + " more of -Xmx in SILKKV_JAVA_OPTS");
    }
    return new RestoreWorkers(parallel != null ? parallel : Math.min(DEFAULT_WORKERS, most));
  }

  private static boolean isOrigin(AdminClient admin, RestoreSource source) {
    return admin.map().shards().incarnationId().toString().equals(source.backup().incarnationId());
  }

  private void intoEmpty(
      Restore restore,
      BackupReader reader,
      AdminClient admin,
      AccessRestore protection,
      boolean isOrigin)
      throws IOException, InterruptedException {
    RestoreSource source = reader.source();
    boolean isNew = checking(reader, restore::checkUnused);
    // What an earlier run has restored may have been revoked since.
    if (isOrigin || (!isNew && protection.hasOwnRules())) {
      protection.keepRules();
    } else {
      protection.restoreRules();
    }
    if (!isNew) {
      printNote(
          "resuming behind "
              + Plural.of(restore.keys(), "key that is restored", "keys that are restored")
              + " already");
    }
    resumably(
        source,
        () -> {
          SplitAndScatter shaping = new SplitAndScatter(admin, console);
          restore.raiseVersions(KeyRange.ALL);
          if (isNew) {
            shaping.spread(source.backup().shards());
          }
          shaping.split(source.starts());
        });
    writing(restore, reader, source.backup().bytes(), restore::fill);
  }

  private void printNote(String text) {
    console.err().println(text);
  }

  private void intoLive(
      Restore restore,
      BackupReader reader,
      PrefixRewrite names,
      KeyRange raised,
      AccessRestore protection,
      boolean withRules)
      throws IOException, InterruptedException {
    if (!withRules) {
      protection.keepRules();
    }
    // Read twice, so that a damaged backup changes nothing.
    printNote(plan(names.to(), checking(reader, () -> restore.compare(names))));
    confirmation.ask(console, "Continue?");
    if (withRules) {
      protection.restoreRules();
    }
    resumably(reader.source(), () -> restore.raiseVersions(raised));
    writing(
        restore,
        reader,
        reader.fetched(),
        onlyMissing ? () -> restore.addMissing(names) : () -> restore.replace(names));
  }

  private String plan(ByteString prefix, Restore.Difference found) {
    String which =
        prefix.isEmpty() ? "all keys" : "the keys that start with " + KeyText.show(prefix);
    if (onlyMissing) {
      return "among "
          + which
          + ", this adds "
          + Plural.of(found.missing(), "that is", "that are")
          + " missing, and leaves the "
          + Plural.of(
              found.common() + found.newer(), "that exists as it is", "that exist as they are");
    }
    return "this deletes "
        + which
        + ", and puts the backup's "
        + (found.common() + found.missing())
        + " in their place: "
        + Plural.of(found.newer(), "newer key is", "newer keys are")
        + " lost, "
        + Plural.of(found.common(), "is", "are")
        + " reset, and "
        + Plural.of(found.missing(), "comes", "come")
        + " back";
  }

  private interface Change {
    void run() throws IOException, InterruptedException;
  }

  private interface Step<T> {
    T run() throws IOException, InterruptedException;
  }

  private <T> T checking(BackupReader reader, Step<T> step)
      throws IOException, InterruptedException {
    ProgressLine line =
        new ProgressLine(console, () -> "checked " + ByteSize.rounded(reader.fetched()));
    try (line) {
      return step.run();
    }
  }

  private void writing(Restore restore, BackupReader reader, long bytes, Change change)
      throws IOException, InterruptedException {
    LongSupplier nanos = console.nanoClock();
    long before = reader.fetched();
    ProgressText progress = new ProgressText(bytes, 0, nanos.getAsLong());
    ProgressLine line =
        new ProgressLine(
            console,
            () -> progress.line(nanos.getAsLong(), reader.fetched() - before, restore.keys()));
    resumably(
        reader.source(),
        () -> {
          try (line) {
            change.run();
          }
        });
  }

  private void resumably(RestoreSource source, Change change)
      throws IOException, InterruptedException {
    try {
      change.run();
    } catch (OpsException | KvException | IOException e) {
      // The newest state may be another by then.
      String same =
          source.point() == null
              ? " with --backup " + source.backup().id()
              : " with --at " + source.taken();
      console.report("the restore is incomplete; run it again" + same + " once this is fixed:");
      throw e;
    }
  }
}
