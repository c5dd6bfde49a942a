package io.silkkv.engine.testkit;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** Volumes as directories of one file system, whose space and time the test decides. */
public final class TestVolumes {
  public static final Path ROOT = Path.of("/data");
  public static final VolumeSpace ROOMY = new VolumeSpace(1 << 30, 1 << 29, 1 << 20, false);
  public static final VolumeSpace FULL = new VolumeSpace(1 << 30, 0, 1 << 20, false);

  private static final Path STARTS = Path.of("/starts");

  private final List<VolumeSpace> spaces = new CopyOnWriteArrayList<>();
  private final List<Path> drained = new ArrayList<>();
  private final AtomicLong nanoTime;
  private final Volumes volumes;

  /**
   * What to make.
   *
   * @param draining number of the volume that is drained; 0 for none
   */
  public record Layout(int count, TablePlacement placement, int draining) {
    public static final Layout ONE = new Layout(1, TablePlacement.OVERLAP, 0);

    public static Layout random(RandomGenerator random) {
      return new Layout(
          2 + random.nextInt(4), List.of(TablePlacement.values()).get(random.nextInt(3)), 0);
    }

    public Layout collectingNext() {
      return new Layout(count, placement, (draining + 1) % count);
    }
  }

  public TestVolumes(FileSystem files, Layout layout, AtomicLong nanoTime, long seed) {
    this.nanoTime = nanoTime;
    List<TableVolume> all = new ArrayList<>();
    try {
      for (int i = 0; i < layout.count(); i++) {
        int number = i;
        spaces.add(ROOMY);
        files.createDirectories(pool(i).directory());
        TableVolume.Role role =
            i == 0
                ? TableVolume.Role.FIRST
                : i == layout.draining() ? TableVolume.Role.DRAINING : TableVolume.Role.TABLES;
        IoScheduler scheduler = IoScheduler.unlimited("none", files);
        all.add(new TableVolume(path(i), role, scheduler, () -> spaces.get(number), nanoTime::get));
      }
      var options = new Volumes.Options(layout.placement(), true, drained::add);
      volumes = new Volumes(all, options, nanoTime::get, names(files, seed));
    } catch (IOException e) {
      throw new EngineIoException("open the volumes", e);
    }
  }

  /** Other names at each start on the same files, as on a node, though a test has one seed. */
  private static RandomGenerator names(FileSystem files, long seed) throws IOException {
    files.createDirectories(STARTS);
    int start = files.list(STARTS).size();
    files.createDirectories(STARTS.resolve(Integer.toString(start)));
    return new SplittableRandom(seed + start);
  }

  public static Path path(int volume) {
    return volume == 0 ? ROOT : Path.of("/volume" + volume);
  }

  public static Pool pool(int volume) {
    return Pool.of(path(volume));
  }

  public Volumes volumes() {
    return volumes;
  }

  public TableVolume get(int volume) {
    return volumes.all().get(volume);
  }

  public List<Path> drained() {
    return drained;
  }

  public void set(int volume, VolumeSpace space) {
    spaces.set(volume, space);
  }

  /** This volume is full, and no other. */
  public void fillOnly(int volume) {
    Collections.fill(spaces, ROOMY);
    set(volume, FULL);
  }

  /** Lets the mover work, and then lets its pause go by. */
  public void move() {
    long pause = volumes.move();
    nanoTime.addAndGet(pause);
  }
}
