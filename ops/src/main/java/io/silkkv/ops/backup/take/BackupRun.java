package io.silkkv.ops.backup.take;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.BackupReports;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import io.silkkv.router.pace.RateLimit;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Takes backups of a cluster. When a source fails, it cuts again and keeps what it has copied. */
public final class BackupRun {
  private static final int MAX_CUTS = 8;

  /** The random part of a {@link Scrub} is what the rate allows in a second, and at most this. */
  private static final long SAMPLE_BYTES = 64 << 20;

  private final AdminClient admin;
  private final Options options;
  private final LongSupplier nanoTime;
  private final InstantSource clock;
  private final Watcher watcher;

  /**
   * Limits of a backup.
   *
   * @param timeout how long it tries for each cut
   * @param bytesPerSecond copied from all nodes together, at most
   */
  public record Options(Duration timeout, long bytesPerSecond) {}

  /** Receives notes on any thread, and progress on the thread that takes the backup. */
  public interface Watcher {
    /** Why it takes longer. */
    void note(String text);

    /** Several times a second. The total is 0 until it is known; a new cut starts over. */
    default void progress(long doneBytes, long totalBytes) {}
  }

  /**
   * A finished backup.
   *
   * @param held how long its cut made writes wait, at most
   */
  public record Result(Backup backup, long copiedBytes, Duration held) {}

  public BackupRun(
      AdminClient admin,
      Options options,
      LongSupplier nanoTime,
      InstantSource clock,
      Watcher watcher) {
    this.admin = admin;
    this.options = options;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.watcher = watcher;
  }

  /**
   * Takes one backup.
   *
   * @throws OpsException when it fails; the next one reuses the files that were copied
   */
  public Result into(BackupCatalog catalog) throws InterruptedException {
    return into(catalog, BackupWriter::commit);
  }

  /** Takes one backup, which the caller commits in its own way, as the base of restore points. */
  public Result into(BackupCatalog catalog, BiConsumer<BackupWriter, Backup> commit)
      throws InterruptedException {
    ShardMap map = admin.map().shards();
    String clusterId = map.clusterId().toString();
    String incarnationId = map.incarnationId().toString();
    try (BackupWriter writer = catalog.begin(watcher::note)) {
      Optional<Backup> last = catalog.latestOf(incarnationId);
      var sources = new ReplicaSelector(last.map(Backup::shards).orElse(List.of()));
      var cutter = new Cutter(admin, sources, nanoTime, clock, watcher::note);
      var rate = new RateLimit(options.bytesPerSecond(), nanoTime);
      long copied = 0;
      for (int cuts = 1; ; cuts++) {
        Cutter.Made made = cutter.cut(options.timeout());
        var scrub =
            new Scrub(
                last.map(Backup::taken).orElse(null),
                made.taken(),
                (double) Math.min(options.bytesPerSecond(), SAMPLE_BYTES) / writer.storedBytes(),
                catalog.runtime().newId().hashCode());
        CutCopier copy = new CutCopier(made.cut(), sources, writer, scrub, rate);
        try (Cut cut = made.cut()) {
          List<Backup.Shard> shards = copy.run(watcher);
          int level = cut.map().featureLevel();
          var backup =
              new Backup(
                  writer.newId(made.taken()),
                  made.taken(),
                  clusterId,
                  incarnationId,
                  level,
                  shards,
                  made.access());
          commit.accept(writer, backup);
          new BackupReports(admin, watcher::note).backup(backup.taken());
          return new Result(backup, copied + copy.copiedBytes(), made.held());
        } catch (CutFailedException e) {
          if (cuts == MAX_CUTS) {
            throw givenUp(e);
          }
          copied += copy.copiedBytes();
          watcher.note(e.getMessage() + "; going on with a new cut");
        }
      }
    }
  }

  private static OpsException givenUp(CutFailedException last) {
    String why = "no backup was taken: " + last.getMessage();
    return last.kind() == CutFailedException.Kind.DAMAGED
        ? new OpsException(ExitCode.DAMAGED, why + "; 'silkkv status' shows the repair", last)
        : new OpsException(ExitCode.UNAVAILABLE, why + "; run the command again to resume", last);
  }
}
