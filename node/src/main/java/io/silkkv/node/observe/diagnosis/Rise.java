package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * A client that has at least doubled the work of some nodes.
 *
 * @param load in the given seconds
 * @param bytesBefore its own, per second
 */
record Rise(ClientLoad load, double seconds, double bytesBefore) {
  /** Per second. Less troubles no node, however idle it was before. */
  static final double MIN_WORK = 100;

  /**
   * The greatest at a node and its neighbours, during its symptoms and the interval on each side:
   * work is counted when it is done, and its flushes come later.
   *
   * @param calm the time to compare with
   */
  static Optional<Rise> find(RecordedPast past, Symptoms symptoms, Range<Long> calm) {
    Interval slow = symptoms.interval();
    long margin = Intervals.PERIOD.toMillis() / 2;
    List<Interval> during = new ArrayList<>();
    List<List<Interval>> before = new ArrayList<>();
    long millis = 1;
    for (String node : past.nodes()) {
      if (node.equals(symptoms.node()) || slow.containsRoundTrips(node)) {
        List<Interval> own =
            past.during(node, Intervals.start(slow) - margin, slow.getEndMillis() + margin);
        millis = Math.max(millis, own.stream().mapToLong(Interval::getMillis).sum());
        during.addAll(own);
        before.add(
            past.during(node, calm.lowerEndpoint(), calm.upperEndpoint()).stream()
                .filter(Interval::hasWork)
                .toList());
      }
    }
    if (before.stream().allMatch(List::isEmpty)) {
      return Optional.empty();
    }
    double seconds = (double) millis / 1e3;
    double least = Math.max(MIN_WORK, usual(before, Interval::getWork));
    return Clients.heaviest(during).stream()
        .filter(load ->
            (double) load.getWork() / seconds
                >= least + usual(before, each -> rate(each, load, ClientLoad::getWork)))
        .findFirst()
        .map(load ->
            new Rise(load, seconds, usual(before, each -> rate(each, load, ClientLoad::getBytes))));
  }

  /**
   * The sum over nodes at a quiet moment: the time before may hold the start of the same load, or
   * another incident.
   */
  static double usual(List<List<Interval>> nodes, ToDoubleFunction<Interval> rate) {
    int moments = nodes.stream().mapToInt(List::size).max().orElse(0);
    return IntStream.range(0, moments)
        .mapToDouble(at ->
            nodes.stream()
                .filter(own -> !own.isEmpty())
                .mapToDouble(own -> rate.applyAsDouble(own.get(at * own.size() / moments)))
                .sum())
        .sorted()
        .skip(moments / 3)
        .findFirst()
        .orElse(0);
  }

  private static double rate(Interval interval, ClientLoad like, ToLongFunction<ClientLoad> count) {
    long sum =
        interval.getClientsList().stream()
            .filter(each -> Clients.source(each).equals(Clients.source(like)))
            .mapToLong(count)
            .sum();
    return 1e3 * (double) sum / (double) interval.getMillis();
  }

  /** Whether its work lies in the size of its calls, and not in their number. */
  boolean isHeavy() {
    return load.getKind().equals("scan") || load.getWork() > 2 * load.getCalls();
  }

  /** Per second. */
  double calls() {
    return (double) load.getCalls() / seconds;
  }

  boolean writes() {
    return load.getKind().equals("write");
  }

  String evidence() {
    long calls = Math.max(1, Math.round(calls()));
    return Clients.describe(load)
        + " rose to "
        + calls
        + " calls/s"
        + (isHeavy()
            ? " and "
                + Suspect.rate((double) load.getBytes() / seconds)
                + ", after "
                + Suspect.rate(bytesBefore)
                + " before"
            : "");
  }
}
