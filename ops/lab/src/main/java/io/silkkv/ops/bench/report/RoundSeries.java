package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One round of one system under one workload, second by second.
 *
 * @param ops by the name of the operation
 * @param notes the first errors and wrong reads
 */
public record RoundSeries(
    String system, String workload, int round, Map<String, Seconds> ops, List<String> notes) {
  /**
   * @param finished operations that succeeded in each second
   * @param p99Us of those that were due in it; 0 where none was
   */
  public record Seconds(List<Double> finished, List<Double> p99Us) {}

  static RoundSeries of(Measurement round) {
    LoadResult load = round.load();
    // The last second is cut short where the load ends: a few late answers in it are no rate.
    int length =
        load.perSecond().stream()
            .filter(one -> one.count() > 0 || one.second() + 1 <= load.seconds())
            .mapToInt(one -> one.second() + 1)
            .max()
            .orElse(0);
    Map<String, Seconds> ops = new TreeMap<>();
    for (SecondStatistics one : load.perSecond()) {
      if (one.second() < length) {
        Seconds own =
            ops.computeIfAbsent(
                one.op().jsonName(), op -> new Seconds(zeros(length), zeros(length)));
        own.finished().set(one.second(), (double) one.finished());
        own.p99Us().set(one.second(), one.p99() / 1e3);
      }
    }
    return new RoundSeries(
        round.system(),
        round.workload(),
        round.round(),
        ops,
        Stream.concat(load.firstErrors().stream(), load.oracle().firstMismatches().stream())
            .toList());
  }

  private static List<Double> zeros(int length) {
    return new ArrayList<>(Collections.nCopies(length, 0.0));
  }
}
