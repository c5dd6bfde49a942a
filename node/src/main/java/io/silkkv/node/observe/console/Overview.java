package io.silkkv.node.observe.console;

import com.google.common.collect.Maps;
import io.silkkv.node.observe.console.Polled.Reading;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.IntervalStatistic;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ConsoleNode;
import io.silkkv.v1.ConsoleSilence;
import io.silkkv.v1.ConsoleSilence.Kind;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.Interval;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Recording;
import io.silkkv.v1.Sighting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Joins the current state of all nodes into the console's overview. */
final class Overview {
  static final int SLOW_CALLS = 30;

  /** A node's newest interval stands for the present this long. */
  private static final long FRESH_MILLIS = 3 * Intervals.PERIOD.toMillis();

  /** A coordinator's round waits for silent nodes, so a sighting may seem this much younger. */
  private static final long ROUND_MILLIS = 3_000;

  private Overview() {}

  /**
   * @param readings by node id, of each node of the map
   * @param recordings by node id, too
   * @param sightings what this node has learned from coordinators
   */
  static ConsoleView.Builder of(
      String self,
      ShardMap map,
      Map<String, Reading<NodeStatus>> readings,
      Map<String, Reading<Inquiry.Answer>> recordings,
      List<Sighting> sightings) {
    Map<String, Sighting> seen = Maps.uniqueIndex(sightings, Sighting::getNodeId);
    Map<String, ConsoleNode.Builder> nodes = new HashMap<>();
    ConsoleView.Builder view =
        ConsoleView.newBuilder()
            .setNodeId(self)
            .setClusterId(map.clusterId().toString())
            .setShards(map.shards().size());
    for (NodeInfo node : map.nodes()) {
      Reading<NodeStatus> reading = Objects.requireNonNull(readings.get(node.nodeId()));
      ConsoleNode.Builder row =
          view.addNodesBuilder()
              .setNodeId(node.nodeId())
              .setAddress(node.address())
              .setHttpAddress(node.httpAddress())
              .setDraining(node.draining())
              .setFailure(reading.failure())
              .setAnswers(reading.current());
      nodes.put(node.nodeId(), row);
      if (reading.current()) {
        row.setAgeMillis(reading.age().toMillis())
            .setStatus(withUnhealthyGroupsOnly(Objects.requireNonNull(reading.value())));
        addStatistics(row, Objects.requireNonNull(recordings.get(node.nodeId())));
      } else if (!reading.failure().isEmpty()) {
        row.setSilence(silence(self, reading, seen.get(node.nodeId())));
      }
    }
    countShards(map, leaders(readings), nodes, view);
    return view;
  }

  private static void addStatistics(ConsoleNode.Builder row, Reading<Inquiry.Answer> reading) {
    if (!reading.current()) {
      return;
    }
    Recording recent = Objects.requireNonNull(reading.value()).recording();
    if (recent.getIntervalsCount() == 0) {
      return;
    }
    Interval newest = recent.getIntervals(recent.getIntervalsCount() - 1);
    if (recent.getNowMillis() - newest.getEndMillis() <= FRESH_MILLIS) {
      IntervalStatistic.DRAWN.forEach(
          statistic -> row.putNow(statistic.key(), statistic.of(newest)));
    }
  }

  /** The last that anybody is known to have heard of a node: a coordinator, or this console. */
  private static ConsoleSilence silence(
      String self, Reading<NodeStatus> reading, @Nullable Sighting seen) {
    long failing = reading.failing().toMillis();
    Kind heard = seen != null && !seen.getDownAt().isEmpty() ? Kind.CONFIRMED : Kind.AT_MOST;
    ConsoleSilence.Builder own =
        ConsoleSilence.newBuilder()
            .setFailingMillis(failing)
            .setWitness(self)
            .setKind(reading.value() == null ? Kind.AT_LEAST : heard)
            .setMillisAgo(reading.value() == null ? failing : reading.age().toMillis());
    if (seen == null) {
      return own.build();
    }
    long ago = seen.getMillisAgo();
    boolean heardHereSince = reading.value() != null && own.getMillisAgo() < ago;
    if (heardHereSince || (seen.getRound() == 0 && ago < failing)) {
      return own.build();
    }
    boolean elsewhere = heard == Kind.AT_MOST && ago + ROUND_MILLIS < failing;
    return own.setWitness(seen.getWitness())
        .setMillisAgo(ago)
        .setKind(seen.getRound() == 0 ? Kind.AT_LEAST : elsewhere ? Kind.HEARD_ELSEWHERE : heard)
        .build();
  }

  private static NodeStatus withUnhealthyGroupsOnly(NodeStatus node) {
    List<GroupStatus> unhealthy =
        node.getGroupsList().stream().filter(Overview::isUnhealthy).toList();
    return node.toBuilder().clearGroups().addAllGroups(unhealthy).build();
  }

  private static boolean isUnhealthy(GroupStatus group) {
    return group.getStalledMillis() > 0
        || group.getLeaderlessMillis() > 0
        || (group.getRole().equals("LEADER") && !group.getWhole());
  }

  /** By group. A deposed leader may not know it yet, so the highest term counts. */
  private static Map<Long, String> leaders(Map<String, Reading<NodeStatus>> readings) {
    Map<Long, String> leaders = new HashMap<>();
    Map<Long, Long> terms = new HashMap<>();
    readings.forEach((nodeId, reading) -> {
      NodeStatus status = reading.value();
      if (status == null || !reading.current()) {
        return;
      }
      for (GroupStatus group : status.getGroupsList()) {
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
}
