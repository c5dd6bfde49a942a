package io.silkkv.ops;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.Catalog;
import io.silkkv.ops.backup.catalog.History;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.load.Progress;
import io.silkkv.ops.restore.BackupReader;
import io.silkkv.ops.restore.Restore;
import io.silkkv.ops.restore.Shaping;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Brings a backup, or one range of it, into a cluster. */
@Command(
    name = "restore",
    description = "Restores a backup into an empty cluster, or one prefix into a live cluster.",
    mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 60;

  /** So many deadlines long, a store may fail. */
  private static final int STORE_DEADLINES = 5;

  private static final long MAX_BUMP = 1L << 48;

  private final Console console;

  @Mixin private Destination destination = new Destination();
  @Mixin private Cluster cluster = new Cluster();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "The backup to restore (default: the newest).")
  private @Nullable String id;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Replace only the keys with this prefix. Asks first.")
  private @Nullable DataArgument prefix;

  @Option(names = "--hex", description = "The prefix is hex digits.")
  private boolean hex;

  @Option(names = "--overwrite", description = "Replace all keys of a live cluster. Asks first.")
  private boolean overwrite;

  @Option(
      names = "--bump-versions",
      paramLabel = "N",
      description =
          "Versions go on this far above the largest in DEST. Must exceed the writes to any shard"
              + " since the last backup (default: 2^32).")
  private long bump = 1L << 32;

  @Option(
      names = "--keep-ttl",
      description =
          "Give keys the TTL that they had left at the backup. By default, the backup's"
              + " age is subtracted from it.")
  private boolean keepTtl;

  RestoreCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    checkOptions();
    return restore();
  }

  private int restore() throws InterruptedException {
    ByteString start = prefix == null ? ByteString.EMPTY : ByteString.copyFrom(prefix.bytes(hex));
    Path scratch = destination.scratch(console);
    Duration patience = cluster.deadline(DEADLINE_SECONDS).multipliedBy(STORE_DEADLINES);
    try (Catalog catalog = destination.open(console, patience);
        AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      History history = catalog.history();
      Backup backup = choose(catalog, history);
      // Clients have also seen the versions of later backups.
      long seen =
          history.backups().stream()
              .mapToLong(each -> each.sequences().highest())
              .reduce(backup.sequence(), Math::max);
      BackupReader reader = new BackupReader(catalog, backup, scratch);
      Restore restore =
          new Restore(
              backup,
              reader,
              admin,
              () -> cluster.connect(DEADLINE_SECONDS),
              Ingester.Options.DEFAULT
                  .withFloor(seen + bump)
                  .withScratch(scratch)
                  .withPatience(admin.deadline()),
              keepTtl ? () -> Duration.ZERO : age(backup, admin));
      restore.checkCanIngest();
      console.err().println("backup " + backup.id() + " of cluster " + backup.clusterId());
      Ingester.Totals totals;
      if (prefix != null || overwrite) {
        totals = intoLive(restore, reader, start, backup, new AccessClient(admin));
      } else {
        catalog.checkComplete(backup);
        totals = intoEmpty(restore, reader, backup, admin);
      }
      if (restore.expired() > 0) {
        tell(
            restore.expired()
                + " keys have expired since "
                + backup.taken().truncatedTo(ChronoUnit.SECONDS)
                + " and were left out; --keep-ttl restores them");
      }
      console
          .out()
          .println("restored " + totals.records() + " keys, " + ByteSize.rounded(totals.bytes()));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "temporary files in " + scratch + ": " + UserFiles.reason(e) + "; see --temp-dir",
          e);
    }
  }

  /** Reads the wall clocks once, so that no later jump counts. */
  private Supplier<Duration> age(Backup backup, AdminClient admin) throws InterruptedException {
    ClusterClock time = ClusterClock.read(admin, admin.map().shards(), InstantSource.system());
    time.warning().ifPresent(console::report);
    long began = console.nanoClock().getAsLong();
    // A backup that is dated in the future lengthens no lifetime.
    Duration age =
        Collections.max(List.of(Duration.ZERO, Duration.between(backup.taken(), time.earliest())));
    return () -> age.plusNanos(console.nanoClock().getAsLong() - began);
  }

  private void checkOptions() {
    if (prefix != null && overwrite) {
      throw new OpsException(ExitCode.BAD_INPUT, "give --prefix or --overwrite, not both");
    }
    if (prefix != null && prefix.typed().isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--prefix is empty; --overwrite replaces all keys");
    }
    if (prefix != null && prefix.bytes(hex).length > Limits.MAX_KEY_BYTES) {
      throw new OpsException(ExitCode.BAD_INPUT, "--prefix is longer than any key");
    }
    if (bump < 1 || bump > MAX_BUMP) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--bump-versions is " + bump + ", but must be from 1 to 2^48");
    }
  }

  private Backup choose(Catalog catalog, History history) {
    List<String> ids = catalog.select(id == null ? List.of() : List.of(id));
    if (id != null) {
      return catalog.read(id);
    }
    String remedy = "; see 'silkkv backup list', and give --backup ID";
    Optional<String> doubt = history.doubt();
    if (doubt.isPresent()) {
      throw new OpsException(ExitCode.BAD_INPUT, doubt.get() + remedy);
    }
    List<Catalog.Summary> newest = history.newest();
    // The newest may be a scheduled backup of the new, empty cluster.
    if (newest.size() > 1) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          catalog + " has backups of several clusters, or of one that was founded again" + remedy);
    }
    // An unreadable backup with a later id may be the newest. Reading it says what is wrong.
    return catalog.read(
        Stream.concat(
                newest.stream().map(Catalog.Summary::id), history.unreadable().keySet().stream())
            .max(Comparator.naturalOrder())
            .orElse(ids.get(0)));
  }

  private Ingester.Totals intoEmpty(
      Restore restore, BackupReader reader, Backup backup, AdminClient admin)
      throws IOException, InterruptedException {
    Restore.Done done;
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      done = checking(reader, () -> restore.checkUnused(client));
    }
    // Before the keys, so that these are never open to everyone.
    tell(new AccessClient(admin).restore(backup.access()));
    if (!done.isNothing()) {
      tell("resuming behind " + done.totals().records() + " keys that are restored already");
    }
    return writing(
        restore,
        reader,
        backup.bytes(),
        () -> {
          Shaping shaping = new Shaping(admin, console.nanoClock(), this::tell);
          if (done.isNothing()) {
            shaping.spread(backup.shards());
          }
          shaping.split(backup.shards());
          return done.isNothing() ? restore.fill() : restore.resume(done);
        });
  }

  private void tell(String text) {
    if (!text.isEmpty()) {
      console.err().println(text);
    }
  }

  private Ingester.Totals intoLive(
      Restore restore, BackupReader reader, ByteString start, Backup backup, AccessClient access)
      throws IOException, InterruptedException {
    ByteString end = Objects.requireNonNullElse(KeyOrder.endOfPrefix(start), ByteString.EMPTY);
    // Read twice, so that a damaged backup changes nothing.
    long keys = checking(reader, () -> restore.count(start, end));
    String which = start.isEmpty() ? "all keys" : "the keys that start with " + KeyText.show(start);
    console
        .err()
        .println("this deletes " + which + ", and puts the backup's " + keys + " in their place");
    // Rules of the cluster's own are newer: a merge would bring revoked tokens back.
    boolean withUsers = overwrite && access.export().isEmpty();
    if (!withUsers) {
      tell(access.compare(backup.access()));
    }
    confirmation.ask(console, "Continue?");
    if (withUsers) {
      tell(access.restore(backup.access()));
    }
    return writing(restore, reader, reader.fetched(), () -> restore.replace(start, end));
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

  private <T> T writing(Restore restore, BackupReader reader, long bytes, Step<T> step)
      throws IOException, InterruptedException {
    LongSupplier clock = console.nanoClock();
    long before = reader.fetched();
    Progress progress = new Progress(bytes, 0, clock.getAsLong());
    ProgressLine line =
        new ProgressLine(
            console,
            () -> progress.line(clock.getAsLong(), reader.fetched() - before, restore.keys()));
    try (line) {
      return step.run();
    } catch (OpsException | KvException | IOException e) {
      console.report("the restore is incomplete; run it again once this is fixed:");
      throw e;
    }
  }
}
