package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.bench.eventful.EventKind;
import io.silkkv.ops.bench.eventful.EventfulPlan;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.system.SilkVariants;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code bench cluster --workload eventful}. */
final class EventOptions {

  @Option(
      names = "--events",
      paramLabel = "NAME",
      split = ",",
      description =
          "Of --workload eventful: transfer, split, merge, handover, join, drain, restart, checkpoint,"
              + " backup, ingest, backlog, expiry, range-delete, neighbour, background, kill (default: all these)."
              + " 'faults' stands for stalled-disk, slow-disk, slow-disk-follower (these need root), slow-cpu,"
              + " slow-cpu-follower, cut-client and cut-link.")
  private List<String> events = List.of();

  @Option(
      names = "--bulk",
      paramLabel = "SIZE",
      defaultValue = "512MiB",
      description =
          "What --workload eventful loads by puts; it ingests half as much (default ${DEFAULT-VALUE}).")
  private String bulk = "";

  @Option(
      names = "--repeats",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "How often a round of --workload eventful has calm, transfer, split, merge, handover and backup."
              + " With more than 1, all builds of SilkKV are up at once and take turns (default ${DEFAULT-VALUE}).")
  private int repeats;

  @Option(
      names = "--reruns",
      paramLabel = "N",
      defaultValue = "2",
      description =
          "How often an event with an invalid sample is played again. 0 also skips the check between"
              + " events, so that one may inherit the damage of another (default ${DEFAULT-VALUE}).")
  private int reruns;

  /**
   * @throws OpsException naming the options that do not fit together
   */
  EventfulPlan plan(ClusterOptions common) {
    Flags.atLeast("--value", common.valueBytes, 1);
    var load =
        new ClusterLoad(
            Drive.OPEN_IN_FLIGHT,
            common.valueBytes,
            common.keys,
            1,
            1,
            common.openRate(),
            ClusterLoad.Large.NONE);
    for (String system : List.of("rheakv", SilkVariants.TLS, SilkVariants.FLOOR)) {
      if (common.systems.contains(system)) {
        throw Flags.bad(
            system + " does not go with --workload eventful: leave it out of --systems");
      }
    }
    long bytes = ByteSize.parse("--bulk", bulk);
    if (bytes < load.valueBytes() || bytes / load.valueBytes() > ClusterOptions.MOST_KEYS) {
      throw Flags.bad(
          "--bulk is "
              + bulk
              + ", but must be 1 to 10,000,000 values of "
              + load.valueBytes()
              + " bytes");
    }
    Flags.within("--repeats", repeats, 1, 100);
    Flags.within("--reruns", reruns, 0, 100);
    return new EventfulPlan(
        common.systems,
        common.silk(),
        EventKind.chosen(events),
        load,
        bytes,
        common.times(),
        repeats,
        reruns);
  }
}
