package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.scenario.SystemTurn;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A load, which goes on for as long as the event beside it lasts.
 *
 * @param workload its name in the report
 * @param leadSeconds of load before the event
 * @param tailSeconds of load after the event, at least
 */
public record LoadStep(
    String workload, Drive drive, @Nullable Event event, double leadSeconds, double tailSeconds)
    implements SystemTurn<BenchCluster, Measurement> {
  /** Without an event. */
  public LoadStep(String workload, Drive drive) {
    this(workload, drive, null, 0, 0);
  }

  @Override
  public List<Measurement> play(BenchCluster cluster, int round)
      throws IOException, InterruptedException {
    return List.of(measure(cluster, round));
  }

  public Measurement measure(BenchCluster cluster, int round)
      throws IOException, InterruptedException {
    if (event == null) {
      return cluster.drive(workload, round, drive);
    }
    Bench bench = cluster.testbed().bench();
    Bench.Action action = event.prepare(cluster);
    return cluster.drive(
        workload,
        round,
        drive,
        () -> {
          if (leadSeconds > 0) {
            cluster.leadIn(leadSeconds);
          }
          long began = bench.nanos();
          action.run();
          cluster.note(Metric.EVENT_S, bench.secondsSince(began));
          Polling.pause(tailSeconds);
        });
  }
}
