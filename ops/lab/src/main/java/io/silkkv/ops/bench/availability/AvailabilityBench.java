package io.silkkv.ops.bench.availability;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.SilkTarget;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Starts a cluster of three nodes and one shard, and takes it through all steps of a plan. */
public final class AvailabilityBench {
  private static final int NODES = 3;
  private static final int FIRST_PORT = 7900;
  private static final int PORTS = 30;
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Duration ADMIN_LIMIT = Duration.ofSeconds(10);

  /** The issue's: every call of a client, with its retries. */
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);

  private final AvailabilityPlan plan;
  private final Console console;
  private final Consumer<String> progress;

  /**
   * @param progress is told what happens now
   */
  public AvailabilityBench(AvailabilityPlan plan, Console console, Consumer<String> progress) {
    this.plan = plan;
    this.console = console;
    this.progress = progress;
  }

  /**
   * Runs everything.
   *
   * @param root an empty or new directory for data and logs
   */
  public AvailabilityResult run(Launcher launcher, Path root)
      throws IOException, InterruptedException {
    ClusterWish wish = ClusterWish.exactly(NODES, FreePorts.from(FIRST_PORT, PORTS), 1);
    try (LocalCluster cluster = LocalCluster.open(root, wish, launcher, console.nanoClock())) {
      // Ctrl-C must not leave servers behind.
      Thread hook = new Thread(() -> abandon(cluster), "kill-servers");
      Runtime.getRuntime().addShutdownHook(hook);
      progress.accept("starting " + NODES + " nodes in " + root);
      cluster.start(plan.settings(), START_LIMIT);
      List<String> endpoints = cluster.spec().endpoints();
      int inFlight = plan.load().inFlight();
      AvailabilityResult result;
      try (AdminClient admin = new AdminClient(endpoints, ADMIN_LIMIT);
          SilkTarget target =
              new SilkTarget(
                  endpoints,
                  Credentials.PLAINTEXT,
                  SilkTarget.Use.DEFAULTS,
                  CALL_LIMIT,
                  inFlight,
                  console.nanoClock());
          WriteLoad load =
              new WriteLoad(
                  target,
                  inFlight,
                  plan.load().keys(),
                  plan.load().valueBytes(),
                  console.nanoClock())) {
        result = steps(new Stage(cluster, plan.settings(), admin, load, console.nanoClock()));
      }
      Runtime.getRuntime().removeShutdownHook(hook);
      return result;
    }
  }

  private AvailabilityResult steps(Stage stage) throws IOException, InterruptedException {
    progress.accept("warming up");
    Window warm = stage.load().open();
    stage.pause(plan.warmUpSeconds());
    // Every put ends within its limit, well or not. On a slow machine the first one takes longer.
    while (warm.done() == 0 && stage.load().firstErrors().isEmpty()) {
      stage.pause(1);
    }
    stage.load().shut(warm);
    if (warm.done() == 0) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "no put succeeded: " + stage.load().firstErrors());
    }
    Steps steps = new Steps(stage, plan.calmSeconds(), progress);
    List<Finding> findings = new ArrayList<>();
    if (plan.transfers() > 0) {
      findings.addAll(steps.transfers(plan.transfers()));
    }
    if (plan.kills() > 0) {
      findings.addAll(steps.kills(plan.kills()));
    }
    if (plan.restarts() > 0) {
      findings.addAll(steps.restarts(plan.restarts()));
    }
    if (plan.returns() > 0) {
      findings.addAll(new ReturnStep(stage, plan.calmSeconds(), progress).run(plan.returns()));
    }
    return new AvailabilityResult(findings, stage.load().firstErrors());
  }

  private void abandon(LocalCluster cluster) {
    try {
      cluster.close();
    } catch (IOException e) {
      console.err().println("silkkv: " + e.getMessage());
    }
  }
}
