package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * SilkKV's engine beside RocksDB, step by step: each system has one process for the whole run, and
 * they take turns of a few seconds while the other one has nothing to do. So both are warm, and
 * what disturbs the machine for a minute disturbs both. For one thread.
 */
public final class SpeedBench {
  static final String OURS = "silkkv-none";
  static final String THEIRS = "rocksdb";

  private static final double SETTLE_SECONDS = 300;
  private static final Set<SpeedStep> IN_CACHE =
      EnumSet.of(SpeedStep.READ_CACHED, SpeedStep.READ_ABSENT, SpeedStep.SCAN);

  private final SpeedPlan plan;
  private final RunProgress progress;
  private final SpeedFigures figures = new SpeedFigures();
  private final List<StepProcess> systems = new ArrayList<>();

  /** Turns so far; each draws its own keys, the same for both systems. */
  private long turn;

  /**
   * @throws io.silkkv.ops.base.OpsException naming the option that is unknown or out of range
   */
  public SpeedBench(SpeedOptions options, RunProgress progress) {
    this.plan = options.plan();
    this.progress = progress;
  }

  /**
   * Everything, for a file.
   *
   * @param options what each system really ran with, the last time that it was opened
   */
  private record Report(
      List<SpeedFigures.Verdict> verdicts,
      Map<SpeedStep, Map<String, List<StepAnswer>>> rounds,
      SortedMap<String, Map<String, String>> options) {}

  /**
   * Measures all steps of the plan.
   *
   * @param width characters per line of the table
   */
  public SuiteResult run(Launcher launcher, int width) throws IOException, InterruptedException {
    Files.createDirectories(plan.directory());
    Path root = Files.createTempDirectory(plan.directory(), "silkkv-speed-");
    try (Leftovers leftovers = new Leftovers(progress::note)) {
      leftovers.add("directory " + root, () -> LocalCluster.deleteTree(root));
      for (String system : List.of(OURS, THEIRS)) {
        StepProcess process = StepProcess.start(launcher, system, plan.cached());
        leftovers.add("the process of " + system, process::kill);
        systems.add(process);
      }
      warmUp(root);
      if (plan.steps().stream().anyMatch(step -> step.compareTo(SpeedStep.FILL_1K) < 0)) {
        fill(SpeedStep.FILL_100, plan.small(), root);
        settle();
        readCached(root);
        readDisk(root);
      }
      if (plan.steps().contains(SpeedStep.FILL_1K)) {
        fill(SpeedStep.FILL_1K, plan.large(), root);
      }
      if (plan.steps().stream().anyMatch(step -> step.compareTo(SpeedStep.FILL_1K) > 0)) {
        fill(SpeedStep.FILL_16K, plan.blobs(), root);
        read(List.of(SpeedStep.READ_16K), plan.blobs(), 8);
        read(List.of(SpeedStep.SCAN_16K), plan.blobs(), 2);
      }
      SortedMap<String, Map<String, String>> options = new TreeMap<>();
      systems.forEach(system -> options.put(system.system(), system.options()));
      List<SpeedFigures.Verdict> verdicts = figures.verdicts(OURS, THEIRS);
      return new SuiteResult(
          SpeedTable.text(verdicts, width),
          WorkerMessage.GSON.toJson(new Report(verdicts, figures.rounds(), options)) + "\n",
          verdicts.stream().allMatch(SpeedFigures.Verdict::met));
    }
  }

  private static String directory(Path root, StepProcess system) {
    return root.resolve(system.system()).toString();
  }

  /** So that the first counted fill does not pay for compiling. */
  private void warmUp(Path root) throws IOException, InterruptedException {
    StepData few = new StepData(StepData.KeyStyle.HASHED, Math.max(1, plan.keys() / 4), 100, 1);
    for (StepProcess system : systems) {
      progress.note("warm-up of " + system.system());
      system.open(directory(root, system), plan.filling());
      system.ask(StepOrder.write(StepOrder.Kind.FILL, few));
      system.ask(StepOrder.await(StepOrder.Kind.WORK_OFF, SETTLE_SECONDS));
    }
  }

  /** Leaves the data of the last round open and settled. */
  private void fill(SpeedStep step, StepData data, Path root)
      throws IOException, InterruptedException {
    int rounds = plan.steps().contains(step) ? plan.rounds() : 1;
    for (int round = 1; round <= rounds; round++) {
      for (StepProcess system : systems) {
        // The engine still holds the files of the round before, so the new ones lie beside them.
        String directory = directory(root, system) + "-" + step.label() + "-" + round;
        system.open(directory, plan.filling());
        deleteAllBut(root, system, Path.of(directory));
        StepAnswer answer = system.ask(StepOrder.write(StepOrder.Kind.FILL, data));
        StepAnswer settled = system.ask(StepOrder.await(StepOrder.Kind.WORK_OFF, SETTLE_SECONDS));
        if (plan.steps().contains(step)) {
          figures.add(step, system.system(), answer);
          say(step, system, round, answer);
          progress.note(
              String.format(
                  Locale.ROOT,
                  "    settled after %.1f s with %.1f s of processor time",
                  settled.seconds(),
                  settled.cpuSeconds()));
        }
      }
    }
  }

  /** Both trees come down to the last level, each in its own way, so that reads meet equal ones. */
  private void settle() throws IOException, InterruptedException {
    for (StepProcess system : systems) {
      progress.note("merging all of " + system.system());
      system.ask(StepOrder.await(StepOrder.Kind.SETTLE, SETTLE_SECONDS));
      system.ask(StepOrder.of(StepOrder.Kind.COMPACT));
      system.ask(StepOrder.await(StepOrder.Kind.SETTLE, SETTLE_SECONDS));
    }
  }

  private static void deleteAllBut(Path root, StepProcess system, Path kept) throws IOException {
    List<Path> old;
    try (Stream<Path> all = Files.list(root)) {
      old =
          all.filter(path -> String.valueOf(path.getFileName()).startsWith(system.system()))
              .filter(path -> !path.equals(kept))
              .toList();
    }
    for (Path each : old) {
      LocalCluster.deleteTree(each);
    }
  }

  private void readCached(Path root) throws IOException, InterruptedException {
    List<SpeedStep> steps = plan.steps().stream().filter(IN_CACHE::contains).toList();
    if (steps.isEmpty()) {
      return;
    }
    for (StepProcess system : systems) {
      progress.note("filling the cache of " + system.system());
      system.open(filled(root, system), plan.cached());
      system.ask(StepOrder.read(StepOrder.Kind.GET_HALF, plan.small(), 2, 0, 0));
    }
    read(steps, plan.small(), 2);
  }

  private void readDisk(Path root) throws IOException, InterruptedException {
    if (!plan.steps().contains(SpeedStep.READ_DISK)) {
      return;
    }
    for (StepProcess system : systems) {
      system.open(filled(root, system), plan.uncached());
    }
    read(List.of(SpeedStep.READ_DISK), plan.small(), 8);
  }

  private String filled(Path root, StepProcess system) {
    int last = plan.steps().contains(SpeedStep.FILL_100) ? plan.rounds() : 1;
    return directory(root, system) + "-" + SpeedStep.FILL_100.label() + "-" + last;
  }

  /** The first turn of each is a warm-up. */
  private void read(List<SpeedStep> wanted, StepData data, int threads)
      throws IOException, InterruptedException {
    List<SpeedStep> steps = wanted.stream().filter(plan.steps()::contains).toList();
    for (int round = 0; round <= plan.rounds(); round++) {
      for (SpeedStep step : steps) {
        turn++;
        for (StepProcess system : systems) {
          StepAnswer answer =
              system.ask(StepOrder.read(kind(step), data, threads, plan.seconds(), turn));
          if (round > 0) {
            figures.add(step, system.system(), answer);
            say(step, system, round, answer);
          }
        }
      }
    }
  }

  private static StepOrder.Kind kind(SpeedStep step) {
    return switch (step) {
      case READ_CACHED, READ_DISK, READ_16K -> StepOrder.Kind.GET;
      case READ_ABSENT -> StepOrder.Kind.GET_ABSENT;
      case SCAN, SCAN_16K -> StepOrder.Kind.SCAN;
      case FILL_100, FILL_1K, FILL_16K -> StepOrder.Kind.FILL;
    };
  }

  private void say(SpeedStep step, StepProcess system, int round, StepAnswer answer) {
    progress.note(
        String.format(
            Locale.ROOT,
            "  %-12s round %d  %-12s %,11.0f/s  %6.2f us of processor time each",
            step.label(),
            round,
            system.system(),
            answer.perSecond(),
            answer.cpuMicros()));
  }
}
