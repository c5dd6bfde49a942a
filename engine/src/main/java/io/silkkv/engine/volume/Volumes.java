package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes of a node that has several, with the background work that keeps their tables in the
 * right places. Without {@link #start}, as in tests, that work is done when it is asked for.
 * Thread-safe, but one thread at a time may {@link #sample} and one {@link #move}.
 */
public final class Volumes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Volumes.class);

  /** Most volumes of a node. */
  public static final int MAX_VOLUMES = 16;

  /** A volume that hangs must not keep the node from stopping. */
  private static final long STOP_MILLIS = 5_000;

  private static final long PAUSE_NANOS = 1_000_000_000;

  private final List<TableVolume> volumes;
  private final TableCatalog catalog;
  private final MultiVolumeFileSystem files;
  private final Options options;
  private final LongSupplier nanoTime;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "silkkv-volumes");

  // Confined to the thread that moves.
  private final Mover mover;
  private final Set<TableVolume> toldDrained = new HashSet<>();

  /** Confined to the thread that samples. */
  private long sampledAt;

  /**
   * How the volumes are used.
   *
   * @param hotCopies whether tables that keep a volume busy with reads get copies on others
   * @param drained told once of a draining or dead volume that no table needs any more
   */
  public record Options(TablePlacement placement, boolean hotCopies, Consumer<Path> drained) {}

  /**
   * Finds the tables and deletes those that nothing refers to. So all volumes must be there.
   *
   * @param volumes the first holds all engine directories; each has a pool
   * @param random gives the names of tables, and never those of an earlier start: a power cut can
   *     bring back a deleted table, which would pass for a copy of its namesake
   */
  public Volumes(
      List<TableVolume> volumes, Options options, LongSupplier nanoTime, RandomGenerator random)
      throws IOException {
    this.volumes = List.copyOf(volumes);
    this.options = options;
    this.nanoTime = nanoTime;
    this.catalog = TableCatalog.open(this.volumes, random);
    this.files =
        new MultiVolumeFileSystem(
            this.volumes, catalog, new VolumeSelector(this.volumes, options.placement()));
    this.mover = new Mover(new MovePolicy(this.volumes, catalog), options.hotCopies(), nanoTime);
    this.sampledAt = nanoTime.getAsLong();
  }

  /** In the order in which they were given. */
  public List<TableVolume> all() {
    return volumes;
  }

  /** What engines and their owners use. */
  public FileSystem files() {
    return files;
  }

  /** Measures the loads; call it about once a second. Never waits. */
  public void sample() {
    long now = nanoTime.getAsLong();
    double seconds = (now - sampledAt) / 1e9;
    if (seconds <= 0) {
      return;
    }
    sampledAt = now;
    Map<TableVolume, Long> copyBytes = new HashMap<>();
    for (PooledTable table : catalog.all()) {
      List<PoolFile> copies = table.copies();
      for (int i = 0; i < copies.size(); i++) {
        copies.get(i).reads().sample(seconds);
        if (i > 0) {
          copyBytes.merge(copies.get(i).volume(), table.bytes(), Long::sum);
        }
      }
    }
    volumes.forEach(volume -> volume.sample(seconds, copyBytes.getOrDefault(volume, 0L)));
  }

  /** Copies and drops tables until it has to pause; returns for how many nanoseconds. */
  public long move() {
    long pause = 0;
    while (pause == 0 && closed.getCount() > 0) {
      pause = mover.step();
    }
    for (TableVolume volume : volumes) {
      volume.catchUp();
      if (volume.isLeaving() && volume.tables() == 0 && !toldDrained.contains(volume)) {
        options.drained().accept(volume.path());
        toldDrained.add(volume);
      }
    }
    return pause;
  }

  /** Moves from now on. */
  public void start() {
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try (mover) {
      long pause = 0;
      while (!closed.await(pause, TimeUnit.NANOSECONDS)) {
        try {
          pause = move();
        } catch (RuntimeException e) {
          LOG.error("cannot move SST files between volumes", e);
          mover.close();
          pause = PAUSE_NANOS;
        }
      }
    } catch (InterruptedException e) {
      // Nobody interrupts this thread but a stopping process.
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the thread; close the schedulers first, for which it may wait. Idempotent. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
