package io.silkkv.node.console;

import io.silkkv.node.console.Polled.Reading;
import io.silkkv.node.diagnosis.Figure;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.recorder.Recorder;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ConsoleEvent;
import io.silkkv.v1.ConsoleNode;
import io.silkkv.v1.ConsoleSlowCall;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.Curve;
import io.silkkv.v1.Event;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Vitals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Puts the vitals of all nodes together. */
final class Overview {
  static final int EVENTS = 50;
  static final int SLOW_CALLS = 30;

  /** Kinds of events that each replica of a group reports. */
  private static final Set<String> SEEN_BY_ALL =
      Set.of("leader_changed", "members_changed", "roster_changed", "split");

  private Overview() {}

  /**
   * @param readings by node id, of each node of the map
   * @param chosen the node whose own curves are wanted; may be none
   */
  static ConsoleView.Builder of(
      ShardMap map, Map<String, Reading<Vitals>> readings, String chosen) {
    Map<String, ConsoleNode.Builder> nodes = new HashMap<>();
    ConsoleView.Builder view =
        ConsoleView.newBuilder()
            .setClusterId(map.clusterId().toString())
            .setPeriodMillis((int) Intervals.PERIOD.toMillis())
            .setShards(map.shards().size())
            .putAllCurves(curves(readings.values()));
    for (NodeInfo node : map.nodes()) {
      ConsoleNode.Builder row =
          view.addNodesBuilder()
              .setNodeId(node.nodeId())
              .setAddress(node.address())
              .setHttpAddress(node.httpAddress())
              .setDraining(node.draining());
      nodes.put(node.nodeId(), row);
      Reading<Vitals> reading = readings.get(node.nodeId());
      if (reading != null) {
        describe(row, reading);
        if (node.nodeId().equals(chosen)) {
          view.putAllNodeCurves(curves(List.of(reading)));
        }
      }
    }
    countShards(map, leaders(readings), nodes, view);
    addLogs(readings, view);
    return view;
  }

  private static void describe(ConsoleNode.Builder row, Reading<Vitals> reading) {
    row.setFailure(reading.failure()).setAnswers(reading.current());
    Vitals vitals = reading.value();
    if (vitals == null) {
      return;
    }
    row.setAgeMillis(reading.age().toMillis())
        .setStatus(withAilingGroupsOnly(vitals.getStatus()))
        .addAllProblems(vitals.getProblemsList());
    vitals
        .getCurvesMap()
        .forEach(
            (name, curve) -> {
              if (curve.getValuesCount() > 0) {
                row.putNow(name, curve.getValues(curve.getValuesCount() - 1));
              }
            });
  }

  private static NodeStatus withAilingGroupsOnly(NodeStatus node) {
    List<GroupStatus> ailing = node.getGroupsList().stream().filter(Overview::ails).toList();
    return node.toBuilder().clearGroups().addAllGroups(ailing).build();
  }

  private static boolean ails(GroupStatus group) {
    return group.getStalledMillis() > 0
        || group.getLeaderlessMillis() > 0
        || (group.getRole().equals("LEADER") && !group.getWhole());
  }

  /** By group. A deposed leader may not know it yet, so the highest term counts. */
  private static Map<Long, String> leaders(Map<String, Reading<Vitals>> readings) {
    Map<Long, String> leaders = new HashMap<>();
    Map<Long, Long> terms = new HashMap<>();
    readings.forEach(
        (nodeId, reading) -> {
          Vitals vitals = reading.value();
          if (vitals == null || !reading.current()) {
            return;
          }
          for (GroupStatus group : vitals.getStatus().getGroupsList()) {
            if (group.getRole().equals("LEADER")
                && group.getTerm() >= terms.getOrDefault(group.getNumber(), 0L)) {
              terms.put(group.getNumber(), group.getTerm());
              leaders.put(group.getNumber(), nodeId);
            }
          }
        });
    return leaders;
  }

  private static void countShards(
      ShardMap map,
      Map<Long, String> leaders,
      Map<String, ConsoleNode.Builder> nodes,
      ConsoleView.Builder view) {
    for (Group group : map.groups()) {
      boolean meta = group.number() == map.groupOf(map.meta()).number();
      int shards = map.shardsOf(group.number()).size() - (meta ? 1 : 0);
      boolean silent = false;
      boolean awaited = false;
      for (var replica : group.replicas()) {
        ConsoleNode.Builder node = nodes.get(replica.nodeId());
        if (node != null) {
          node.setReplicas(node.getReplicas() + shards);
          silent |= !node.getFailure().isEmpty();
          awaited |= node.getFailure().isEmpty() && !node.getAnswers();
        }
      }
      ConsoleNode.Builder leader = nodes.get(leaders.getOrDefault(group.number(), ""));
      if (leader != null) {
        leader.setLeads(leader.getLeads() + shards);
        view.setDegradedShards(view.getDegradedShards() + (silent ? shards : 0));
      } else if (!awaited) {
        view.setLeaderlessShards(view.getLeaderlessShards() + shards);
        view.setMetaLeaderless(view.getMetaLeaderless() || meta);
      }
    }
  }

  /** Curves end now, whatever the nodes' clocks say. Those of a silent node end when it did. */
  private static Map<String, Curve> curves(Collection<Reading<Vitals>> readings) {
    Map<String, Curve> curves = new HashMap<>();
    for (Figure figure : Figure.DRAWN) {
      float[] all = new float[Recorder.KEPT];
      Arrays.fill(all, Float.NaN);
      for (Reading<Vitals> reading : readings) {
        Vitals vitals = reading.value();
        if (vitals != null) {
          Curve own = vitals.getCurvesOrDefault(figure.key(), Curve.getDefaultInstance());
          long missed = reading.current() ? 0 : reading.age().dividedBy(Intervals.PERIOD);
          long first = Recorder.KEPT - missed - own.getValuesCount();
          for (long at = Math.max(0, first); at < Recorder.KEPT - missed; at++) {
            all[(int) at] = figure.combine(all[(int) at], own.getValues((int) (at - first)));
          }
        }
      }
      Curve.Builder curve = Curve.newBuilder();
      for (float value : all) {
        curve.addValues(value);
      }
      curves.put(figure.key(), curve.build());
    }
    return curves;
  }

  private static void addLogs(Map<String, Reading<Vitals>> readings, ConsoleView.Builder view) {
    List<ConsoleEvent> events = new ArrayList<>();
    List<ConsoleSlowCall> calls = new ArrayList<>();
    readings.forEach(
        (nodeId, reading) -> {
          Vitals vitals = reading.value();
          if (vitals != null) {
            for (var event : vitals.getEventsList()) {
              events.add(ConsoleEvent.newBuilder().setNodeId(nodeId).setEvent(event).build());
            }
            for (String line : vitals.getSlowCallsList()) {
              calls.add(ConsoleSlowCall.newBuilder().setNodeId(nodeId).setLine(line).build());
            }
          }
        });
    view.addAllEvents(newest(events, EVENTS));
    // A line begins with its time.
    calls.stream()
        .sorted(Comparator.comparing(ConsoleSlowCall::getLine).reversed())
        .limit(SLOW_CALLS)
        .forEach(view::addSlowCalls);
  }

  /** The newest first, each once. */
  static List<ConsoleEvent> newest(List<ConsoleEvent> reports, int most) {
    return once(reports).stream()
        .sorted(Comparator.comparingLong(each -> -each.getEvent().getUnixMillis()))
        .limit(most)
        .toList();
  }

  /**
   * Keeps the first report of what several nodes saw. When a node repeats itself, it happened
   * again.
   */
  private static List<ConsoleEvent> once(List<ConsoleEvent> reports) {
    reports.sort(Comparator.comparingLong(each -> each.getEvent().getUnixMillis()));
    Map<Event, Set<String>> reporters = new HashMap<>();
    List<ConsoleEvent> first = new ArrayList<>();
    for (ConsoleEvent report : reports) {
      Event what = report.getEvent().toBuilder().clearUnixMillis().build();
      Set<String> nodes = reporters.get(what);
      if (nodes == null
          || !SEEN_BY_ALL.contains(what.getKind())
          || !nodes.add(report.getNodeId())) {
        reporters.put(what, new HashSet<>(Set.of(report.getNodeId())));
        first.add(report);
      }
    }
    return first;
  }
}
