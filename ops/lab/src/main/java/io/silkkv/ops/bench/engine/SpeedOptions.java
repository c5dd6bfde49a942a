package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.scenario.Benchmark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench speed}. */
public final class SpeedOptions {
  @Option(
      names = "--only",
      paramLabel = "STEP",
      split = ",",
      description = "Steps to measure, see below (default: all).")
  private List<String> only = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Turns of each system in each step (default ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "5000000",
      description = "Keys with values of 100 B (default ${DEFAULT-VALUE}).")
  private long keys;

  @Option(
      names = "--large-keys",
      paramLabel = "N",
      defaultValue = "5000000",
      description = "Keys with values of 1 KiB (default ${DEFAULT-VALUE}).")
  private long largeKeys;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "3",
      description = "Length of a turn that reads (default ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--device",
      paramLabel = "DIR",
      description =
          "A directory on the disk to measure (default: the directory for temporary files).")
  private @Nullable Path device;

  /**
   * @throws OpsException naming the option that is unknown or out of range
   */
  public Benchmark<?, ?> benchmark() {
    return SpeedSteps.benchmark(
        SpeedPlan.of(
            only,
            rounds,
            keys,
            largeKeys,
            seconds,
            device == null ? Path.of(System.getProperty("java.io.tmpdir", "/tmp")) : device));
  }

  /** The steps, for the help. */
  public static List<String> choices() {
    List<String> lines =
        new ArrayList<>(List.of("", "Steps, with their targets (SilkKV/RocksDB):"));
    for (SpeedStep step : SpeedStep.values()) {
      lines.add(
          String.format(
              Locale.ROOT, "  %-12s >= %.1f  %s", step.label(), step.target(), step.text()));
    }
    lines.addAll(List.of("", "Exit codes: 0 all targets met, 1 a target missed."));
    return lines;
  }
}
