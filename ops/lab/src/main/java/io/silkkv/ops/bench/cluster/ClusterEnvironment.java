package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.Commands;
import io.silkkv.ops.environment.CloudProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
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
    implements Environment<Contestant> {
  private static final long LEAST_MEMTABLE_BYTES = 1 << 20;

  /** SilkKV on this machine's own hardware. */
  public static ClusterEnvironment plain(
      List<String> settings, ClusterLoad load, List<String> splitAt, Prefill prefill) {
    return new ClusterEnvironment(
        SilkVariants.of(List.of()), settings, load, splitAt, prefill, Hardware.PLAIN);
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
            LEAST_MEMTABLE_BYTES, load.dataBytes() / CloudProfile.DATA_PER_CACHE / load.shards());
    return new ClusterEnvironment(
        variants,
        List.of("engine.memtable-bytes=" + memtable),
        load,
        load.splitAt(),
        Prefill.SETTLED,
        hardware.with(Hardware.Devices.roomy(load)));
  }

  @Override
  public Contestant start(Site site, String name) throws IOException, InterruptedException {
    NodeSettings nodes = new NodeSettings(this, name);
    ClusterSystem system =
        ClusterSystem.of(
            site,
            name,
            variants,
            prefill.settings(nodes),
            splitAt,
            load.cloud() != null,
            ClusterSystem.FIRST_PORT);
    Machines machines = new Machines(site, system, hardware, load.cloud());
    system.fitInto(hardware.scale());
    prefill.prepare(site, system);
    site.atEnd("the servers of " + name, system::close);
    site.bench().note("starting %s in %s", name, site.directory());
    system.start();
    machines.memory().join();
    Contestant contestant =
        new Contestant(
            site, system, machines, load, new LoadGenerator.Client(name, ClusterLoad.KEY_PREFIX));
    prefill.run(contestant, nodes);
    machines.limit();
    if (hardware.busyThreads() > 0) {
      crowd(site, contestant);
    }
    return contestant;
  }

  /**
   * Takes CPU from the servers. The generator gets priority, since it would otherwise fall behind.
   */
  private void crowd(Site site, Contestant contestant) throws IOException, InterruptedException {
    try (Stream<Path> threads = Files.list(contestant.generatorTasks())) {
      Commands.run(
          Stream.concat(
                  Stream.of("renice", "-n", "-10", "-p"),
                  threads.map(thread -> thread.getFileName().toString()))
              .toList());
    } catch (OpsException failure) {
      site.bench().note("not every thread of the generator has priority: %s", failure.getMessage());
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
      site.atEnd("a busy thread", busy::interrupt);
      busy.start();
    }
  }

  /** The conditions of a profile, for a report; empty without one. */
  public static String conditions(@Nullable CloudProfile profile, List<String> systems) {
    return profile == null
        ? ""
        : systems.stream()
            .filter(name -> !SilkVariants.isSilkKv(name))
            .map(
                peer ->
                    "\n"
                        + peer
                        + " is spared TLS and roles, and its page cache is limited only by --memory."
                        + " It gets plain puts in place of conditional updates, increments and TTLs.")
            .collect(Collectors.joining("", profile + ".", ""));
  }
}
