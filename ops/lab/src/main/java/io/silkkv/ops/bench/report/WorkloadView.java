package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.BadSeconds;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Seconds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/** What a report knows about one workload, ready to be drawn: one point per bucket of seconds. */
final class WorkloadView {
  private final String workload;
  private final List<Row> rows;
  private final List<Series> series;
  private final List<String> systems;
  private final List<String> colors;
  private final Seconds seconds;

  WorkloadView(RunReport report, String workload) {
    this.workload = workload;
    this.rows = report.rows().stream().filter(row -> row.workload().equals(workload)).toList();
    this.series = report.series().stream().filter(one -> one.workload().equals(workload)).toList();
    this.systems = rows.stream().map(Row::system).distinct().toList();
    // By the whole report, so that a system has the same color under every workload.
    this.colors = report.rows().stream().map(Row::system).distinct().toList();
    this.seconds = Seconds.of(series.stream().mapToInt(Series::seconds).max().orElse(0));
  }

  String workload() {
    return workload;
  }

  List<Row> rows() {
    return rows;
  }

  List<String> systems() {
    return systems;
  }

  int color(String system) {
    return colors.indexOf(system);
  }

  Seconds seconds() {
    return seconds;
  }

  /** Rounds of the system that was measured most often. */
  int rounds() {
    return rows.stream().mapToInt(Row::rounds).max().orElse(1);
  }

  List<String> operations() {
    return rows.stream().map(Row::op).distinct().toList();
  }

  List<Series> rounds(String system) {
    return series.stream().filter(one -> one.system().equals(system)).toList();
  }

  /** Operations of all kinds that were due per second; empty in a closed loop. */
  List<Double> offered() {
    return series.stream()
        .map(Series::offered)
        .filter(offered -> !offered.isEmpty())
        .findFirst()
        .map(seconds::mean)
        .map(means -> means.stream().map(value -> Double.isNaN(value) ? 0 : value).toList())
        .orElse(List.of());
  }

  /** The p99 of an operation, a line per system, bad seconds marked. */
  List<Line> latencies(String op) {
    List<Line> lines = new ArrayList<>();
    for (String system : systems) {
      List<OpSeries> rounds =
          rounds(system).stream()
              .map(round -> round.ops().get(op))
              .filter(one -> one != null)
              .toList();
      if (!rounds.isEmpty()) {
        lines.add(
            Line.over(
                system,
                Palette.color(color(system)),
                rounds.stream().map(round -> seconds.worst(round.p99())).toList(),
                bad(rounds)));
      }
    }
    return lines;
  }

  /** Buckets with a bad second of any round. */
  private Set<Integer> bad(List<OpSeries> rounds) {
    Set<Integer> bad = new TreeSet<>();
    for (OpSeries round : rounds) {
      List<Boolean> perSecond = BadSeconds.of(round.p99());
      IntStream.range(0, perSecond.size())
          .filter(perSecond::get)
          .forEach(second -> bad.add(second / seconds.perBucket()));
    }
    return bad;
  }

  /** Operations of all kinds that were answered, a line per system. */
  List<Line> rates() {
    List<Line> lines = new ArrayList<>();

    for (String system : systems) {
      List<List<Double>> rounds =
          rounds(system).stream()
              .map(
                  round ->
                      seconds.mean(
                          sum(round.ops().values().stream().map(OpSeries::finished).toList())))
              .toList();
      if (!rounds.isEmpty()) {
        lines.add(Line.over(system, Palette.color(color(system)), rounds, Set.of()));
      }
    }
    return lines;
  }

  private static List<Double> sum(List<List<Double>> lists) {
    int length = lists.stream().mapToInt(List::size).max().orElse(0);
    List<Double> sums = new ArrayList<>(Collections.nCopies(length, 0.0));
    for (List<Double> list : lists) {
      for (int i = 0; i < list.size(); i++) {
        sums.set(i, sums.get(i) + list.get(i));
      }
    }
    return sums;
  }

  /** The p99 of the worst operation of the worst round in each bucket. */
  List<Double> worst(String system) {
    List<Double> worst = new ArrayList<>(Collections.nCopies(seconds.buckets(), Double.NaN));
    for (Series round : rounds(system)) {
      for (OpSeries op : round.ops().values()) {
        List<Double> p99 = seconds.worst(op.p99());
        IntStream.range(0, p99.size())
            .forEach(i -> worst.set(i, Seconds.larger(worst.get(i), p99.get(i))));
      }
    }
    return worst;
  }

  /** The row of a system whose figure is the largest among its operations. */
  Row worstRow(String system, Function<Row, Double> figure) {
    Row worst = null;
    for (Row row : rows) {
      if (row.system().equals(system)
          && (worst == null || figure.apply(row) > figure.apply(worst))) {
        worst = row;
      }
    }
    if (worst == null) {
      throw new IllegalArgumentException(system + " has no row under " + workload);
    }
    return worst;
  }
}
