package io.silkkv.ops.bench.availability;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.ReplicaStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A follower is killed, stays away until the leader's log begins after what it has, and comes back
 * while the load goes on: it has to fetch a checkpoint. For one thread.
 */
final class ReturnStep {
  /** The time that is promised: docs/benchmarks.md. */
  private static final double RETURN_LIMIT_SECONDS = 30;

  private static final double P99_RATIO_LIMIT = 2;
  private static final double LONGEST_ABSENCE_SECONDS = 300;

  /** About as long as a return takes, so that both see as many flushes. */
  private static final double COMPARISON_SECONDS = 10;

  private static final double LOOK_SECONDS = 0.25;

  /** What a follower may have got between its last answer and its end. */
  private static final long MARGIN_ENTRIES = 1_000;

  private static final String STEP = "return";

  private final Stage stage;
  private final double calmSeconds;
  private final Consumer<String> progress;

  ReturnStep(Stage stage, double calmSeconds, Consumer<String> progress) {
    this.stage = stage;
    this.calmSeconds = calmSeconds;
    this.progress = progress;
  }

  List<Finding> run(int count) throws IOException, InterruptedException {
    List<Double> seconds = new ArrayList<>();
    List<Double> without = new ArrayList<>();
    List<Double> away = new ArrayList<>();
    List<Double> with = new ArrayList<>();
    List<Double> ratios = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      stage.pause(calmSeconds);
      String node = stage.follower();
      Window calm = stage.load().open();
      stage.pause(COMPARISON_SECONDS);
      stage.load().shut(calm);
      Window absence = stage.load().open();
      killUntilBehind(node);
      stage.load().shut(absence);
      Window coming = stage.load().open();
      long start = stage.now();
      stage.start(node);
      seconds.add((stage.now() - start) / 1e9);
      stage.load().shut(coming);
      requireCheckpoint(node);
      without.add(calm.latencyMillis(99));
      away.add(absence.latencyMillis(99));
      with.add(coming.latencyMillis(99));
      ratios.add(coming.latencyMillis(99) / calm.latencyMillis(99));
      progress.accept(
          String.format(
              Locale.ROOT,
              "return %d of %d: %s has caught up after %.1f s; p99 %.1f ms before, %.1f ms while it"
                  + " was away, %.1f ms during its return (%.2f)",
              i,
              count,
              node,
              seconds.get(i - 1),
              without.get(i - 1),
              away.get(i - 1),
              with.get(i - 1),
              ratios.get(i - 1)));
    }
    return List.of(
        Finding.most(STEP, "until caught up, s", seconds, RETURN_LIMIT_SECONDS),
        Finding.median(STEP, "p99 during / before", ratios, P99_RATIO_LIMIT),
        Finding.info(STEP, "p99 before, ms", without),
        Finding.info(STEP, "p99 while away, ms", away),
        Finding.info(STEP, "p99 during, ms", with));
  }

  private void killUntilBehind(String node) throws InterruptedException {
    ReplicaStatus last = stage.awaitReplica(node);
    stage.cluster().node(node).kill();
    long start = stage.now();
    while (true) {
      Optional<ReplicaStatus> leader = stage.replica(stage.leader());
      if (leader.isPresent()
          && leader.get().getLogStartIndex() > last.getAppliedIndex() + MARGIN_ENTRIES) {
        return;
      }
      if ((stage.now() - start) / 1e9 > LONGEST_ABSENCE_SECONDS) {
        throw new OpsException(
            ExitCode.UNAVAILABLE,
            "the leader's log still begins before what "
                + node
                + " has: raise --inflight or --value, or lower engine.memtable-bytes");
      }
      stage.pause(LOOK_SECONDS);
    }
  }

  private void requireCheckpoint(String node) throws InterruptedException {
    if (stage.awaitReplica(node).getInstalledCheckpoints() == 0) {
      throw new OpsException(
          ExitCode.FAULT, node + " came back without a checkpoint: nothing was measured");
    }
  }
}
