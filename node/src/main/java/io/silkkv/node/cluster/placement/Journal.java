package io.silkkv.node.cluster.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.Group;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Replicated;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PlacementStep;
import io.silkkv.v1.Sighting;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The steps that this node has taken as coordinator, with their reasons, which the shard map does
 * not hold. Each also becomes an event. Thread-safe.
 */
public final class Journal {
  /** The kinds of steps. They are part of the API: in events, metrics and reports. */
  public static final List<String> KINDS =
      List.of("split", "merge", "move", "add", "remove", "withdraw", "handover", "lead", "zone");

  private static final int KEPT = 100;

  /** Where events go. */
  @FunctionalInterface
  public interface Events {
    /** The details are in the order in which they are shown. */
    void add(String kind, long shardId, Map<String, String> details);
  }

  private final Events events;
  private final InstantSource clock;

  @GuardedBy("this")
  private final Deque<PlacementStep> recent = new ArrayDeque<>();

  /** The last step of each shard that is not at rest, by its id. */
  @GuardedBy("this")
  private final Map<Long, PlacementStep> ofShards = new HashMap<>();

  /** The last step of each group whose replicas change. */
  @GuardedBy("this")
  private final Map<Long, PlacementStep> ofGroups = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, Long> counts = new HashMap<>();

  @GuardedBy("this")
  private long bytes;

  public Journal(Events events, InstantSource clock) {
    this.events = events;
    this.clock = clock;
  }

  void add(PlacementStep step) {
    keep(step.toBuilder().setUnixMillis(clock.millis()).build());
    Map<String, String> details = new LinkedHashMap<>();
    details.put("step", step.getKind());
    details.put("action", step.getAction());
    details.put("reason", step.getReason());
    events.add("placement", step.getShardId() == 0 ? step.getGroup() : step.getShardId(), details);
  }

  /** A node has been silent since this sighting. */
  void noteDown(Sighting last) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("node", last.getNodeId());
    details.put("silent_millis", Long.toString(last.getMillisAgo()));
    if (last.getRound() > 0) {
      details.put("last_heard_by", last.getWitness());
    }
    events.add("node_down", 0, details);
  }

  /** It answers again. */
  void noteUp(String nodeId) {
    events.add("node_up", 0, Map.of("node", nodeId));
  }

  private synchronized void keep(PlacementStep step) {
    if (recent.size() == KEPT) {
      recent.removeFirst();
    }
    recent.addLast(step);
    counts.merge(step.getKind(), 1L, Long::sum);
    bytes += step.getBytes();
    if (step.getShardId() != 0) {
      ofShards.put(step.getShardId(), step);
    } else if (step.getGroup() != 0 && !step.getKind().equals("lead")) {
      ofGroups.put(step.getGroup(), step);
    }
  }

  /** Forgets the reasons of what has ended. */
  synchronized void retain(ShardMap map) {
    ofShards.keySet().removeIf(map::atRest);
    ofGroups
        .keySet()
        .retainAll(map.groups().stream().filter(Group::changing).map(Group::number).toList());
  }

  synchronized List<PlacementStep> recent() {
    return List.copyOf(recent);
  }

  /** The steps of one of the {@link #KINDS} so far. */
  public synchronized long count(String kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /** What the steps so far had to copy. */
  public synchronized long bytes() {
    return bytes;
  }

  /** All that is pending in a map, whoever began it. */
  synchronized List<PlacementStep> underWay(ShardMap map) {
    List<PlacementStep> steps = new ArrayList<>();
    for (Group group : map.groups()) {
      List<Shard> shards = map.shardsOf(group.number());
      PlacementStep own = ofGroups.get(group.number());
      boolean forOneShard = shards.size() == 1 && ofShards.containsKey(shards.get(0).shardId());
      if (group.changing() && own != null) {
        steps.add(own);
      } else if (group.changing() && !forOneShard) {
        steps.add(
            foreign("move", "group " + group.number() + " changes to " + replicas(group))
                .setGroup(group.number())
                .build());
      }
      for (Shard shard : shards) {
        PlacementStep known = ofShards.get(shard.shardId());
        if (known != null && !map.atRest(shard.shardId())) {
          steps.add(known);
        } else {
          addForeign(map, shard, steps);
        }
      }
    }
    return steps;
  }

  private static void addForeign(ShardMap map, Shard shard, List<PlacementStep> steps) {
    long id = shard.shardId();
    var merge = map.merge(id);
    var handover = map.handover(id);
    PlacementStep.Builder step;
    if (shard.split() != null) {
      step = foreign("split", "split shard " + id);
    } else if (merge != null && merge.left() == id) {
      step = foreign("merge", "merge shards " + id + " and " + merge.right());
    } else if (!shard.replicas().equals(map.groupOf(shard).replicas())) {
      step = foreign("move", "shard " + id + " changes to " + replicas(shard));
    } else if (merge == null && handover != null) {
      step = foreign("handover", "hand shard " + id + " to group " + handover.to());
    } else {
      return;
    }
    steps.add(step.setShardId(id).build());
  }

  private static String replicas(Replicated of) {
    return of.staying().stream().map(ReplicaRef::nodeId).collect(Collectors.joining(", "));
  }

  private static PlacementStep.Builder foreign(String kind, String action) {
    return PlacementStep.newBuilder()
        .setKind(kind)
        .setAction(action)
        .setReason("begun by an operator, a node with a new disk or an earlier coordinator");
  }
}
