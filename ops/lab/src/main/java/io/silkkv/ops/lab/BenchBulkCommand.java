package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.bulk.BulkSteps;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.local.ClusterWish;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** How fast bulk work is, and what it costs live traffic. */
@Command(
    name = "bulk",
    description = {
      "Starts three nodes on this machine, and runs 'load', 'load --ingest' and 'backup' under live traffic.",
      "Shows their speed, the live p99 and peak memory. Needs six times --size on disk.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchBulkCommand extends BenchmarkCommand {

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "Data to ingest, in unsorted records of 1 KiB (default ${DEFAULT-VALUE}).")
  private String size = "2GiB";

  @Option(
      names = "--puts-size",
      paramLabel = "BYTES",
      description =
          "Data to load by puts, after a warm-up with as much (default ${DEFAULT-VALUE}).")
  private String putsSize = "192MiB";

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Live calls per second, half of them puts (default ${DEFAULT-VALUE}).")
  private int rate = 200;

  @Option(
      names = "--calm-seconds",
      paramLabel = "S",
      converter = Units.WholeSeconds.class,
      description = "Live traffic alone, after the puts and at the end (default ${DEFAULT-VALUE}).")
  private int calmSeconds = 20;

  @Option(
      names = "--nice",
      paramLabel = "N",
      description = "Nice value of the commands, which share the CPUs with the nodes (default 0).")
  private int nice;

  @Option(
      names = "--bulk-rate",
      paramLabel = "SIZE",
      description = "The --rate of ingest and backup (default: theirs).")
  private @Nullable String bulkRate;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Mixin final Dir dir = new Dir();

  BenchBulkCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    Flags.within("--rate", rate, 2, 100_000);
    Flags.atLeast("--calm-seconds", calmSeconds, 1);
    Flags.within("--nice", nice, 0, 19);
    ClusterWish.checkSettings(settings);
    List<String> options =
        bulkRate == null
            ? List.of()
            : List.of("--rate=" + ByteSize.parseRate("--bulk-rate", bulkRate));
    var steps =
        new BulkSteps(rate, calmSeconds, nice, options)
            .all(
                Flags.atLeast("--size", ByteSize.parse("--size", size), 1),
                Flags.atLeast("--puts-size", ByteSize.parse("--puts-size", putsSize), 1));
    var environment =
        ClusterEnvironment.plain(settings, ClusterLoad.plain(10_000, 256), List.of(), Prefill.PUT);
    return Benchmark.of(
        Scenario.of(List.of(SilkVariants.DEFAULTS), environment, steps), BulkSteps::result);
  }
}
