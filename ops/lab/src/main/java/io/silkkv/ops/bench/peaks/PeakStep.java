package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.CpuTicks;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.PeerRetries;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.ReplicaSamples;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.page.Statistic;
import io.silkkv.ops.page.Unit;
import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * A period of load at the rates of some peaks, while the replicas, the disks and the CPUs are
 * watched.
 *
 * @param suffix of the workload's name
 * @param number of the round in the report
 */
record PeakStep(PeakPlan plan, Peaks peaks, PeakPeriod period, String suffix, int number)
    implements SystemTurn<BenchCluster, Measurement> {
  /** A round, and what the replicas said in it. */
  record Watched(Measurement round, ReplicaSamples samples) {}

  @Override
  public List<Measurement> play(BenchCluster cluster, int unused)
      throws IOException, InterruptedException {
    return List.of(watch(cluster).round());
  }

  Watched watch(BenchCluster cluster) throws IOException, InterruptedException {

    try (var limits = cluster.machines().memory().enforce();
        var space = new Sampler<>(1, () -> spaceAmplification(cluster));
        var cpu = new Sampler<>(1, CpuTicks::read);
        var watch =
            cluster.system() instanceof SilkSystem
                ? new Sampler<>(1, cluster.replicas()::sample)
                : null) {
      Measurement round = cluster.drive(plan.workload(peaks) + suffix, number, drive());
      ReplicaSamples samples =
          watch == null ? ReplicaSamples.NONE : new ReplicaSamples(watch.end(period.seconds() + 1));
      List<CpuTicks> ticks = cpu.end(period.peakSeconds() + 1);
      long limit = Collections.max(limits.end(1));
      Statistic used = Statistic.mean(space.end(1));
      round =
          round
              .with(samples.statistics(period.seconds()))
              .with(ticks.get(Math.min(period.peakSeconds(), ticks.size() - 1)).since(ticks.get(0)))
              .with(
                  Map.of(
                      Metric.SPACE_MEAN,
                      used.value(),
                      Metric.SPACE_HIGHEST,
                      used.max(),
                      Metric.TAIL_LIMIT_US,
                      1e3 * peaks.limitMillis(),
                      Metric.MEMORY_LIMIT_BYTES,
                      limit == 0 ? Double.NaN : (double) limit));
      cluster
          .testbed()
          .bench()
          .note(
              "  worst window %s ms, %d failed",
              Unit.digits(round.load().worstMillis(OpStatistics::worstP99)), round.load().failed());
      return new Watched(round, samples);
    }
  }

  /**
   * The loads of a slice's searches are long, so a round ends once it has broken the limit, and any
   * load once a call has failed.
   */
  private Drive drive() {
    Drive drive = period.drive(peaks.rate(), peaks.idleRate());
    long limit = Loads.isMeasured(suffix) ? peaks.limitMillis() : PeerRetries.DEADLINE.toMillis();
    return plan.slice() && !peaks.isOverload() ? drive.untilP99Exceeds((double) limit) : drive;
  }

  /** Of the fullest device, logs included. Each node has one to itself. */
  private double spaceAmplification(BenchCluster cluster) {
    long most = 0;
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      File device = cluster.system().dataDirectory(member).toFile();
      most = Math.max(most, device.getTotalSpace() - device.getFreeSpace());
    }
    return (double) most / plan.load().dataBytes();
  }
}
