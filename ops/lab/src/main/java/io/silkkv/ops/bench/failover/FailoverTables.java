package io.silkkv.ops.bench.failover;

import io.silkkv.ops.bench.generator.PeerRetries;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Statistic;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The figures of a {@link FailoverPlan}, for the manual and the README. */
public record FailoverTables(RunReport report) {
  private static final double DEADLINE_MILLIS = PeerRetries.DEADLINE.toMillis();

  static String calmWorkload(int rate) {
    return "calm-" + rate + "/s";
  }

  /** The slowest call after a kill -9 of the leader of one group. */
  public String killed(String system) {
    return worstMedian(system, LeaderLoss.KILL);
  }

  /** The same after a freeze, a cut or a stalled disk, whichever is worst. */
  public String silent(String system) {
    return worstMedian(system, LeaderLoss.FREEZE, LeaderLoss.CUT_OFF, LeaderLoss.STALLED_DISK);
  }

  private String worstMedian(String system, LeaderLoss... events) {
    List<Cell> cells =
        Stream.of(events)
            .map(event -> slowest(Loads.of(report).only(system, event.workload(1)), false))
            .toList();
    return cells.stream().allMatch(Cell::isKnown)
        ? cells.stream().max(Comparator.comparingDouble(Cell::value)).orElseThrow().text()
        : Cell.NONE.text();
  }

  /** A call that failed at its deadline shows only that the system needs longer. */
  private static Cell slowest(Loads event, boolean withRange) {
    if (event.rows().isEmpty()) {
      return Cell.NONE;
    }
    Statistic micros = event.rows().getFirst().statistic(Metric.SLOWEST_US);
    var millis = new Statistic(micros.value() / 1e3, micros.min() / 1e3, micros.max() / 1e3);
    List<String> invalid = event.rows().getFirst().invalid();
    if (millis.value() >= DEADLINE_MILLIS) {
      return new Cell(millis.value(), "over " + Cell.number(DEADLINE_MILLIS), invalid);
    }
    return withRange ? Cell.range(millis, invalid) : Cell.of(millis.value(), invalid);
  }

  Document events(List<Integer> groups) {
    Stream<String> columns =
        systems().flatMap(system -> Stream.of(SystemFacts.title(system) + ", ms", "Failed"));
    Sheet sheet = new Sheet(2, Stream.concat(Stream.of("Event", "Groups"), columns));
    for (LeaderLoss event : List.of(LeaderLoss.values()).reversed()) {
      for (int count : groups) {
        List<Loads> own =
            systems().map(system -> Loads.of(report).only(system, event.workload(count))).toList();
        if (own.stream().anyMatch(loads -> !loads.rows().isEmpty())) {
          sheet.row(
              event.title(),
              count,
              own.stream()
                  .flatMap(loads -> Stream.of(slowest(loads, true), failed(loads)))
                  .toList());
        }
      }
    }
    return new Document().table(sheet);
  }

  private static Cell failed(Loads loads) {
    return loads.rows().isEmpty() ? Cell.NONE : loads.failed();
  }

  Document calm(List<Integer> rates) {
    Sheet sheet =
        new Sheet(
            2, "Calls/s, no event", "System", "Put p99, ms", "Put p99.9", "Get p99", "Get p99.9");
    for (int rate : rates) {
      for (String system : systems().toList()) {
        Loads own = Loads.of(report).only(system, calmWorkload(rate));
        if (!own.rows().isEmpty()) {
          sheet.row(
              Cell.count(rate),
              SystemFacts.title(system),
              Stream.of("put", "get")
                  .map(op -> own.where(row -> row.op().equals(op)))
                  .flatMap(op -> Stream.of(op.millis(Metric.P99_US), op.millis(Metric.P999_US)))
                  .toList());
        }
      }
    }
    return new Document().table(sheet);
  }

  private Stream<String> systems() {
    return report.systems().stream().map(SystemFacts::system);
  }
}
