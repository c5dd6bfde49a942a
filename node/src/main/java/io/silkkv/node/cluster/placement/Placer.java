package io.silkkv.node.cluster.placement;

import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.GroupStatistics;
import io.silkkv.router.placement.NodeStatistics;
import io.silkkv.router.placement.Placement;
import io.silkkv.router.placement.PlacementSettings;
import io.silkkv.router.placement.PlacementStatistics;
import io.silkkv.router.placement.Plan;
import io.silkkv.router.placement.PlannerState;
import io.silkkv.router.placement.Step;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Sighting;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the planner, and keeps its memory from one round of the coordinator to the next. One round
 * at a time plans and tells the outcome; any thread may ask for a report.
 */
public final class Placer {
  private final StatisticsPolls polls;
  private final Journal journal;
  private final NodeLiveness liveness;
  private final Duration leaderCalm;
  private final int configuredGroups;
  private final LongSupplier nanoTime;

  /** Null while this node does not coordinate. */
  private volatile @Nullable PlacementRound last;

  // Below: used by one round at a time.
  private PlannerState memory = PlannerState.NONE;
  private long term;
  private long watchingSince;

  /**
   * What a status snapshot found.
   *
   * @param self this node; empty if the snapshot shows that it has been deposed
   * @param metaTerm the Raft term in which this node leads the meta shard
   * @param statuses of the nodes that answered
   * @param groups those that have a leader
   */
  public record Seen(
      String self,
      long metaTerm,
      Map<String, NodeStatus> statuses,
      Map<Long, GroupStatistics> groups) {}

  /**
   * @param heardAt when this node has last heard another; must not wait
   * @param isSilent the verdict of this node's view of the cluster; must not wait
   * @param leaderCalm how long leaders must have stayed before one is moved for balance
   * @param configuredGroups the wanted number of data groups; 0 to follow the hardware
   */
  public Placer(
      StatisticsPolls.Source source,
      Journal journal,
      Function<String, OptionalLong> heardAt,
      Predicate<String> isSilent,
      Duration leaderCalm,
      int configuredGroups,
      LongSupplier nanoTime) {
    this.liveness = new NodeLiveness(journal, heardAt, isSilent, nanoTime);
    this.polls =
        new StatisticsPolls((node, what) -> source.statistics(node, what).thenApply(this::learn));
    this.journal = journal;
    this.leaderCalm = leaderCalm;
    this.configuredGroups = configuredGroups;
    this.nanoTime = nanoTime;
  }

  /** The next steps. Its map also holds the settings that the nodes agree on. */
  public Plan plan(ShardMap map, Seen seen) {
    long now = nanoTime.getAsLong();
    if (last == null || seen.metaTerm != term) {
      // What it saw in an earlier term says nothing about the time in between.
      memory = PlannerState.NONE;
      term = seen.metaTerm;
      watchingSince = now;
    }
    Map<String, Sighting> silences =
        seen.self.isEmpty()
            ? Map.of()
            : liveness.take(seen.self, term, members(map), seen.statuses.keySet());
    ClusterSettings stored = new ClusterSettings(map.policy().settings());
    ClusterStatistics measurements = polls.poll(map, seen.statuses.keySet(), question(stored), now);
    ClusterSettings.Agreement agreement = stored.hear(given(measurements, seen), members(map));
    PlacementSettings settings =
        settings(agreement.settings(), polls.hasAsked(seen.statuses.keySet()));
    PlacementStatistics statistics =
        new PlacementStatistics(
            now, nodes(map, seen, measurements), seen.groups, measurements.shards());
    Plan plan = Placement.plan(with(map, agreement.settings()), statistics, settings, memory);
    last =
        new PlacementRound(
            plan,
            statistics,
            settings,
            agreement,
            measurements,
            seen.statuses,
            silences,
            Duration.ofNanos(now - watchingSince));
    return plan;
  }

  /** How often the statistics of the nodes are renewed; zero before the first plan. */
  public Duration period() {
    PlacementRound round = last;
    return Duration.ofNanos(
        round == null ? 0 : StatisticsPolls.periodNanos(round.settings().window().toMillis()));
  }

  /** The map of the last plan is in force. Otherwise the next round plans as if it had not been. */
  public void accepted(Plan plan) {
    memory = plan.memory();
    plan.steps().stream()
        .filter(step -> !(step instanceof Step.TransferLeadership))
        .forEach(this::taken);
    journal.retain(plan.next());
  }

  /** A step was taken. May be called from any thread. */
  public void taken(Step step) {
    journal.add(StepMessages.of(step));
  }

  /** This node does not coordinate now. */
  public void resign() {
    last = null;
  }

  /** What the last round saw and did; null when this node does not coordinate. */
  public @Nullable PlacementReport report(boolean withShards) {
    PlacementRound round = last;
    return round == null ? null : new Explanation(round, journal).report(withShards);
  }

  /** Also of use where this node does not coordinate. */
  public NodeLiveness liveness() {
    return liveness;
  }

  /** The plan of the last round; empty when this node does not coordinate. */
  public Optional<Plan> lastPlan() {
    return Optional.ofNullable(last).map(PlacementRound::plan);
  }

  public Journal journal() {
    return journal;
  }

  private Optional<GetFiguresResponse> learn(Optional<GetFiguresResponse> answer) {
    answer.ifPresent(said -> liveness.learn(said.getSightingsList()));
    return answer;
  }

  private GetFiguresRequest question(ClusterSettings settings) {
    return GetFiguresRequest.newBuilder()
        .setWindowMillis(settings.get(Setting.PLACEMENT_WINDOW_MILLIS))
        // Early, so that the keys are there when the limit is reached.
        .setKeysFromBytes(settings.get(Setting.PLACEMENT_SPLIT_BYTES) / 10 * 9)
        .setKeysFromCallsPerSecond(settings.get(Setting.PLACEMENT_SPLIT_LOAD))
        .addAllSightings(liveness.sightings())
        .build();
  }

  /** No node's settings count until all that are up have spoken: the quickest must not decide. */
  private static Map<String, ClusterSettings> given(ClusterStatistics measurements, Seen seen) {
    Map<String, ClusterSettings> given = new HashMap<>();
    measurements
        .byNode()
        .forEach((nodeId, said) -> given.put(nodeId, new ClusterSettings(said.getSettingsMap())));
    return given.keySet().containsAll(seen.statuses.keySet()) ? given : Map.of();
  }

  private static ShardMap with(ShardMap map, ClusterSettings settings) {
    return settings.texts().equals(map.policy().settings())
        ? map
        : map.withPolicy(settings.storedIn(map.policy()));
  }

  private static Set<String> members(ShardMap map) {
    return map.nodes().stream().map(NodeInfo::nodeId).collect(Collectors.toSet());
  }

  /** Nothing is placed before each node could tell its zone and its settings. */
  private PlacementSettings settings(ClusterSettings cluster, boolean allAsked) {
    return new PlacementSettings(
        allAsked && !cluster.awaitsFounders() && cluster.get(Setting.PLACEMENT_AUTOMATIC),
        cluster.get(Setting.PLACEMENT_SPLIT_BYTES),
        cluster.get(Setting.PLACEMENT_SPLIT_LOAD),
        Duration.ofMillis(cluster.get(Setting.PLACEMENT_DEAD_AFTER_MILLIS)),
        Duration.ofMillis(cluster.get(Setting.PLACEMENT_WINDOW_MILLIS)),
        Duration.ofMillis(cluster.get(Setting.PLACEMENT_REST_MILLIS)),
        Duration.ofMillis(cluster.get(Setting.PLACEMENT_MERGE_AFTER_MILLIS)),
        leaderCalm,
        configuredGroups,
        cluster.get(Setting.PLACEMENT_MAX_SHARDS));
  }

  private static Map<String, NodeStatistics> nodes(
      ShardMap map, Seen seen, ClusterStatistics measurements) {
    Map<String, NodeStatistics> nodes = new HashMap<>();
    seen.statuses.forEach((nodeId, status) ->
        nodes.put(
            nodeId,
            new NodeStatistics(
                measurements.zone(map.node(nodeId)),
                status.getProcessors(),
                status.getReady(),
                status.getDisk().getFull(),
                Verdicts.isSlowMachine(status),
                Verdicts.rank(status),
                status.getDisk().getTotalBytes() == 0
                    ? Long.MAX_VALUE
                    : Math.max(
                        0,
                        status.getDisk().getFreeBytes() - status.getDisk().getReservedBytes()))));
    return nodes;
  }
}
