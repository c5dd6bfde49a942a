package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.report.PeakRound;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.device.Commands;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clusters under peaks and valleys, with a limited device per node. Systems run one after another,
 * each alone on the machine: what one leaves to do after a peak would be in the next one's tail.
 * For one thread.
 */
public final class PeakBench {
  private static final int FIRST_PORT = 7600;
  private static final String JAVA_OPTIONS = "SILKKV_JAVA_OPTS";

  private final Console console;
  private final PeakPlan plan;
  private final RunProgress progress;

  public PeakBench(Console console, PeakPlan plan, RunProgress progress) {
    this.console = console;
    this.plan = plan;
    this.progress = progress;
  }

  /**
   * Measures all systems. One that fails does not keep the others from being measured.
   *
   * @param kept where logs and metrics stay; null is nowhere
   * @param finished is told all rounds so far after each system, when that disturbs none
   * @return a line for each system that failed
   */
  public List<String> run(
      Launcher launcher, @Nullable Path kept, Consumer<List<PeakRound>> finished)
      throws IOException, InterruptedException {
    if (plan.systems().contains("etcd")) {
      // Now, and not after the minutes of the systems before it.
      Path unused = EtcdSystem.binary(console.environment().getOrDefault("PATH", ""));
    }
    List<PeakRound> rounds = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String name : plan.systems()) {
      try {
        measure(name, launcher, kept, rounds::add);
      } catch (OpsException e) {
        if (e.exitCode() == ExitCode.BAD_INPUT) {
          throw e;
        }
        failures.add(name + ": " + e.getMessage());
        progress.note("FAILED " + name + ": " + e.getMessage());
      }
      finished.accept(List.copyOf(rounds));
    }
    return failures;
  }

  private void measure(
      String name, Launcher launcher, @Nullable Path kept, Consumer<PeakRound> measured)
      throws IOException, InterruptedException {
    try (Leftovers leftovers = new Leftovers(progress::note)) {
      Path root =
          kept == null
              ? Files.createTempDirectory("silkkv-bench-")
              : Files.createDirectories(kept.toAbsolutePath());
      if (kept == null) {
        leftovers.add("directory " + root, () -> LocalCluster.deleteTree(root));
      }
      ClusterSystem system =
          ClusterSystem.of(
              name,
              SilkVariants.isSilkKv(name) ? PeakSettings.filling(plan, name) : List.of(),
              List.of(),
              root.resolve(name),
              FreePorts.from(FIRST_PORT, ClusterSystem.PORTS),
              plan.variants().launcher(name, launcher),
              console);
      long bytes = plan.deviceBytes(name);
      progress.note(name + ": three devices of " + ByteSize.rounded(bytes) + " in memory");
      NodeDevices devices = NodeDevices.create(system, bytes, leftovers);
      leftovers.add("the servers of " + name, system::close);
      leftovers.add("the limits of the devices", devices::lift);
      if (system instanceof SilkSystem silk) {
        // These JVMs end with the pre-fill, before the optimizing compiler has paid for itself.
        String own = console.environment().getOrDefault(JAVA_OPTIONS, "");
        silk.setEnvironment(Map.of(JAVA_OPTIONS, own + " -XX:TieredStopAtLevel=1"));
      }
      system.start();
      WorkerProcess worker =
          new WorkerProcess(launcher, system, root.resolve(name + "-load.log"), plan.load());
      leftovers.add("the load generator", worker::close);
      prefill(system, worker);
      ScheduledThreads loops = ScheduledThreads.ofLoopDevices(Path.of("/proc"));
      leftovers.add("the priority of the kernel's workers", loops::release);
      devices.limit(system, plan.limit());
      try (PeakRun run = new PeakRun(plan, system, worker, loops, progress)) {
        run.all(measured, kept != null);
      }
    }
  }

  private void prefill(ClusterSystem system, WorkerProcess worker)
      throws IOException, InterruptedException {
    long began = console.nanoClock().getAsLong();
    progress.note(system.name() + ": putting " + plan.load().keys() + " keys, without the limit");
    worker.fill();
    progress.note(system.name() + ": settling, after " + since(began));
    if (system instanceof SilkSystem silk) {
      try (SilkReplicas replicas = silk.replicas()) {
        replicas.compactAll();
      }
      silk.setEnvironment(Map.of());
      // A node's scheduler is chosen at its start, and would have held the pre-fill to the limit.
      silk.restartAll(PeakSettings.measured(plan, system.name()));
    } else {
      awaitCalm(system);
    }
    // The client finds its servers and their leader.
    RoundAnswer unused =
        worker.warmUp(
            new ClusterBench.Step(ClusterLoad.ClusterOp.GET, 1), 1, Progress.Listener.none());
    progress.note(system.name() + ": ready, after " + since(began));
  }

  /** A peer has flushed and compacted what it wants to, and nothing waits in the page cache. */
  private static void awaitCalm(ClusterSystem system) throws IOException, InterruptedException {
    Aftermath.await(system);
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      Commands.run(List.of("sync", "--file-system", system.dataDirectory(member).toString()));
    }
  }

  private String since(long nanos) {
    return Unit.SECONDS.text((console.nanoClock().getAsLong() - nanos) / 1e9);
  }
}
