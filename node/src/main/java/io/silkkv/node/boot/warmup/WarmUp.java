package io.silkkv.node.boot.warmup;

import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs puts, gets, flushes and elections on a throw-away cluster, so that the JIT compiles them.
 * The node's own ports are still closed, so no client and no leadership reaches it while it is
 * cold. A failure costs speed only.
 */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /** In the data directory. */
  private static final String DIRECTORY = "warm-up";

  /** Many times what the warm-up writes. */
  private static final long FREE_BYTES = 1L << 30;

  private final Path scratch;
  private final LongSupplier nanoTime;

  /** Starts a node in this process. */
  @FunctionalInterface
  public interface Starter {
    Started start(NodeConfig config, FaultHandler faults);
  }

  /** A node of the warm-up cluster. */
  public record Started(
      CompletableFuture<Void> ready,
      Supplier<ShardMap> map,
      ReplicaDirectory replicas,
      Runnable close) {}

  public WarmUp(Path dataDirectory, LongSupplier nanoTime) {
    this.scratch = dataDirectory.resolve(DIRECTORY);
    this.nanoTime = nanoTime;
  }

  /**
   * Does nothing on a disk that is nearly full.
   *
   * @param limitMillis no call or start begins after it
   * @param awaited whether the node is needed now; asked often, must not wait
   */
  public void run(int limitMillis, BooleanSupplier awaited, Starter starter) throws IOException {
    long began = nanoTime.getAsLong();
    Path home = Objects.requireNonNull(scratch.getParent());
    if (home.toFile().getUsableSpace() < FREE_BYTES || awaited.getAsBoolean()) {
      return;
    }
    LOG.info("warming up, for up to {} ms", limitMillis);
    long end = began + TimeUnit.MILLISECONDS.toNanos(limitMillis);
    try {
      WarmUpLoad.Progress done =
          exercise(() -> nanoTime.getAsLong() - end >= 0 || awaited.getAsBoolean(), starter);
      long millis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - began);
      LOG.info(
          "warmed up for {} ms: {} calls, which is {}% of the warm-up",
          millis, done.calls(), done.percent());
    } catch (IOException | RuntimeException e) {
      LOG.warn("the warm-up failed, so the first calls may be slow", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    clear();
    collect();
  }

  private WarmUpLoad.Progress exercise(BooleanSupplier over, Starter starter)
      throws IOException, InterruptedException {
    // An operator would take the warm-up's nodes for real ones.
    QuietLog quiet = QuietLog.begin(nanoTime);
    try (quiet;
        WarmUpCluster cluster = new WarmUpCluster(PrivateDirectories.createNew(scratch))) {
      return cluster.start(starter, over)
          ? WarmUpLoad.run(cluster, over)
          : WarmUpLoad.Progress.NONE;
    }
  }

  /** Removes the files of a warm-up, also of one that was killed. */
  public void clear() throws IOException {
    if (Files.exists(scratch, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> all = Files.walk(scratch)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /** Off-heap memory goes only with a collection, and a later one would stop calls. */
  private static void collect() {
    ManagementFactory.getMemoryMXBean().gc();
  }
}
