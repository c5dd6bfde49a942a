package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.EngineSteps.Reads;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of a {@link SpeedPlan}. Reads follow the fill whose data they need. For one thread. */
public final class SpeedSteps {
  private static final Map<SpeedStep, Reads> READS =
      Map.of(
          SpeedStep.READ_ABSENT,
          Reads.GET_ABSENT,
          SpeedStep.SCAN,
          Reads.SCAN,
          SpeedStep.SCAN_16K,
          Reads.SCAN);

  /** What a step reports. */
  private sealed interface Outcome {}

  private record Counted(SpeedStep step, String system, StepAnswer answer) implements Outcome {}

  private record Opened(String system, Map<String, String> options) implements Outcome {}

  private final SpeedPlan plan;
  private final List<Step<SteppedEngine, Outcome>> steps = new ArrayList<>();

  /** Turns of reads so far; each draws its own keys, the same for both systems. */
  private long turns;

  private SpeedSteps(SpeedPlan plan) {
    this.plan = plan;
    // So that the first counted fill does not pay for compiling.
    fill(null, new StepData(StepData.KeyStyle.HASHED, Math.max(1, plan.keys() / 4), 100, 1));
    if (plan.steps().stream().anyMatch(step -> step.compareTo(SpeedStep.FILL_1K) < 0)) {
      fill(SpeedStep.FILL_100, plan.small());
      steps.add(this::mergeAndCache);
      read(plan.small(), 2, SpeedStep.READ_CACHED, SpeedStep.READ_ABSENT, SpeedStep.SCAN);
      steps.add((engine, round) -> List.of(open(engine, plan.uncached())));
      read(plan.small(), 8, SpeedStep.READ_DISK);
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

  public static Benchmark<?, ?> benchmark(SpeedPlan plan) {
    return Benchmark.of(
        SteppedEngine.scenario(plan.directory(), plan.cached(), new SpeedSteps(plan).steps),
        SpeedSteps::result);
  }

  /**
   * Leaves the data of the last round open and settled. A step that is not wanted has one round.
   */
  private void fill(@Nullable SpeedStep step, StepData data) {
    boolean counts = step != null && plan.steps().contains(step);
    Step<SteppedEngine, Outcome> fill =
        (engine, round) -> {
          engine.clear();
          Outcome opened = open(engine, plan.filling());
          StepAnswer answer = engine.steps().fill(data);
          StepAnswer settled = engine.steps().workOff();
          engine
              .site()
              .bench()
              .note(
                  "    %s settled after %.1f s with %.1f s of CPU time",
                  engine.name(), settled.seconds(), settled.cpuSeconds());
          return counts
              ? List.of(opened, count(Objects.requireNonNull(step), engine, answer))
              : List.of(opened);
        };
    steps.addAll(Collections.nCopies(counts ? plan.rounds() : 1, fill));
  }

  private static Outcome open(SteppedEngine engine, EngineSettings settings)
      throws IOException, InterruptedException {
    return new Opened(engine.name(), engine.steps().open(engine.files(), settings));
  }

  /** Both trees come down to the last level, each in its own way, so that reads meet equal ones. */
  private List<Outcome> mergeAndCache(SteppedEngine engine, int round)
      throws IOException, InterruptedException {
    engine.site().bench().note("merging all of %s, and filling its cache", engine.name());
    engine.steps().settle();
    engine.steps().compact();
    engine.steps().settle();
    Outcome opened = open(engine, plan.cached());
    check(engine, engine.steps().read(Reads.HALF, plan.small(), 2, 0, 0));
    return List.of(opened);
  }

  /** The first turn of each is a warm-up. */
  private void read(StepData data, int threads, SpeedStep... wanted) {
    for (int round = 0; round <= plan.rounds(); round++) {
      boolean counts = round > 0;
      for (SpeedStep step : Stream.of(wanted).filter(plan.steps()::contains).toList()) {
        long turn = ++turns;
        steps.add(
            (engine, unused) -> {
              StepAnswer answer =
                  engine
                      .steps()
                      .read(
                          READS.getOrDefault(step, Reads.GET), data, threads, plan.seconds(), turn);
              check(engine, answer);
              return counts ? List.of(count(step, engine, answer)) : List.of();
            });
      }
    }
  }

  /** After a wrong read no figure is worth anything. */
  private static void check(SteppedEngine engine, StepAnswer answer) {
    if (answer.wrong() > 0) {
      throw new OpsException(
          ExitCode.FAULT,
          engine.name()
              + ": "
              + Plural.of(answer.wrong(), "read")
              + " did not return what was written");
    }
  }

  private static Outcome count(SpeedStep step, SteppedEngine engine, StepAnswer answer) {
    engine
        .site()
        .bench()
        .note(
            "  %-12s %-12s %,11.0f/s  %6.2f us of CPU time each",
            step.label(), engine.name(), answer.perSecond(), answer.cpuMicros());
    return new Counted(step, engine.name(), answer);
  }

  private static Result result(Bench bench, List<Outcome> outcomes) {
    SpeedFigures figures = new SpeedFigures();
    SortedMap<String, Map<String, String>> options = new TreeMap<>();
    for (Outcome outcome : outcomes) {
      if (outcome instanceof Counted counted) {
        figures.add(counted.step(), counted.system(), counted.answer());
      } else if (outcome instanceof Opened opened) {
        options.put(opened.system(), opened.options());
      }
    }
    return new SpeedReport(
            figures.verdicts(SteppedEngine.OURS, SteppedEngine.THEIRS), figures.rounds(), options)
        .result();
  }
}
