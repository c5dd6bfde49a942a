package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.capacity.CapacityPlan;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.device.CpuGroup;
import io.silkkv.ops.environment.CloudProfile;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** SilkKV beside its peers. */
@Command(
    name = "cluster",
    description = {
      "Starts three processes each of SilkKV and its peers on this machine, and puts all of them"
          + " under the same load in turns.",
      "With --rate the loop is open: calls are sent when a schedule says, and latency counts from"
          + " then. Without, it is closed: --inflight calls are always under way.",
    },
    mixinStandardHelpOptions = true)
final class BenchClusterCommand extends BenchmarkCommand {
  private static final int MOST_CPU_PERCENT = 100_000;

  @Option(
      names = "--capacity",
      description =
          "Finds the highest rate at which no ten seconds have a p99 above 100 ms, one system after"
              + " another. Then 16 clients offer 1, 2, 4 and 10 times that rate, and half of it."
              + " Changes the defaults to --seconds 180, and values of 1 KiB and 16 KiB.")
  private boolean capacity;

  @Option(
      names = "--overload-cpu",
      paramLabel = "PERCENT",
      description =
          "With --capacity: after the search, each server gets only this share of one CPU, so that"
              + " the load generator can overload it. Its capacity is then measured again. Needs root.")
  private @Nullable Integer overloadCpu;

  @Mixin private ClusterOptions common = new ClusterOptions();
  @Mixin private TurnOptions turns = new TurnOptions();
  @Mixin private PeakOptions peaks = new PeakOptions();
  @Mixin private EventOptions events = new EventOptions();
  @Mixin private ProfileOptions profile = new ProfileOptions();
  @Mixin final Dir dir = new Dir();

  BenchClusterCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult parsed) {
    TypedOptions typed = new TypedOptions(parsed);
    peaks.setSliceDefaults(typed);
    CloudProfile cloud = cloud(typed);
    common.check();
    boolean plain =
        !peaks.isChosen()
            && common.fault() == Fault.NONE
            && Collections.disjoint(common.ops, List.of("scan", "mixed-size", "app"));
    if (!plain && !Collections.disjoint(common.systems, ClusterSystem.OVER_RESP)) {
      throw Flags.bad(
          "silkkv-resp and redis take no scans, --fault or --workload: leave them out of --systems");
    }
    Benchmark<?, ?> benchmark = choose(typed, cloud);
    ClusterSystem.check(common.systems, common.silk(), console);
    return benchmark;
  }

  /** The chosen profile with the limits that were typed. Other options get its defaults. */
  private @Nullable CloudProfile cloud(TypedOptions typed) {
    CloudProfile chosen = profile.chosen();
    if (chosen == null) {
      typed.refuse(" needs --profile cloud", "--compressed-share");
      return null;
    }
    typed.refuse(" does not go with --profile, which decides that itself", "--rtt", "--volumes");
    if (peaks.isEventful() || !Collections.disjoint(common.systems, ClusterSystem.OVER_RESP)) {
      throw Flags.bad(
          "--profile does not go with --workload eventful, silkkv-resp or redis: leave one of them out");
    }
    typed.setDefaults(
        Map.of(
            "--op",
            List.of("app"),
            "--keys",
            65_536,
            "--shards",
            List.of(CloudProfile.SHARDS),
            "--device-iops",
            chosen.volume().iops(),
            "--device-limit",
            chosen.volume().bytesPerSecond() + "B/s"));
    return peaks.limited(chosen);
  }

  private Benchmark<?, ?> choose(TypedOptions typed, @Nullable CloudProfile cloud) {
    if (!capacity) {
      typed.refuse(" needs --capacity", "--overload-cpu");
    }
    if (!peaks.isEventful()) {
      typed.refuseMixin(" needs --workload eventful", "events", Set.of());
    }
    if (!peaks.isChosen() || peaks.isEventful()) {
      Set<String> allowed =
          cloud == null
              ? Set.of("--workload")
              : Set.of("--device-limit", "--device-iops", "--compressed-share");
      typed.refuseMixin(PeakOptions.NEEDS_WORKLOAD, "peaks", allowed);
    }
    if (peaks.isEventful()) {
      String why = " does not go with --workload eventful";
      typed.refuseMixin(why, "turns", Set.of());
      typed.refuse(why, "--op", "--mode", "--shards", "--fault", "--capacity");
      typed.setDefaults(Map.of("--keys", 100_000, "--rate", 500.0));
      return events.plan(common).benchmark();
    }
    if (capacity) {
      String why = " does not go with --capacity, which decides that itself";
      typed.refuseMixin(why, "turns", Set.of());
      typed.refuse(why, "--workload", "--mode", "--rate", "--shards", "--rounds", "--fault");
      typed.setDefaults(Map.of("--seconds", 180.0));
      return capacity(
          cloud != null || typed.has("--value")
              ? List.of(common.valueBytes)
              : List.of(1 << 10, 16 << 10),
          cloud);
    }
    if (peaks.isChosen()) {
      String why = " does not go with --workload, which decides that itself";
      typed.refuseMixin(why, "turns", Set.of());
      typed.refuse(why, "--op", "--mode", "--keys", "--seconds");
      typed.setDefaults(Map.of("--value", 16 << 10, "--warm-up-seconds", 60.0, "--rate", 500.0));
      return peaks.plan(common, cloud).benchmark();
    }
    return turns.plan(common, cloud).benchmark();
  }

  private Benchmark<?, ?> capacity(List<Integer> valueBytes, @Nullable CloudProfile cloud) {
    if (common.ops.size() != 1
        || !List.of("app", "update", "put", "get", "mixed").contains(common.ops.get(0))) {
      throw Flags.bad("--capacity takes one --op: app, update, put, get or mixed");
    }
    if (overloadCpu != null) {
      Flags.within("--overload-cpu", overloadCpu, CpuGroup.LEAST_PERCENT, MOST_CPU_PERCENT);
    }
    return new CapacityPlan(
            common.systems,
            common.silk(),
            ClusterOp.ofOptionName(common.ops.get(0)),
            valueBytes,
            common.keys,
            common.seconds,
            common.warmUpSeconds,
            overloadCpu == null ? 0 : overloadCpu,
            cloud)
        .benchmark();
  }
}
