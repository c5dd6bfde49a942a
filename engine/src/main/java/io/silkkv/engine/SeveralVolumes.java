package io.silkkv.engine;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Gives the engines of a node more volumes than the one that their resources were made with. */
public final class SeveralVolumes {
  private SeveralVolumes() {}

  /**
   * One more volume.
   *
   * @param path has a {@link io.silkkv.engine.volume.Pool}
   * @param counters what {@code files} counts
   * @param space must not wait
   */
  public record Disk(
      Path path,
      TableVolume.Role role,
      FileSystem files,
      IoCounters counters,
      Supplier<VolumeSpace> space) {}

  /**
   * From now on {@link EngineResources#files} spreads tables. No engine may be open yet. The
   * volumes are closed with the resources.
   *
   * @param root on the first volume; all engines and checkpoints are below it
   * @param rootSpace of the first volume
   * @param policy for the scheduler that each volume gets
   */
  public static Volumes start(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<Disk> others,
      IoPolicy policy,
      Volumes.Options options)
      throws IOException {
    Volumes volumes = open(resources, root, rootSpace, others, policy, options);
    volumes.start();
    return volumes;
  }

  /** {@link #start} without a thread: the caller runs {@link Volumes#move}. */
  static Volumes open(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<Disk> others,
      IoPolicy policy,
      Volumes.Options options)
      throws IOException {
    LongSupplier clock = resources.nanoTime();
    RandomGenerator random = resources.newRandom();
    IoScheduler first = resources.firstScheduler();
    List<TableVolume> all = new ArrayList<>();
    all.add(new TableVolume(root, TableVolume.Role.FIRST, first, rootSpace, clock));
    for (Disk disk : others) {
      IoScheduler own =
          EngineResources.scheduler(
              disk.files(), disk.counters(), policy, clock, random.nextLong());
      first.addSecondary(own);
      all.add(new TableVolume(disk.path(), disk.role(), own, disk.space(), clock));
    }
    Volumes volumes = new Volumes(all, options, clock, random);
    resources.spreadOver(volumes);

    return volumes;
  }
}
