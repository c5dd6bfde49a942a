package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.bench.cluster.ClusterBench;
import io.silkkv.ops.bench.cluster.ClusterLoad;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.eventful.Event;
import io.silkkv.ops.bench.eventful.EventfulBench;
import io.silkkv.ops.bench.frame.Flags;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code bench cluster --workload eventful}. */
final class EventOptions {
  /** Those that mean nothing with another workload. */
  static final List<String> OWN = List.of("--events", "--bulk", "--repeats", "--reruns");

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
  EventfulBench bench(
      List<String> systems, SilkVariants variants, ClusterLoad load, ClusterBench.Times times) {
    for (String system : List.of("rheakv", SilkVariants.TLS, SilkVariants.FLOOR)) {
      if (systems.contains(system)) {
        throw Flags.bad(
            system + " does not go with --workload eventful: leave it out of --systems");
      }
    }
    long bytes = ByteSize.parse("--bulk", bulk);
    if (bytes < load.valueBytes() || bytes / load.valueBytes() > BenchClusterCommand.MOST_KEYS) {
      throw Flags.bad(
          "--bulk is "
              + bulk
              + ", but must be 1 to 10,000,000 values of "
              + load.valueBytes()
              + " bytes");
    }
    Flags.within("--repeats", repeats, 1, 100);
    Flags.within("--reruns", reruns, 0, 100);
    return new EventfulBench(
        systems, variants, Event.chosen(events), load, bytes, times, repeats, reruns);
  }
}
