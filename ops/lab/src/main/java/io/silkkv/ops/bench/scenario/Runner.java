package io.silkkv.ops.bench.scenario;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Testbed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Plays a scenario, and is what its {@link Search} works with. For one thread. */
public final class Runner<S, R> {
  private record Running<S>(Testbed testbed, S system) {}

  private final Bench bench;
  private final Scenario<S, R> scenario;
  private final Benchmark.Summary<R> summary;

  /** Of all scenarios so far. */
  private final List<R> measured;

  private final Map<String, Running<S>> running = new LinkedHashMap<>();

  /** Systems that were retired. Their successors need other directories. */
  private int retired;

  private Runner(
      Bench bench, Scenario<S, R> scenario, Benchmark.Summary<R> summary, List<R> measured) {
    this.bench = bench;
    this.scenario = scenario;
    this.summary = summary;
    this.measured = measured;
  }

  /** Plays all scenarios, and writes the files of the result after each. */
  public static <S, R> Result play(Bench bench, Benchmark<S, R> benchmark)
      throws IOException, InterruptedException {
    List<R> measured = new ArrayList<>();
    for (Scenario<S, R> scenario : benchmark.scenarios()) {
      Runner<S, R> runner = new Runner<>(bench, scenario, benchmark.summary(), measured);
      if (benchmark.goesOn()) {
        bench.attempt(
            (String.join(",", scenario.systems()) + " " + scenario.directory()).strip(),
            runner::run);
      } else {
        runner.run();
      }
      runner.save();
    }
    return benchmark.summary().of(bench, measured);
  }

  private void run() throws IOException, InterruptedException {
    try {
      List<S> systems = new ArrayList<>();
      for (String name : scenario.systems()) {
        systems.add(start(name));
      }
      for (S system : systems) {
        warmUp(system);
      }
      for (int round = 1; round <= scenario.rounds(); round++) {
        for (SystemTurn<S, R> step : scenario.steps()) {
          for (S system : systems) {
            step.prepare(systems);
            measured.addAll(step.play(system, round));
          }
        }
        if (round < scenario.rounds()) {
          save();
        }
      }
      scenario.search().run(this);
    } finally {
      running.values().forEach(each -> each.testbed().close());
    }
  }

  private S start(String name) throws IOException, InterruptedException {
    Testbed testbed = bench.testbed(scenario.directory() + (retired == 0 ? "" : "-" + retired));
    try {
      S system = scenario.environment().start(testbed, name);
      running.put(name, new Running<>(testbed, system));
      return system;
    } finally {
      if (!running.containsKey(name)) {
        testbed.close();
      }
    }
  }

  private void warmUp(S system) throws IOException, InterruptedException {
    for (SystemTurn<S, ?> step : scenario.warmUp()) {
      List<?> _ = step.play(system, 1);
    }
  }

  /** A running system. One that was retired is started and warmed up anew. */
  public S system(String name) throws IOException, InterruptedException {
    if (!running.containsKey(name)) {
      warmUp(start(name));
    }
    return Objects.requireNonNull(running.get(name)).system();
  }

  /** Ends a running system. */
  public void retire(String name) {
    Objects.requireNonNull(running.remove(name)).testbed().close();
    retired++;
  }

  public void report(R statistics) {
    measured.add(statistics);
  }

  /** Changes all that was reported, for statistics that are known only afterwards. */
  public void amend(UnaryOperator<R> change) {
    measured.replaceAll(change);
  }

  /** Writes the files of the result, so that a run that is stopped keeps its statistics. */
  public void save() throws IOException {
    bench.write(summary.of(bench, measured));
  }
}
