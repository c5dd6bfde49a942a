package io.silkkv.ops.lab;

import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.Times;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.system.SilkVariants;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that several scenarios of {@code bench cluster} have. */
final class ClusterOptions {
  static final int MOST_VALUE_BYTES = 1 << 20;
  static final int MOST_KEYS = 10_000_000;
  static final int MOST_ROUNDS = 100;
  static final double MOST_SECONDS = 3600;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "silkkv",
      description =
          "Out of silkkv, silkkv-unseparated (requests.separation=false), silkkv-any-replica (reads"
              + " that any replica answers), silkkv-stale (reads up to a second old, not beside"
              + " puts), silkkv-snapshot (scans of one state), silkkv-tls (mutual TLS and access control),"
              + " silkkv-background (a background client),"
              + " silkkv-threads (a client that always uses an I/O thread per two CPUs),"
              + " silkkv-none (no I/O scheduler), silkkv-weight0 (one that ignores bytes sent to followers),"
              + " silkkv-uncounted (one that ignores the Raft log too),"
              + " silkkv-floor (no compaction; with --workload),"
              + " silkkv-resp (through the Redis gateway), those of --variant and --build, etcd,"
              + " etcd-uncompacted (keeps its history; with --workload), rheakv,"
              + " redis (one server with appendfsync always) (default ${DEFAULT-VALUE}).")
  List<String> systems = List.of();

  @Option(
      names = "--op",
      paramLabel = "OP",
      split = ",",
      defaultValue = "put",
      description =
          "put, get, mixed (half puts, half gets), scan, mixed-size (small puts and gets, large ones"
              + " and scans), update (conditional puts), app (gets, puts, updates, increments, TTLs and"
              + " short scans; the default of --profile) or small (the small ones of mixed-size alone); several are measured one"
              + " after the other (default ${DEFAULT-VALUE}).")
  List<String> ops = List.of();

  @Option(
      names = "--variant",
      paramLabel = "NAME:KEY=VALUE",
      description =
          "Makes a system silkkv-NAME with this node setting; may be given again for more settings"
              + " and more names.")
  List<String> variants = List.of();

  @Option(
      names = "--build",
      paramLabel = "NAME=DIR",
      description =
          "Makes a system silkkv-NAME of another checkout, which must be built. It brings its own"
              + " client too.")
  List<String> builds = List.of();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "open or closed; follows from --rate when it is left out.")
  @Nullable String mode;

  @Option(names = "--rate", paramLabel = "N", description = "Calls per second of an open loop.")
  @Nullable Double rate;

  @Option(
      names = "--value",
      paramLabel = "BYTES",
      converter = Units.Bytes.class,
      defaultValue = "1024",
      description = "Size of a value (default ${DEFAULT-VALUE}).")
  int valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Different keys; all are put before anything else (default ${DEFAULT-VALUE}).")
  int keys;

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "1",
      split = ",",
      description =
          "Shards; etcd always has one (default ${DEFAULT-VALUE}). With a list such as 1,16,256,"
              + " all systems have one, and each further number adds a system silkkv-Nshards.")
  List<Integer> shards = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "10",
      description = "Load per system, operation and round (default ${DEFAULT-VALUE}).")
  double seconds;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "45",
      description =
          "Load before, per system and operation, with the fewest calls under way and then the most;"
              + " a JVM needs it"
              + " (default ${DEFAULT-VALUE}).")
  double warmUpSeconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Turns of each system; figures of fewer than three are marked (default"
              + " ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      defaultValue = "none",
      description =
          "none, kill-leader, pause-follower or rolling-restart: what happens after a third of each round. With"
              + " --workload, catch-up or checkpoint: a follower is stopped for two fifths of each"
              + " peak, and returns by the log or by a checkpoint (default ${DEFAULT-VALUE}).")
  String fault = "";

  Fault fault() {
    try {
      return Fault.ofOptionName(fault);
    } catch (IllegalArgumentException e) {
      throw Flags.bad(String.valueOf(e.getMessage()));
    }
  }

  /** The rate of an open loop; 0 for a closed one. */
  double openRate() {
    if (mode != null && !mode.equals("open") && !mode.equals("closed")) {
      throw Flags.bad("--mode is '" + mode + "': choose from open and closed");
    }
    if ("open".equals(mode) && rate == null) {
      throw Flags.bad(
          "--mode open needs --rate: how many calls per second are sent, whatever the system does;"
              + " --mode closed finds the highest rate");
    }
    if ("closed".equals(mode) && rate != null) {
      throw Flags.bad("--mode closed has no --rate: it sends as fast as it is answered");
    }
    if (rate == null) {
      return 0;
    }
    Flags.within("--rate", rate, 1, 10_000_000);
    return rate;
  }

  SilkVariants silk() {
    return SilkVariants.of(variants).withBuilds(builds);
  }

  Times times() {
    return new Times(seconds, warmUpSeconds, rounds);
  }

  /**
   * @throws OpsException naming the option that is out of range
   */
  void check() {
    if (Set.copyOf(systems).size() < systems.size()) {
      throw Flags.bad("--systems names one twice: " + String.join(",", systems));
    }
    Flags.within("--warm-up-seconds", warmUpSeconds, 0, MOST_SECONDS);
    Flags.within("--rounds", rounds, 1, MOST_ROUNDS);
    Flags.within("--value", valueBytes, 0, MOST_VALUE_BYTES);
    Flags.within("--keys", keys, 1, MOST_KEYS);
    Flags.within("--seconds", seconds, 1, MOST_SECONDS);
  }
}
