package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.CpuTicks;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.Retries;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.Backlog;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.ReplicaLooks;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * A stretch of load at the rates of some peaks, while the replicas, the disks and the CPUs are
 * watched.
 *
 * @param suffix of the workload's name
 * @param number of the round in the report
 */
record PeakStep(PeakPlan plan, Peaks peaks, Stretch stretch, String suffix, int number)
    implements Step<Contestant, Measurement> {
  /** A round, and what the replicas said in it. */
  record Watched(Measurement round, ReplicaLooks looks) {}

  @Override
  public List<Measurement> play(Contestant cluster, int unused)
      throws IOException, InterruptedException {
    return List.of(watch(cluster).round());
  }

  Watched watch(Contestant cluster) throws IOException, InterruptedException {

    try (var limits = cluster.machines().memory().enforce();
        var space = new Sampler<>(1, () -> spaceAmplification(cluster));
        var cpu = new Sampler<>(1, CpuTicks::read);
        var watch =
            cluster.system() instanceof SilkSystem
                ? new Sampler<>(1, cluster.replicas()::look)
                : null) {
      Measurement round = cluster.drive(plan.workload(peaks) + suffix, number, drive());
      ReplicaLooks looks =
          watch == null ? ReplicaLooks.NONE : new ReplicaLooks(watch.end(stretch.seconds() + 1));
      List<CpuTicks> ticks = cpu.end(stretch.peakSeconds() + 1);
      long limit = Collections.max(limits.end(1));
      Backlog backlog = looks.backlog(stretch.peakSeconds(), stretch.seconds());
      Figure used = Figure.mean(space.end(1));
      round =
          round
              .with(new Measurement.Watched(looks.traffic(), List.of(), backlog))
              .with(backlog.figures())
              .with(looks.treeFigures())
              .with(
                  ticks.get(Math.min(stretch.peakSeconds(), ticks.size() - 1)).since(ticks.get(0)))
              .with(
                  Map.of(
                      Metric.SPACE_AMP, spaceAmplification(cluster),
                      Metric.SPACE_MEAN, used.value(),
                      Metric.SPACE_HIGHEST, used.max(),
                      Metric.TAIL_LIMIT_US, 1e3 * peaks.limitMillis(),
                      Metric.MEMORY_LIMIT_BYTES, limit == 0 ? Double.NaN : (double) limit,
                      Metric.FOLLOWER_LAG, looks.followerLag(),
                      Metric.LEADER_CHANGES, looks.leaderChanges(),
                      Metric.BACKGROUND_BYTES_PER_S, looks.backgroundBytes() / stretch.seconds()))
              .withOption("round", peaks.text())
              .withOption("warm_up_seconds", peaks.warmUpSeconds());
      cluster
          .site()
          .bench()
          .note(
              "  worst window %s ms, %d failed",
              Unit.digits(round.load().worstMillis(OpFigures::worstP99)), round.load().failed());
      return new Watched(round, looks);
    }
  }

  /**
   * The loads of a slice's searches are long, so a round ends once it has broken the limit, and any
   * load once a call has failed.
   */
  private Drive drive() {
    Drive drive = stretch.drive(peaks.rate(), peaks.valleyRate());
    long limit = Loads.isMeasured(suffix) ? peaks.limitMillis() : Retries.DEADLINE.toMillis();
    return plan.slice() && !peaks.isOverload() ? drive.untilP99Exceeds((double) limit) : drive;
  }

  /** Of the fullest device, logs included. Each node has one to itself. */
  private double spaceAmplification(Contestant cluster) {
    long most = 0;
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      File device = cluster.system().dataDirectory(member).toFile();
      most = Math.max(most, device.getTotalSpace() - device.getFreeSpace());
    }
    return (double) most / plan.load().dataBytes();
  }
}
