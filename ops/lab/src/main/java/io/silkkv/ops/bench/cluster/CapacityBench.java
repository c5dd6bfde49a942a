package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.load.Windows;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Each system's capacity: the highest rate at which no call fails, and no window of ten seconds has
 * a p99 above 100 ms. Each system and value size gets a new cluster, alone on the machine. For one
 * thread.
 */
public final class CapacityBench {
  private static final long LIMIT_NANOS = 100_000_000;
  private static final int FIRST_PORT = 7600;
  private static final int IN_FLIGHT = 2048;
  private static final int CLOSED_IN_FLIGHT = 64;

  /** The long run goes in parts, so that one that fails ends early. */
  private static final int PART_SECONDS = 30;

  private final Console console;
  private final Plan plan;
  private final RunProgress progress;

  /**
   * What is to be measured.
   *
   * @param valueBytes each is searched for on its own
   * @param seconds of the run that confirms a rate
   */
  public record Plan(
      List<String> systems,
      SilkVariants variants,
      ClusterLoad.ClusterOp op,
      List<Integer> valueBytes,
      int keys,
      double seconds,
      double warmUpSeconds) {}

  /**
   * What was found for a system and a size.
   *
   * @param rate calls per second; 0 when none was confirmed
   * @param parts of the last long run
   */
  public record Found(double rate, List<Measurement> parts) {}

  public CapacityBench(Console console, Plan plan, RunProgress progress) {
    this.console = console;
    this.plan = plan;
    this.progress = progress;
  }

  /**
   * @param kept where data and logs stay; null is nowhere
   */
  public void run(Launcher launcher, @Nullable Path kept, Consumer<Found> found)
      throws IOException, InterruptedException {
    for (int valueBytes : plan.valueBytes()) {
      var load =
          new ClusterLoad(IN_FLIGHT, valueBytes, plan.keys(), 1, 1, 1, ClusterLoad.Large.NONE);
      for (String name : plan.systems()) {
        found.accept(measure(name, load, launcher, kept));
      }
    }
  }

  private Found measure(String name, ClusterLoad load, Launcher launcher, @Nullable Path kept)
      throws IOException, InterruptedException {
    try (Leftovers leftovers = new Leftovers(progress::note)) {
      Path root =
          kept == null
              ? Files.createTempDirectory("silkkv-bench-")
              : Files.createDirectories(kept.resolve(load.valueBytes() + "B"));
      if (kept == null) {
        leftovers.add("directory " + root, () -> LocalCluster.deleteTree(root));
      }
      ClusterSystem system =
          ClusterSystem.of(
              name,
              plan.variants().settings(name),
              List.of(),
              root.resolve(name),
              FreePorts.from(FIRST_PORT, ClusterSystem.PORTS),
              plan.variants().launcher(name, launcher),
              console);
      leftovers.add("the servers of " + name, system::close);
      progress.note("starting " + name + " for values of " + load.valueBytes() + " B");
      system.start();
      var worker = new WorkerProcess(launcher, system, root.resolve(name + "-load.log"), load);
      leftovers.add("the load generator", worker::close);
      worker.fill();
      return new Search(system, worker, load).run();
    }
  }

  /** The runs of one cluster. */
  private final class Search {
    private final ClusterSystem system;
    private final WorkerProcess worker;
    private final ClusterLoad load;
    private final List<Measurement> parts = new ArrayList<>();

    Search(ClusterSystem system, WorkerProcess worker, ClusterLoad load) {
      this.system = system;
      this.worker = worker;
      this.load = load;
    }

    Found run() throws IOException, InterruptedException {
      var closed = new ClusterBench.Step(plan.op(), CLOSED_IN_FLIGHT);
      double seconds = Math.max(1, plan.warmUpSeconds() / 2);
      progress.begin(system.name() + " warm-up", 2 * seconds, false);
      RoundAnswer unused = worker.warmUp(closed, seconds, Progress.Listener.none());
      double closedRate =
          worker.warmUp(closed, seconds, Progress.Listener.none()).load().operations().stream()
              .mapToDouble(OpFigures::opsPerSecond)
              .sum();
      progress.end();
      double brief = Math.min(Windows.SECONDS, plan.seconds());
      double rate =
          CapacitySearch.find(
              closedRate, each -> holds(each, brief), each -> holds(each, plan.seconds()));
      return new Found(rate, List.copyOf(parts));
    }

    private boolean holds(double rate, double seconds) throws IOException, InterruptedException {
      Aftermath.await(system);
      parts.clear();
      long worst = 0;
      long failed = 0;
      for (double left = seconds; left > 0 && worst <= LIMIT_NANOS && failed == 0; ) {
        double part = Math.min(left, PART_SECONDS);
        for (OpFigures op : drive(rate, part).operations()) {
          worst = Math.max(worst, op.worstP99());
          failed += op.errors() + op.unanswered();
        }
        left -= part;
      }
      progress.note(
          String.format(
              Locale.ROOT,
              "%s at %.0f/s for up to %.0f s: worst p99 %s ms, %d failed",
              system.name(),
              rate,
              seconds,
              Unit.digits(worst / 1e6),
              failed));
      return worst <= LIMIT_NANOS && failed == 0;
    }

    private LoadResult drive(double rate, double seconds) throws IOException {
      ServerFigures before = ServerFigures.read(system.pids());
      RoundAnswer answer = worker.steady(plan.op(), rate, seconds);
      ServerFigures used = ServerFigures.read(system.pids()).since(before);
      SortedMap<String, String> options = new TreeMap<>(system.facts());
      options.putAll(answer.facts());
      parts.add(
          new Measurement(
              system.name(),
              "capacity-" + plan.op().optionName() + "-" + load.valueBytes() + "B",
              parts.size() + 1,
              answer.load(),
              used.process(),
              used.storage(answer.load(), load.valueBytes(), null),
              options,
              new TreeMap<>(),
              List.of()));
      return answer.load();
    }
  }
}
