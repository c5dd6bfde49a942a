package io.silkkv.router.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.Handovers;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.ManualPlacements;
import io.silkkv.router.Membership;
import io.silkkv.router.Merge;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Policy;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Replicated;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Nodes and Raft groups in virtual time, around the real planner and the real functions of the map.
 * Each round checks what must hold after every step.
 */
final class SimulatedCluster {
  static final UUID ID = new UUID(7, 7);
  static final long MIB = 1 << 20;

  private static final long COPIED_PER_SECOND = 100 * MIB;

  final SimulatedData data;
  final Set<String> down = new HashSet<>();

  /** Nodes that answer, but none of whose replicas works. */
  final Set<String> broken = new HashSet<>();

  /** What disks can hold, by node; others have no limit. */
  final Map<String, Long> capacities = new HashMap<>();

  final Map<Long, String> leaders = new HashMap<>();
  final List<Step> steps = new ArrayList<>();
  final List<Long> planningNanos = new ArrayList<>();

  ShardMap map;
  PlacementSettings settings = PlacementSettings.DEFAULT;
  Duration tick = Duration.ofSeconds(30);
  PlannerState memory = PlannerState.NONE;
  Plan plan;
  long copiedBytes;
  int processors = 2;

  /** Runs before each round. */
  Runnable clients = () -> {};

  /** Sees the map after each round. */
  Consumer<ShardMap> observer = written -> {};

  private final Random random;
  private final Map<String, String> zones = new HashMap<>();

  /** Bytes that have arrived, by group and node. */
  private final Map<String, Long> copying = new HashMap<>();

  private long nanos;

  SimulatedCluster(ShardMap first, long seed) {
    this.map = first;
    this.data = new SimulatedData(first);
    this.random = new Random(seed);
    this.plan = new Plan(first, List.of(), List.of(), List.of(), PlannerState.NONE);
  }

  /** One data group on the first nodes, with a rule set and nothing placed by hand. */
  static SimulatedCluster founded(int nodes, int shards, long bytesEach, long seed) {
    SimulatedCluster cluster = new SimulatedCluster(planned(firstMap(nodes, shards)), seed);
    cluster.map.shards().forEach(shard -> cluster.data.resize(shard, bytesEach));
    return cluster;
  }

  /** Its cuts are kept. */
  static ShardMap firstMap(int nodes, int shards) {
    List<NodeInfo> founders = IntStream.rangeClosed(1, nodes).mapToObj(i -> node("n" + i)).toList();
    List<ByteString> cuts = IntStream.range(1, shards).mapToObj(i -> cut(i, shards)).toList();
    return ShardMap.initial(ID, founders, cuts, 1);
  }

  static ShardMap planned(ShardMap map) {
    return ManualPlacements.releaseAll(map)
        .withPolicy(Policy.DEFAULT.withKeepTogether(KeepTogether.parse(SimulatedData.RULE)));
  }

  static ByteString cut(int part, int parts) {
    return KeepTogether.parse(SimulatedData.RULE)
        .cutBefore(SimulatedData.key(SimulatedData.END / parts * part));
  }

  static NodeInfo node(String id) {
    return new NodeInfo(id, id + ":7400", id + ":7500", id + ":7600");
  }

  void join(String nodeId, String zone) {
    map = Membership.join(map, node(nodeId));
    zones.put(nodeId, zone);
  }

  /** The steps of that time. */
  List<Step> run(Duration time) {
    int before = steps.size();
    for (long i = time.dividedBy(tick); i > 0; i--) {
      round();
    }
    return List.copyOf(steps.subList(before, steps.size()));
  }

  void round() {
    nanos += tick.toNanos();
    clients.run();
    map.groups().stream().filter(Group::changing).forEach(this::changeMembers);
    endShortOperations();
    PlacementStatistics statistics = statistics();
    long start = System.nanoTime();
    plan = Placement.plan(map, statistics, settings, memory);
    planningNanos.add(System.nanoTime() - start);
    plan.steps().forEach(this::check);
    map = plan.next();
    memory = plan.memory();
    steps.addAll(plan.steps());
    for (Step step : plan.steps()) {
      if (step instanceof Step.TransferLeadership lead) {
        leaders.put(lead.group(), lead.to());
      }
    }
    endShortOperations();
    observer.accept(map);
  }

  private void check(Step step) {
    if (step instanceof Step.Split split) {
      assertThat(split.at().toStringUtf8())
          .as("%s", step)
          .matches(
              data.isMostlyOneFamily(map.byId(split.shardId()))
                  ? "t/[0-9a-f/]+"
                  : "t/[0-9a-f]{1,8}");
    } else if (step instanceof Step.MoveShard move) {
      assertThat(map.held(move.shardId()) || map.pinned(move.shardId())).as("%s", step).isFalse();
      checkZones(Objects.requireNonNull(map.byId(move.shardId())), move.from(), move.to(), step);
    } else if (step instanceof Step.MoveGroup move && !move.to().isEmpty()) {
      Group group = Objects.requireNonNull(map.group(move.group()));
      // What has to leave goes to a worse zone if there is no other.
      if (!move.from().isEmpty() && !isUnusable(move.from())) {
        checkZones(group, move.from(), move.to(), step);
      }
    }
  }

  private boolean isUnusable(String nodeId) {
    return !works(nodeId) || map.node(nodeId).draining();
  }

  private void checkZones(Replicated what, String from, String to, Step step) {
    assertThat(zonesOf(ProjectedLayout.nodesAfter(what, from, to)))
        .as("zones after %s", step)
        .isGreaterThanOrEqualTo(zonesOf(ProjectedLayout.nodesOf(what)));
  }

  long zonesOf(Set<String> nodeIds) {
    return nodeIds.stream().map(id -> zones.getOrDefault(id, "")).distinct().count();
  }

  private boolean works(String nodeId) {
    return !down.contains(nodeId) && !broken.contains(nodeId);
  }

  private static List<String> voters(Group group) {
    return group.replicas().stream()
        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
        .map(ReplicaRef::nodeId)
        .toList();
  }

  private boolean hasQuorum(long number) {
    List<String> voters = voters(Objects.requireNonNull(map.group(number)));
    return 2 * voters.stream().filter(this::works).count() > voters.size();
  }

  private void changeMembers(Group group) {
    if (!hasQuorum(group.number())) {
      return;
    }
    if (group.withdrawing()) {
      map = Membership.halted(map, group, Set.copyOf(voters(group)));
      return;
    }
    long bytes = map.shardsOf(group.number()).stream().mapToLong(data::bytes).sum();
    for (ReplicaRef learner : group.learners()) {
      String copy = group.number() + " " + learner.nodeId();
      if (down.contains(learner.nodeId())
          || copying.merge(copy, COPIED_PER_SECOND * tick.toSeconds(), Long::sum) < bytes) {
        return;
      }
      copying.remove(copy);
      copiedBytes += bytes;
    }
    map = Membership.settled(map, group, group.wanted());
  }

  /** Splits, merges and handovers take less than a round. */
  private void endShortOperations() {
    long version = 0;
    while (version != map.version()) {
      version = map.version();
      for (Handover handover : map.handovers()) {
        if (hasQuorum(handover.from()) && hasQuorum(handover.to())) {
          map = Handovers.done(map, handover, 1, 1);
        }
      }
      for (Shard shard : map.splitting()) {
        if (hasQuorum(shard.groupNumber()) && map.handover(shard.shardId()) == null) {
          data.split(shard);
          map = Splitting.done(map, shard.shardId());
        }
      }
      for (Merge merge : map.merges()) {
        long group = Objects.requireNonNull(map.byId(merge.left())).groupNumber();
        if (hasQuorum(group) && map.dueMerges(group).contains(merge)) {
          data.merge(merge);
          map = Merging.done(map, merge);
        }
      }
    }
  }

  private PlacementStatistics statistics() {
    Map<String, Long> held = capacities.isEmpty() ? Map.of() : bytesByNode();
    Map<String, NodeStatistics> nodes = new HashMap<>();
    for (NodeInfo node : map.nodes()) {
      String id = node.nodeId();
      long free = capacities.getOrDefault(id, Long.MAX_VALUE) - held.getOrDefault(id, 0L);
      if (!down.contains(id)) {
        nodes.put(
            id,
            new NodeStatistics(
                zones.getOrDefault(id, ""),
                processors,
                true,
                free <= 0,
                false,
                LeaderRank.FIT,
                Math.max(0, free)));
      }
    }
    Set<String> full = new HashSet<>(nodes.keySet());
    full.removeIf(id -> !nodes.get(id).full());
    Map<Long, GroupStatistics> groups = new HashMap<>();
    Map<Long, ShardStatistics> shards = new HashMap<>();
    leaders.keySet().removeIf(number -> map.group(number) == null || !hasQuorum(number));
    for (Group group : map.groups()) {
      if (hasQuorum(group.number())) {
        groups.put(group.number(), elect(group, full));
        for (Shard shard : map.shardsOf(group.number())) {
          if (shard.shardId() != ShardMap.META_SHARD_ID) {
            shards.put(shard.shardId(), data.statistics(shard, settings));
          }
        }
      }
    }
    return new PlacementStatistics(nanos, nodes, groups, shards);
  }

  private GroupStatistics elect(Group group, Set<String> full) {
    List<String> working = voters(group).stream().filter(this::works).toList();
    String leader = leaders.get(group.number());
    if (leader == null || !working.contains(leader)) {
      leader = working.get(random.nextInt(working.size()));
      leaders.put(group.number(), leader);
    }
    return new GroupStatistics(
        leader,
        working.size() == group.replicas().size() && working.stream().noneMatch(full::contains),
        Set.copyOf(working));
  }

  /** Of the nodes that work and are not drained. */
  Map<String, Long> bytesByNode() {
    Map<String, Long> bytes = new TreeMap<>();
    live().forEach(id -> bytes.put(id, 0L));
    for (Group group : map.groups()) {
      long sum = map.shardsOf(group.number()).stream().mapToLong(data::bytes).sum();
      voters(group).forEach(id -> bytes.computeIfPresent(id, (same, before) -> before + sum));
    }
    return bytes;
  }

  Set<String> live() {
    return map.nodes().stream()
        .map(NodeInfo::nodeId)
        .filter(id -> !isUnusable(id))
        .collect(Collectors.toSet());
  }

  /** Every group has all its replicas on live nodes, in as many zones as there are. */
  void assertReplicated(int replicas) {
    Set<String> live = live();
    for (Group group : map.groups()) {
      Set<String> nodes = ProjectedLayout.nodesOf(group);
      assertThat(group.changing()).as("%s is changing", group).isFalse();
      assertThat(nodes).as("%s", group).hasSize(replicas).isSubsetOf(live);
      assertThat(zonesOf(nodes)).as("%s", group).isEqualTo(Math.min(replicas, zonesOf(live)));
    }
  }
}
