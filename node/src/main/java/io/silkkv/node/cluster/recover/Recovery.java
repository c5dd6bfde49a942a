package io.silkkv.node.cluster.recover;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.engine.tools.NativeLibraryException;
import io.silkkv.engine.volume.OfflineFileSystem;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.router.VersionFloor;
import io.silkkv.v1.Survivor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Recovers the surviving data directories of one machine, which it keeps locked. After a kill, the
 * same calls finish the same plan. Wrong input throws {@link IllegalArgumentException} or {@link
 * io.silkkv.node.platform.storage.DataDirectoryException}. Not thread-safe.
 */
public final class Recovery implements AutoCloseable {
  private static final long MEMTABLE_BYTES = 64L << 20;
  private static final long CACHE_BYTES = 16L << 20;

  private final EngineResources resources;
  private final Consumer<String> progress;
  private final InstantSource wallClock;
  private final List<SurvivingDisk> disks = new ArrayList<>();

  /**
   * @param progress gets a line before each step that may take long
   */
  public Recovery(Consumer<String> progress, LongSupplier nanoTime, InstantSource wallClock) {
    this(
        new OfflineFileSystem(new LocalFileSystem(new IoCounters())),
        progress,
        nanoTime,
        wallClock);
  }

  Recovery(
      FileSystem files, Consumer<String> progress, LongSupplier nanoTime, InstantSource wallClock) {
    this.resources = EngineResources.create(files, MEMTABLE_BYTES, CACHE_BYTES, nanoTime, 0);
    this.progress = progress;
    this.wallClock = wallClock;
  }

  /** Locks the data directory of a stopped node. */
  public void add(Path root) throws IOException {
    disks.add(new SurvivingDisk(root, resources));
  }

  /** What the directories hold. Changes no replica. */
  public List<Survivor> survey() throws IOException {
    List<Survivor> found = new ArrayList<>();
    for (SurvivingDisk disk : disks) {
      if (!disk.mark().isEmpty()) {
        throw refusal(disk, "is half recovered; run that recovery again");
      }
      found.add(survey(disk));
    }
    return found;
  }

  private Survivor survey(SurvivingDisk disk) throws IOException {
    try {
      Path _ = NativeLibraries.load(disk.directory().root());
      return disk.survey(progress);
    } catch (EngineException
        | EntryFormatException
        | NativeLibraryException
        | CompletionException
        | UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * The plan that was interrupted, or else a new one. Changes no replica.
   *
   * @param reports of all survivors; empty when all their directories are here
   */
  public RecoveryPlan plan(List<Survivor> reports) throws IOException {
    List<Survivor> all = reports;
    for (SurvivingDisk disk : disks) {
      if (all.isEmpty()) {
        all = disk.mark();
      }
    }
    RecoveryPlan plan = RecoveryPlanner.plan(all.isEmpty() ? survey() : all);
    for (SurvivingDisk disk : disks) {
      if (!disk.mark().isEmpty() && !disk.mark().equals(plan.survivors())) {
        throw refusal(disk, "is half recovered by another plan; finish that by naming it alone");
      }
      if (plan.after().findNode(disk.directory().identity().nodeId()) == null) {
        throw refusal(
            disk, "is in none of the reports; every machine needs all of them, its own too");
      }
      if (!disk.hasBegun(plan) && !plan.survivors().contains(survey(disk))) {
        throw refusal(
            disk,
            "has changed since its report; keep all nodes stopped, and write the reports again");
      }
    }
    return plan;
  }

  /** Whether a plan was carried out here already. */
  public boolean isDone(RecoveryPlan plan) throws IOException {
    return marked().isEmpty() && disks.stream().allMatch(disk -> disk.isPeerOf(plan));
  }

  /**
   * Each step ends on all disks before the next begins, so one has the plan until all are replaced.
   */
  public void apply(RecoveryPlan plan) throws IOException {
    List<SurvivingDisk> staged = new ArrayList<>();
    for (SurvivingDisk disk : disks) {
      if (!disk.hasBegun(plan)) {
        stage(disk, plan);
        staged.add(disk);
      }
    }
    for (SurvivingDisk disk : staged) {
      disk.directory().beginRecovery(SurvivorReports.encode(plan.survivors()));
    }
    for (SurvivingDisk disk : marked()) {
      disk.replace(plan);
    }
    for (SurvivingDisk disk : marked()) {
      disk.directory().endRecovery();
    }
  }

  private void stage(SurvivingDisk disk, RecoveryPlan plan) throws IOException {
    progress.accept("Writing the new shards in " + disk.directory().root() + " ...");
    try {
      // Each shard is on one disk, so the machines need not agree on the time.
      disk.stage(plan, VersionFloor.above(plan.sequence(), wallClock.instant()));
    } catch (EngineException | CompletionException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private List<SurvivingDisk> marked() throws IOException {
    List<SurvivingDisk> marked = new ArrayList<>();
    for (SurvivingDisk disk : disks) {
      if (!disk.mark().isEmpty()) {
        marked.add(disk);
      }
    }
    return marked;
  }

  private static IllegalArgumentException refusal(SurvivingDisk disk, String why) {
    return new IllegalArgumentException(disk.directory().root() + " " + why);
  }

  @Override
  public void close() throws IOException {
    resources.close();
    IOException failure = null;
    for (SurvivingDisk disk : disks) {
      try {
        disk.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
