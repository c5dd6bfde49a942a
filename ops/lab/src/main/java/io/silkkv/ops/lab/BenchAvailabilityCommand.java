package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.availability.AvailabilityResult;
import io.silkkv.ops.bench.availability.AvailabilitySteps;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.local.ClusterWish;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** For how long nothing can be written when leaders go and nodes restart. */
@Command(
    name = "availability",
    description = {
      "Starts three nodes on this machine, puts them under write load, and measures what clients"
          + " see when leaders are killed, leadership moves, all nodes restart, and a follower comes"
          + " back after a long absence.",
      "Ends with exit code 1 when a limit was missed. Nothing else should run meanwhile.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchAvailabilityCommand extends BenchmarkCommand {
  private static final int MOST_TIMES = 1000;

  @Option(
      names = "--transfers",
      paramLabel = "N",
      defaultValue = "20",
      description = "Planned transfers of leadership; 0 for none (default ${DEFAULT-VALUE}).")
  private int transfers;

  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "10",
      description = "Leaders to kill; 0 for none (default ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      defaultValue = "2",
      description = "Restarts of all nodes in turn; 0 for none (default ${DEFAULT-VALUE}).")
  private int restarts;

  @Option(
      names = "--returns",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Returns of a follower that was away for more than the log that is kept; 0 for none"
              + " (default ${DEFAULT-VALUE}).")
  private int returns;

  @Option(
      names = "--inflight",
      paramLabel = "N",
      defaultValue = "64",
      description = "Puts under way (default ${DEFAULT-VALUE}).")
  private int inFlight;

  @Option(
      names = "--value",
      paramLabel = "BYTES",
      converter = Units.Bytes.class,
      defaultValue = "1024",
      description = "Size of a value (default ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Different keys (default ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "45",
      description = "Load before anything happens (default ${DEFAULT-VALUE}).")
  private double warmUpSeconds;

  @Option(
      names = "--calm-seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "3",
      description = "Load between two events (default ${DEFAULT-VALUE}).")
  private double calmSeconds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated. The limits are about the defaults.")
  private List<String> settings = new ArrayList<>();

  @Mixin final Dir dir = new Dir();

  BenchAvailabilityCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    Flags.within("--transfers", transfers, 0, MOST_TIMES);
    Flags.within("--kills", kills, 0, MOST_TIMES);
    Flags.within("--restarts", restarts, 0, MOST_TIMES);
    Flags.within("--returns", returns, 0, MOST_TIMES);
    Flags.within("--inflight", inFlight, 1, 2048);
    Flags.within("--value", valueBytes, 0, 1 << 20);
    Flags.within("--keys", keys, 1, 10_000_000);
    Flags.within("--warm-up-seconds", warmUpSeconds, 1, 3600);
    Flags.within("--calm-seconds", calmSeconds, 0.1, 3600);
    ClusterWish.checkSettings(settings);
    // A return measures a checkpoint, so the log must not wait for the follower.
    List<String> all = new ArrayList<>(returns > 0 ? List.of("raft.keep-log-millis=0") : List.of());
    all.addAll(settings);
    AvailabilitySteps script = new AvailabilitySteps(inFlight, calmSeconds);
    List<LoadStep> steps =
        Stream.of(
                Collections.nCopies(transfers, script.transfer()),
                Collections.nCopies(kills, script.kill()),
                Collections.nCopies(restarts, script.restart()),
                Collections.nCopies(returns, script.returnByCheckpoint()))
            .flatMap(List::stream)
            .flatMap(List::stream)
            .toList();
    var environment =
        ClusterEnvironment.plain(all, ClusterLoad.plain(keys, valueBytes), List.of(), Prefill.NONE);
    return Benchmark.of(
        Scenario.of(List.of(SilkVariants.DEFAULTS), environment, steps)
            .repeated(List.of(script.puts("warm-up", warmUpSeconds)), 1),
        AvailabilityResult::of);
  }
}
