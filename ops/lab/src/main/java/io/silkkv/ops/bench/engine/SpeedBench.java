package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.EngineSteps.Reads;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * SilkKV's engine beside RocksDB, step by step: each system has one process for the whole run, and
 * they take turns of a few seconds while the other one has nothing to do. So both are warm, and
 * what disturbs the machine for a minute disturbs both.
 */
final class SpeedBench implements Benchmark {
  static final String OURS = "silkkv-none";
  static final String THEIRS = "rocksdb";

  private static final Map<SpeedStep, Reads> READS =
      Map.of(
          SpeedStep.READ_ABSENT, Reads.GET_ABSENT,
          SpeedStep.SCAN, Reads.SCAN,
          SpeedStep.SCAN_16K, Reads.SCAN);

  /**
   * Everything, for a file.
   *
   * @param options what each system really ran with, the last time that it was opened
   */
  private record Report(
      List<SpeedFigures.Verdict> verdicts,
      Map<SpeedStep, Map<String, List<StepAnswer>>> rounds,
      SortedMap<String, Map<String, String>> options) {}

  private record Engine(String name, EngineSteps steps, Site site) {
    /** Of a fill. */
    Path directory(int fill) {
      return site.directory().resolve(name + "-" + fill);
    }
  }

  private final SpeedPlan plan;
  private final SpeedFigures figures = new SpeedFigures();
  private final SortedMap<String, Map<String, String>> options = new TreeMap<>();
  private final List<Engine> engines = new ArrayList<>();

  /** Rounds of fills so far. */
  private int fills;

  /** Turns of reads so far; each draws its own keys, the same for both systems. */
  private long turn;

  SpeedBench(SpeedPlan plan) {
    this.plan = plan;
  }

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site(plan.directory())) {
      for (String system : List.of(OURS, THEIRS)) {
        engines.add(new Engine(system, EngineSteps.start(site, system, plan.cached()), site));
      }
      // So that the first counted fill does not pay for compiling.
      fill(null, new StepData(StepData.KeyStyle.HASHED, Math.max(1, plan.keys() / 4), 100, 1));
      if (plan.steps().stream().anyMatch(step -> step.compareTo(SpeedStep.FILL_1K) < 0)) {
        fill(SpeedStep.FILL_100, plan.small());
        readSmall(bench);
      }
      if (plan.steps().contains(SpeedStep.FILL_1K)) {
        fill(SpeedStep.FILL_1K, plan.large());
      }
      if (plan.steps().stream().anyMatch(step -> step.compareTo(SpeedStep.FILL_1K) > 0)) {
        fill(SpeedStep.FILL_16K, plan.blobs());
        read(plan.blobs(), 8, SpeedStep.READ_16K);
        read(plan.blobs(), 2, SpeedStep.SCAN_16K);
      }
    }
    List<SpeedFigures.Verdict> verdicts = figures.verdicts(OURS, THEIRS);
    bench.writeJson(new Report(verdicts, figures.rounds(), options));
    return new Verdict(
        SpeedTable.text(verdicts, bench.width()),
        verdicts.stream().allMatch(SpeedFigures.Verdict::met));
  }

  /**
   * Leaves the data of the last round open and settled. A step that is not wanted has one round.
   */
  private void fill(@Nullable SpeedStep step, StepData data)
      throws IOException, InterruptedException {
    boolean counts = step != null && plan.steps().contains(step);
    for (int round = 1; round <= (counts ? plan.rounds() : 1); round++) {
      fills++;
      for (Engine engine : engines) {
        // The engine holds the files of the fill before until it has opened others.
        open(engine, plan.filling());
        LocalCluster.deleteTree(engine.directory(fills - 1));
        StepAnswer answer = engine.steps().fill(data);
        StepAnswer settled = engine.steps().workOff();
        if (counts) {
          count(Objects.requireNonNull(step), engine, round, answer);
        }
        engine
            .site()
            .bench()
            .note(
                "    %s settled after %.1f s with %.1f s of CPU time",
                engine.name(), settled.seconds(), settled.cpuSeconds());
      }
    }
  }

  private void open(Engine engine, EngineSettings settings)
      throws IOException, InterruptedException {
    options.put(engine.name(), engine.steps().open(engine.directory(fills), settings));
  }

  private void readSmall(Bench bench) throws IOException, InterruptedException {
    for (Engine engine : engines) {
      // Both trees come down to the last level, each in its own way, so that reads meet equal ones.
      bench.note("merging all of %s, and filling its cache", engine.name());
      engine.steps().settle();
      engine.steps().compact();
      engine.steps().settle();
      open(engine, plan.cached());
      checked(engine, engine.steps().read(Reads.HALF, plan.small(), 2, 0, 0));
    }
    read(plan.small(), 2, SpeedStep.READ_CACHED, SpeedStep.READ_ABSENT, SpeedStep.SCAN);
    for (Engine engine : engines) {
      open(engine, plan.uncached());
    }
    read(plan.small(), 8, SpeedStep.READ_DISK);
  }

  /** The first turn of each is a warm-up. */
  private void read(StepData data, int threads, SpeedStep... steps)
      throws IOException, InterruptedException {
    for (int round = 0; round <= plan.rounds(); round++) {
      for (SpeedStep step : Stream.of(steps).filter(plan.steps()::contains).toList()) {
        turn++;
        for (Engine engine : engines) {
          Reads reads = READS.getOrDefault(step, Reads.GET);
          StepAnswer answer =
              checked(engine, engine.steps().read(reads, data, threads, plan.seconds(), turn));
          if (round > 0) {
            count(step, engine, round, answer);
          }
        }
      }
    }
  }

  /** After a wrong read no figure is worth anything. */
  private static StepAnswer checked(Engine engine, StepAnswer answer) {
    if (answer.wrong() > 0) {
      throw new OpsException(
          ExitCode.FAULT,
          engine.name()
              + ": "
              + Plural.of(answer.wrong(), "read")
              + " did not return what was written");
    }
    return answer;
  }

  private void count(SpeedStep step, Engine engine, int round, StepAnswer answer) {
    figures.add(step, engine.name(), answer);
    engine
        .site()
        .bench()
        .note(
            "  %-12s round %d  %-12s %,11.0f/s  %6.2f us of CPU time each",
            step.label(), round, engine.name(), answer.perSecond(), answer.cpuMicros());
  }
}
