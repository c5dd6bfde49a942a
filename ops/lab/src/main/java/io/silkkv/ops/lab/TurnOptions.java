package io.silkkv.ops.lab;

import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.bench.turns.StageCosts;
import io.silkkv.ops.bench.turns.TurnsPlan;
import io.silkkv.ops.environment.CloudProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench cluster} without {@code --workload} or {@code --capacity}. */
final class TurnOptions {
  private static final int CLOSED_IN_FLIGHT = 64;
  private static final int MOST_LARGE_KEYS = 10_000;
  private static final int MOST_SHARDS = 1_000;
  private static final int MOST_SCAN_LENGTH = 10_000;
  private static final int MOST_ROUND_TRIP_MILLIS = 500;

  @Option(
      names = "--large-keys",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "Keys with values of 256 KiB to 1 MiB, of mixed-size (default ${DEFAULT-VALUE}).")
  private int largeKeys;

  @Option(
      names = "--large-share",
      paramLabel = "SHARE",
      defaultValue = "0.01",
      description =
          "Share of mixed-size that is large, half puts, half gets (default ${DEFAULT-VALUE}).")
  private double largeShare;

  @Option(
      names = "--scan-share",
      paramLabel = "SHARE",
      defaultValue = "0.01",
      description = "Share of mixed-size that is scans (default ${DEFAULT-VALUE}).")
  private double scanShare;

  @Option(
      names = "--large-burst",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Large operations and scans of mixed-size come N in a row (default ${DEFAULT-VALUE}).")
  private int largeBurst;

  @Option(
      names = "--inflight",
      paramLabel = "N",
      split = ",",
      description =
          "Calls under way in a closed loop (default 64), several one after the other; most of them"
              + " in an open one (default 2048: calls that hang must not keep others back).")
  private List<Integer> inFlight = new ArrayList<>();

  @Option(
      names = "--scan-length",
      paramLabel = "N",
      defaultValue = "100",
      description = "Entries of a scan (default ${DEFAULT-VALUE}).")
  private int scanLength;

  @Option(
      names = "--rtt",
      split = ",",
      paramLabel = "MS",
      converter = Units.Millis.class,
      description =
          "Round trips between the servers of each system, measured in turns. A proxy adds them,"
              + " and costs time itself, so include 0, as in 0,1ms,10ms. Linux only.")
  private List<Integer> roundTrips = new ArrayList<>();

  @Option(
      names = "--stages",
      description =
          "Also reports the CPU time per call of each stage of SilkKV in which one thread serves"
              + " many calls, and the rate at which that thread would be the limit.")
  private boolean stages;

  /**
   * @throws OpsException naming the options that do not fit together
   */
  TurnsPlan plan(ClusterOptions common, @Nullable CloudProfile cloud) {
    double rate = common.openRate();
    if (inFlight.isEmpty()) {
      inFlight.add(rate > 0 ? Drive.OPEN_IN_FLIGHT : CLOSED_IN_FLIGHT);
    }
    checkRanges();
    checkFault(common);
    checkShards(common.shards, common.systems);
    try {
      List<ClusterOp> ops = common.ops.stream().map(ClusterOp::ofOptionName).toList();
      boolean sizes = ops.contains(ClusterOp.MIXED_SIZE) || ops.contains(ClusterOp.SMALL);
      if (sizes && rate == 0) {
        throw Flags.bad(
            "--op mixed-size and small need --rate: only at the same rate can latencies be compared");
      }
      var large =
          sizes
              ? new ClusterLoad.Large(largeKeys, largeShare, scanShare, largeBurst)
              : ClusterLoad.Large.NONE;
      var load =
          new ClusterLoad(
              Collections.max(inFlight),
              common.valueBytes,
              common.keys,
              scanLength,
              common.shards.get(0),
              rate,
              large,
              1,
              cloud);
      return new TurnsPlan(
          common.systems,
          common.silk(),
          common.shards.subList(1, common.shards.size()),
          ops,
          inFlight,
          load,
          common.fault(),
          common.times(),
          roundTrips.stream().distinct().map(Duration::ofMillis).toList(),
          stages);
    } catch (IllegalArgumentException e) {
      throw Flags.bad(String.valueOf(e.getMessage()));
    }
  }

  private void checkRanges() {
    inFlight.forEach(calls -> Flags.within("--inflight", calls, 1, Drive.OPEN_IN_FLIGHT));
    if (Set.copyOf(inFlight).size() < inFlight.size()) {
      throw Flags.bad("--inflight names one twice: " + inFlight);
    }
    Flags.within("--scan-length", scanLength, 1, MOST_SCAN_LENGTH);
    Flags.within("--large-keys", largeKeys, 1, MOST_LARGE_KEYS);
    roundTrips.forEach(millis -> Flags.within("--rtt", millis, 0, MOST_ROUND_TRIP_MILLIS));
  }

  private void checkFault(ClusterOptions common) {
    Fault fault = common.fault();
    if (fault.isReturn() || common.systems.contains(SilkVariants.FLOOR)) {
      throw Flags.bad(
          (fault.isReturn() ? "--fault " + common.fault : SilkVariants.FLOOR)
              + PeakOptions.NEEDS_WORKLOAD);
    }
    if (fault != Fault.NONE && common.seconds < 6) {
      throw Flags.bad(
          "--fault " + common.fault + " needs rounds of at least 6 --seconds to see its effect");
    }
    if (stages) {
      if (fault != Fault.NONE) {
        throw Flags.bad("--stages does not go with --fault");
      }
      var unused = StageCosts.jcmd();
    }
    if (!roundTrips.isEmpty() && common.systems.contains("redis")) {
      throw Flags.bad("redis is one server, with no links for --rtt: leave it out of --systems");
    }
  }

  private static void checkShards(List<Integer> shards, List<String> systems) {
    shards.forEach(count -> Flags.within("--shards", count, 1, MOST_SHARDS));
    if (shards.isEmpty() || Set.copyOf(shards).size() < shards.size()) {
      throw Flags.bad("--shards is " + shards + ", but must name each number once");
    }
    if (shards.size() > 1 && (shards.get(0) != 1 || !systems.contains(SilkVariants.DEFAULTS))) {
      throw Flags.bad(
          "--shards "
              + shards
              + " is compared with one shard: begin it with 1, and name silkkv in --systems");
    }
  }
}
