package io.silkkv.ops.bench.availability;

import io.silkkv.ops.bench.cluster.ClusterLoad;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Drive;
import io.silkkv.ops.bench.cluster.SilkReplicas;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.report.MachineFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes three nodes with one shard through the {@link Steps}, under puts without a pause.
 *
 * @param settings {@code key=value} of all nodes
 * @param calmSeconds load between two events
 */
public record AvailabilityBench(
    Counts counts,
    int inFlight,
    ClusterLoad load,
    List<String> settings,
    double warmUpSeconds,
    double calmSeconds)
    implements Benchmark {

  /**
   * How often each step is taken; 0 leaves it out.
   *
   * @param restarts rounds in which every node restarts
   * @param returns of a follower that was away for more than the log that is kept
   */
  public record Counts(int transfers, int kills, int restarts, int returns) {}

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site()) {
      SilkSystem silk =
          new SilkSystem(
              site, SilkVariants.DEFAULTS, SilkVariants.of(List.of()), settings, List.of());
      Contestant contestant = new Contestant(site, silk, load);
      contestant.drive("warm-up", 1, puts(warmUpSeconds));
      try (SilkReplicas replicas = silk.replicas()) {
        Steps steps = new Steps(this, bench, silk, replicas, contestant);
        List<Finding> findings = new ArrayList<>();
        findings.addAll(steps.transfers(counts.transfers()));
        findings.addAll(steps.kills(counts.kills()));
        findings.addAll(steps.restarts(counts.restarts()));
        findings.addAll(steps.returns(counts.returns()));
        findings.removeIf(finding -> finding.all().isEmpty());
        var result =
            new AvailabilityResult(
                bench.command(), MachineFacts.read(null), findings, steps.firstErrors());
        bench.writeText(result::json, result::page);
        return new Verdict(result.text(bench.width()), findings.stream().allMatch(Finding::met));
      }
    }
  }

  Drive puts(double seconds) {
    return Drive.closed(ClusterLoad.ClusterOp.PUT, inFlight, seconds);
  }
}
