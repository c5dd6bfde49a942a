package io.silkkv.ops.chaos.txn;

import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whether transactions on lists are strictly serializable. A list only grows, so its longest read
 * tells the order of its appends, and each read tells its own place in that order.
 */
final class Serializability {
  static final String NAME = "serializability";

  /** A committed read, without the transaction's own appends. */
  private record Sight(Transaction reader, int list, List<Integer> elements) {}

  /** Ends the check, because later steps would only repeat it in other words. */
  private static final class Anomaly extends Exception {
    private final transient Finding finding;

    Anomaly(String text, Transaction... involved) {
      this.finding = new Finding(NAME, text, Stream.of(involved).map(String::valueOf).toList());
    }
  }

  private final Map<ListStep.Append, Transaction> writers = new LinkedHashMap<>();
  private final List<Sight> sights = new ArrayList<>();
  private final Map<Integer, Sight> longest = new LinkedHashMap<>();

  /** Those that have committed, or whose appends were read. */
  private final Set<Transaction> applied = new LinkedHashSet<>();

  private Serializability() {}

  /** The first anomaly among all calls on some lists. */
  static Optional<Finding> check(List<Transaction> history) {
    Serializability check = new Serializability();
    try {
      for (Transaction each : history) {
        check.take(each);
      }
      for (Sight sight : check.sights) {
        check.judge(sight);
      }
    } catch (Anomaly anomaly) {
      return Optional.of(anomaly.finding);
    }
    return Optional.of(check.dependencies().cycle())
        .filter(cycle -> !cycle.isEmpty())
        .map(cycle -> new Finding(NAME, "dependency cycle: no serial order explains these", cycle));
  }

  private void take(Transaction transaction) throws Anomaly {
    boolean committed = transaction.outcome() == WriteOutcome.COMMITTED;
    if (committed) {
      applied.add(transaction);
    }
    Map<Integer, List<Integer>> own = new HashMap<>();
    for (ListStep step : transaction.steps()) {
      List<Integer> appended = own.computeIfAbsent(step.list(), list -> new ArrayList<>());
      if (step instanceof ListStep.Append append) {
        writers.put(append, transaction);
        appended.add(append.element());
      } else if (committed && step instanceof ListStep.Read read) {
        List<Integer> all = read.elements();
        int others = all.size() - appended.size();
        if (others < 0 || !all.subList(others, all.size()).equals(appended)) {
          throw new Anomaly("a transaction misses its own append: " + read, transaction);
        }
        Sight sight = new Sight(transaction, read.list(), all.subList(0, others));
        sights.add(sight);
        longest.merge(read.list(), sight, (old, now) -> others > old.elements().size() ? now : old);
      }
    }
  }

  private void judge(Sight sight) throws Anomaly {
    Transaction reader = sight.reader();
    List<Integer> elements = sight.elements();
    String list = "list " + sight.list();
    Sight fullest = Objects.requireNonNull(longest.get(sight.list()));
    if (!fullest.elements().subList(0, elements.size()).equals(elements)) {
      throw new Anomaly("lost update: " + list + " has two orders", reader, fullest.reader());
    }
    if (new HashSet<>(elements).size() < elements.size()) {
      throw new Anomaly("not exactly once: " + list + " has an element twice", reader);
    }
    for (int at = 0; at < elements.size(); ) {
      Transaction writer = writers.get(new ListStep.Append(sight.list(), elements.get(at)));
      if (writer == null || writer.equals(reader)) {
        throw new Anomaly(list + " has " + elements.get(at) + " before anybody wrote it", reader);
      }
      if (writer.outcome() == WriteOutcome.REFUSED) {
        throw new Anomaly("aborted read: " + list + " has " + elements.get(at), writer, reader);
      }
      List<Integer> together = writer.appends(sight.list());
      int end = Math.min(elements.size(), at + together.size());
      if (!elements.subList(at, end).equals(together)) {
        throw new Anomaly("intermediate read: " + list + " has part of a write", writer, reader);
      }
      applied.add(writer);
      at = end;
    }
  }

  private Dependencies dependencies() {
    Dependencies graph = new Dependencies(List.copyOf(applied));
    for (Sight fullest : longest.values()) {
      List<Integer> order = fullest.elements();
      for (int next = 1; next <= order.size(); next++) {
        Transaction before = writer(fullest, next - 1);
        writersFrom(fullest, next).forEach(after -> graph.add(before, Dependencies.Kind.WW, after));
      }
    }
    for (Sight sight : sights) {
      int seen = sight.elements().size();
      if (seen > 0) {
        graph.add(writer(sight, seen - 1), Dependencies.Kind.WR, sight.reader());
      }
      writersFrom(Objects.requireNonNull(longest.get(sight.list())), seen)
          .forEach(unseen -> graph.add(sight.reader(), Dependencies.Kind.RW, unseen));
    }
    return graph;
  }

  private Transaction writer(Sight sight, int at) {
    return Objects.requireNonNull(
        writers.get(new ListStep.Append(sight.list(), sight.elements().get(at))));
  }

  /** Who appends at a place. Behind the longest read come all appends that nobody has seen. */
  private List<Transaction> writersFrom(Sight fullest, int at) {
    if (at < fullest.elements().size()) {
      return List.of(writer(fullest, at));
    }
    return writers.entrySet().stream()
        .filter(each -> each.getKey().list() == fullest.list() && applied.contains(each.getValue()))
        .filter(each -> !fullest.elements().contains(each.getKey().element()))
        .map(Map.Entry::getValue)
        .toList();
  }
}
