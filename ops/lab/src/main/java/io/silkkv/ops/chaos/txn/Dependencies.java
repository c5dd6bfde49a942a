package io.silkkv.ops.chaos.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Which transaction must come before which. They have a serial order unless there is a cycle. */
final class Dependencies {
  /** Why one comes before another. */
  enum Kind {
    WW("appends before (ww)"),
    WR("is read by (wr)"),
    RW("does not see (rw)"),
    REAL_TIME("returned before the call of");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  private sealed interface Node {}

  private record Call(Transaction transaction) implements Node {}

  /** The moments of returns form a chain, so that real time takes no edge for each pair. */
  private record Moment(long at) implements Node {}

  private record Edge(Node from, Kind kind, Node to) {}

  private final Map<Node, List<Edge>> outgoing = new LinkedHashMap<>();

  /** Begins with the order of real time. An unknown outcome precedes nothing in it. */
  Dependencies(List<Transaction> transactions) {
    NavigableSet<Long> returns = new TreeSet<>();
    for (Transaction each : transactions) {
      if (each.outcome() == WriteOutcome.COMMITTED) {
        returns.add(each.returned());
        add(new Call(each), Kind.REAL_TIME, new Moment(each.returned()));
      }
    }
    returns.forEach(at -> follow(returns.lower(at), new Moment(at)));
    transactions.forEach(each -> follow(returns.lower(each.called()), new Call(each)));
  }

  private void follow(@Nullable Long moment, Node later) {
    if (moment != null) {
      add(new Moment(moment), Kind.REAL_TIME, later);
    }
  }

  void add(Transaction first, Kind kind, Transaction second) {
    if (!first.equals(second)) {
      add(new Call(first), kind, new Call(second));
    }
  }

  private void add(Node from, Kind kind, Node to) {
    outgoing.computeIfAbsent(from, node -> new ArrayList<>()).add(new Edge(from, kind, to));
  }

  /** A cycle, as lines for people; empty when there is none. */
  List<String> cycle() {
    List<Edge> shortest =
        unordered().stream()
            .map(this::shortestCycle)
            .filter(cycle -> !cycle.isEmpty())
            .min(Comparator.comparingInt(List::size))
            .orElse(List.of());
    List<String> lines = new ArrayList<>();
    for (Edge edge : shortest) {
      if (edge.from() instanceof Call call) {
        lines.add(call.transaction().toString());
        lines.add("  " + edge.kind().words);
      }
    }
    if (!lines.isEmpty()) {
      lines.add("the first");
    }
    return lines;
  }

  /** What a topological sort leaves: the nodes in cycles and behind them. */
  private Set<Node> unordered() {
    Map<Node, Integer> waiting = new LinkedHashMap<>();
    outgoing
        .values()
        .forEach(edges -> edges.forEach(edge -> waiting.merge(edge.to(), 1, Integer::sum)));
    Queue<Node> ready = new ArrayDeque<>(outgoing.keySet());
    ready.removeIf(waiting::containsKey);
    while (!ready.isEmpty()) {
      for (Edge edge : edges(ready.remove())) {
        if (waiting.merge(edge.to(), -1, Integer::sum) == 0) {
          waiting.remove(edge.to());
          ready.add(edge.to());
        }
      }
    }
    return waiting.keySet();
  }

  private List<Edge> shortestCycle(Node start) {
    Map<Node, Edge> reachedBy = new HashMap<>();
    Queue<Node> frontier = new ArrayDeque<>(List.of(start));
    while (!frontier.isEmpty() && !reachedBy.containsKey(start)) {
      for (Edge edge : edges(frontier.remove())) {
        if (reachedBy.putIfAbsent(edge.to(), edge) == null) {
          frontier.add(edge.to());
        }
      }
    }
    Deque<Edge> cycle = new ArrayDeque<>();
    for (Edge edge = reachedBy.remove(start); edge != null; edge = reachedBy.get(edge.from())) {
      cycle.addFirst(edge);
    }
    return List.copyOf(cycle);
  }

  private List<Edge> edges(Node from) {
    return outgoing.getOrDefault(from, List.of());
  }
}
