package io.silkkv.ops.bench.capacity;

import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Machines;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.generator.Retries;
import io.silkkv.ops.bench.generator.StepTally;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.page.Figure;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Offers a system more and more than its capacity, and then half of it. The steps follow each other
 * without a pause, so that each meets what the one before has left behind. For one thread.
 */
final class Overload {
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
  private static final double LEAST_SENT = 0.95;

  private final Contestant contestant;
  private final ClusterOp op;

  private final double seconds;

  /**
   * @param seconds that are counted of each step
   */
  Overload(Contestant contestant, ClusterOp op, double seconds) {
    this.contestant = contestant;
    this.op = op;
    this.seconds = seconds;
  }

  /**
   * Returns a row for each step.
   *
   * @param found the capacity without a quota
   */
  List<Row> run(double found) throws IOException, InterruptedException {
    String system = contestant.system().name();
    Machines machines = contestant.machines();
    if (!machines.hasQuota() && found == 0) {
      contestant.site().bench().note("%s has no capacity that an overload could exceed", system);
      return List.of();
    }
    contestant.useClients(CLIENTS);
    Drive saturating = Drive.closed(op, SATURATING_CALLS, seconds);
    contestant.drive("warm-up", 3, Drive.closed(op, SATURATING_CALLS, seconds / 2));
    double capacity = found;
    if (machines.hasQuota()) {
      machines.limitCpu();
      capacity = contestant.drive("capacity under the quota", 1, saturating).load().rate();
    }
    LoadGenerator.Flood flood = contestant.flood(steps(capacity));
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < STEPS.size(); i++) {
      rows.add(row(system, i, flood));
    }
    return rows;
  }

  private Drive steps(double capacity) {
    double length = Retries.DEADLINE.toSeconds() + seconds;
    List<Phase> phases = STEPS.stream().map(times -> new Phase(length, times * capacity)).toList();
    long inFlight =
        IN_FLIGHT_BYTES / ((long) COPIES * contestant.load().valueBytes() + BYTES_PER_CALL);
    return new Drive(op, (int) inFlight, phases, length * STEPS.size());
  }

  private Row row(String system, int number, LoadGenerator.Flood flood) {
    StepTally.Step step = flood.steps().get(number);
    Map<Metric, Figure> figures = new EnumMap<>(Metric.class);
    figures.put(Metric.LOAD_FACTOR, Figure.of(STEPS.get(number)));
    figures.put(Metric.OFFERED_PER_S, Figure.of(step.due()));
    figures.put(Metric.SENT_PER_S, Figure.of(step.sent()));
    figures.put(Metric.GOODPUT_PER_S, Figure.of(step.good()));
    figures.put(Metric.FAILED_PER_S, Figure.of(step.failed()));
    figures.put(Metric.UNKNOWN_PERCENT, Figure.of(100 * step.unknown() / step.failed()));
    if (number == STEPS.size() - 1) {
      // A window holds a whole number of calls, which may be one more than its rate says.
      double share = Math.min(1, step.dueAndGood() / step.due());
      figures.put(Metric.RECOVERED_PERCENT, Figure.of(100 * share));
    }
    figures.put(Metric.ORACLE_MISMATCHES, Figure.of((double) flood.wrongReads()));
    List<String> invalid = new ArrayList<>();
    if (flood.wrongReads() > 0) {
      invalid.add(Plural.of(flood.wrongReads(), "read") + " returned what they must not");
    }
    if (step.sent() < LEAST_SENT * step.due()) {
      invalid.add(
          String.format(
              Locale.ROOT,
              "the load generator fell behind: it sent %.0f of %.0f calls a second; slow the servers"
                  + " down with %s--overload-cpu",
              step.sent(),
              step.due(),
              contestant.machines().hasQuota() ? "a lower " : ""));
    }
    String workload =
        String.format(
            Locale.ROOT,
            "overload-%s-%dB-%.1fx",
            op.optionName(),
            contestant.load().valueBytes(),
            STEPS.get(number));
    return new Row(system, workload, op.optionName(), 1, invalid, figures);
  }
}
