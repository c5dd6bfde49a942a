package io.silkkv.ops.bench.capacity;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.generator.PeerRetries;
import io.silkkv.ops.bench.generator.StepTally;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.page.Statistic;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Offers a system more and more than its capacity, and then half of it. The steps follow each other
 * without a pause, so that each finds what the one before has left behind. For one thread.
 */
final class OverloadSteps {
  /** In capacities. The last one shows whether the system recovers. */
  private static final List<Double> STEPS = List.of(1.0, 2.0, 4.0, 10.0, 0.5);

  /** A single client would protect the servers by its own limit of calls in flight. */
  private static final int CLIENTS = 16;

  /** Enough for full batches, and few enough that a starved server answers within its timeouts. */
  private static final int SATURATING_CALLS = 512;

  /** Half of the generator's heap is for calls in flight. */
  private static final long IN_FLIGHT_BYTES = 512 << 20;

  /** Each of a call's three attempts may keep the value and its encoding. */
  private static final int COPIES = 6;

  private static final int BYTES_PER_CALL = 2 << 10;

  /** A generator that sends less of a step's calls has fallen behind. */
  private static final double MIN_SENT = 0.95;

  private final BenchCluster cluster;
  private final ClusterOp op;

  private final double seconds;

  /**
   * @param seconds that are counted of each step
   */
  OverloadSteps(BenchCluster cluster, ClusterOp op, double seconds) {
    this.cluster = cluster;
    this.op = op;
    this.seconds = seconds;
  }

  /**
   * Returns a row for each step. The servers get their CPU quota, and with it a capacity of their
   * own.
   */
  List<Row> run() throws IOException, InterruptedException {
    cluster.useClients(CLIENTS);
    cluster.drive("warm-up", 3, Drive.closed(op, SATURATING_CALLS, seconds / 2));
    cluster.machines().limitCpu();
    Drive saturating = Drive.closed(op, SATURATING_CALLS, seconds);
    LoadGenerator.Flood flood =
        cluster.flood(
            steps(cluster.drive("capacity under the quota", 1, saturating).load().rate()));
    return IntStream.range(0, STEPS.size())
        .mapToObj(step -> row(cluster.system().name(), step, flood))
        .toList();
  }

  private Drive steps(double capacity) {
    double length = PeerRetries.DEADLINE.toSeconds() + seconds;
    List<Phase> phases = STEPS.stream().map(times -> new Phase(length, times * capacity)).toList();
    long inFlight =
        IN_FLIGHT_BYTES / ((long) COPIES * cluster.load().valueBytes() + BYTES_PER_CALL);
    return new Drive(op, (int) inFlight, phases, length * STEPS.size());
  }

  private Row row(String system, int number, LoadGenerator.Flood flood) {
    StepTally.Step step = flood.steps().get(number);
    Map<Metric, Statistic> statistics = new EnumMap<>(Metric.class);
    statistics.put(Metric.LOAD_FACTOR, Statistic.of(STEPS.get(number)));
    statistics.put(Metric.OFFERED_PER_S, Statistic.of(step.due()));
    statistics.put(Metric.SENT_PER_S, Statistic.of(step.sent()));
    statistics.put(Metric.GOODPUT_PER_S, Statistic.of(step.good()));
    statistics.put(Metric.FAILED_PER_S, Statistic.of(step.failed()));
    statistics.put(Metric.UNKNOWN_PERCENT, Statistic.of(100 * step.unknown() / step.failed()));
    if (number == STEPS.size() - 1) {
      // A window holds a whole number of calls, which may be one more than its rate says.
      double share = Math.min(1, step.dueAndGood() / step.due());
      statistics.put(Metric.RECOVERED_PERCENT, Statistic.of(100 * share));
    }
    statistics.put(Metric.ORACLE_MISMATCHES, Statistic.of((double) flood.wrongReads()));
    List<String> invalid = new ArrayList<>();
    if (flood.wrongReads() > 0) {
      invalid.add(Plural.of(flood.wrongReads(), "read") + " returned what they must not");
    }
    if (step.sent() < MIN_SENT * step.due()) {
      invalid.add(
          String.format(
              Locale.ROOT,
              "the load generator fell behind: it sent %.0f of %.0f calls a second; slow the servers"
                  + " down with a lower overload-cpu",
              step.sent(),
              step.due()));
    }
    String workload =
        String.format(
            Locale.ROOT,
            "overload-%s-%dB-%.1fx",
            ScenarioFile.name(op),
            cluster.load().valueBytes(),
            STEPS.get(number));
    return new Row(system, workload, ScenarioFile.name(op), 1, invalid, statistics);
  }
}
