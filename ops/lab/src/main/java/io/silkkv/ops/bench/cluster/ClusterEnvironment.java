package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.FileSystemType;
import io.silkkv.ops.device.SystemTools;
import io.silkkv.ops.device.VolumeLimits;
import io.silkkv.ops.environment.CloudProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts clusters on their hardware, each with its data and its load generator.
 *
 * @param settings {@code key=value} of SilkKV's nodes, below those of a variant
 * @param load the keys and values, and the profile
 * @param splitAt first keys of all shards but the first
 */
public record ClusterEnvironment(
    SilkVariants variants,
    List<String> settings,
    ClusterLoad load,
    List<String> splitAt,
    Prefill prefill,
    Hardware hardware)
    implements Environment<BenchCluster> {
  private static final long MIN_MEMTABLE_BYTES = 1 << 20;

  /**
   * Reads the key {@code profile}, and those that only the profile {@code cloud} has. Null for
   * none.
   */
  public static @Nullable CloudProfile profile(ScenarioFile file) {
    if (!file.choice("profile", Map.of("none", false, "cloud", true))) {
      return null;
    }
    VolumeLimits usual = CloudProfile.SCALED_VOLUME;
    file.assume("device-limit", usual.bytesPerSecond());
    file.assume("device-iops", usual.iops());
    file.assume("file-system", "ext4");
    file.assume("compressed-share", CloudProfile.COMPRESSED_SHARE);
    file.assume("shared-link", false);
    return new CloudProfile(
        new VolumeLimits(
            usual.latencyNanos(),
            file.count("device-iops", 0, 10_000_000),
            ControlGroup.rate("device-limit", file.text("device-limit"))),
        file.choice("file-system", ScenarioFile.names(FileSystemType.class)),
        file.number("compressed-share", 0.01, 1),
        file.flag("shared-link"));
  }

  /** Systems with their defaults, under the load's profile if it has one. */
  public static ClusterEnvironment of(SilkVariants variants, ClusterLoad load, Hardware hardware) {
    if (load.cloud() == null) {
      return new ClusterEnvironment(
          variants, List.of(), load, load.splitAt(), Prefill.PUT, hardware);
    }
    // All memtables together are as large as the cache, or they would hold the data that it cannot.
    long memtable =
        Math.max(
            MIN_MEMTABLE_BYTES, load.dataBytes() / CloudProfile.DATA_PER_CACHE / load.shards());
    return new ClusterEnvironment(
        variants,
        List.of("engine.memtable-bytes=" + memtable),
        load,
        load.splitAt(),
        Prefill.SETTLED,
        hardware.with(Hardware.Devices.ample(load)));
  }

  @Override
  public BenchCluster start(Testbed testbed, String name) throws IOException, InterruptedException {
    NodeSettings nodes = new NodeSettings(this, name);
    ClusterSystem system =
        ClusterSystem.of(
            testbed, name, variants, prefill.settings(nodes), splitAt, load.cloud() != null);
    Machines machines = new Machines(testbed, system, hardware, load.cloud());
    system.fitInto(hardware.scale());
    prefill.prepare(testbed, system);
    testbed.atEnd("the servers of " + name, system::close);
    testbed.bench().note("starting %s in %s", name, testbed.directory());
    system.start();
    machines.memory().join();
    BenchCluster cluster =
        new BenchCluster(
            testbed,
            system,
            machines,
            load,
            new LoadGenerator.Client(name, ClusterLoad.KEY_PREFIX));
    prefill.run(cluster, nodes);
    machines.limit();
    if (hardware.busyThreads() > 0) {
      addBusyThreads(testbed, cluster);
    }
    return cluster;
  }

  /**
   * Takes CPU from the servers. The generator gets priority, since it would otherwise fall behind.
   */
  private void addBusyThreads(Testbed testbed, BenchCluster cluster)
      throws IOException, InterruptedException {
    try (Stream<Path> threads = Files.list(cluster.generatorTasks())) {
      SystemTools.run(
          Stream.concat(
                  Stream.of("renice", "-n", "-10", "-p"),
                  threads.map(thread -> thread.getFileName().toString()))
              .toList());
    } catch (OpsException failure) {
      testbed
          .bench()
          .note("not every thread of the generator has priority: %s", failure.getMessage());
    }
    for (int i = 0; i < hardware.busyThreads(); i++) {
      Thread busy =
          new Thread(
              () -> {
                while (!Thread.interrupted()) {
                  Thread.onSpinWait();
                }
              },
              "bench-busy");
      testbed.atEnd("a busy thread", busy::interrupt);
      busy.start();
    }
  }
}
