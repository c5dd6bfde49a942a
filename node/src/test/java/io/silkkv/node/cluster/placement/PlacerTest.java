package io.silkkv.node.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.GroupStatistics;
import io.silkkv.router.placement.Plan;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacedNode;
import io.silkkv.v1.PlacementNote;
import io.silkkv.v1.PlacementStep;
import io.silkkv.v1.ReplicaFigures;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Four nodes, of which n1 to n3 hold the only shard and n1 leads. Nothing that begins ends. */
class PlacerTest {
  private final Set<String> up = new TreeSet<>(Set.of("n1", "n2", "n3", "n4"));
  private final Map<String, GetFiguresResponse.Builder> said = new HashMap<>();
  private final List<String> events = new ArrayList<>();
  private final List<String> nodeEvents = new ArrayList<>();
  private CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);
  private long now;
  private long term = 1;
  private String self = "n1";

  /** The node whose disk is nearly full; empty for none. */
  private String tight = "";

  private ShardMap map =
      Membership.join(
          ShardMap.initial(new UUID(1, 0), List.of(node(1), node(2), node(3)), List.of()), node(4));

  private boolean viewFindsSilence;

  private final Placer placer =
      new Placer(
          (node, what) -> answers.thenApply(none -> Optional.of(says(node.nodeId()).build())),
          new Journal(
              (kind, shardId, details) -> {
                if (kind.equals("placement")) {
                  events.add(details.get("action"));
                } else {
                  nodeEvents.add(kind + " " + details.get("node"));
                }
              },
              InstantSource.fixed(Instant.EPOCH)),
          _ -> OptionalLong.empty(),
          _ -> viewFindsSilence,
          Duration.ofDays(1),
          0,
          () -> now);

  private static NodeInfo node(int number) {
    return new NodeInfo("n" + number, "h:" + number, "h:1" + number, "h:2" + number);
  }

  private GetFiguresResponse.Builder says(String nodeId) {
    return said.computeIfAbsent(nodeId, id -> GetFiguresResponse.newBuilder());
  }

  private Plan plan() {
    now += TimeUnit.SECONDS.toNanos(1);
    Map<String, NodeStatus> statuses = new HashMap<>();
    for (String nodeId : up) {
      statuses.put(
          nodeId,
          NodeStatus.newBuilder()
              .setReady(true)
              .setDisk(disk(nodeId))
              .setSupportedFeatureLevel(FeatureLevel.CURRENT)
              .build());
    }
    GroupStatistics led = new GroupStatistics("n1", up.size() == 4, Set.copyOf(up));
    return placer.plan(map, new Placer.Seen(self, term, statuses, Map.of(1L, led, 2L, led)));
  }

  private DiskStatus.Builder disk(String nodeId) {
    long free = nodeId.equals(tight) ? 10 << 20 : 90L << 30;
    return DiskStatus.newBuilder().setTotalBytes(100L << 30).setFreeBytes(free);
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      Plan plan = plan();
      map = plan.next();
      placer.accepted(plan);
    }
  }

  @Test
  void aDeadNodeIsReplacedOnlyByACoordinatorThatWatchedAllTheTime() {
    up.remove("n3");
    run(500);
    term++;
    run(500);
    assertThat(events).isEmpty();
    assertThat(placer.report(false).getNodes(2).getSilentMillis()).isEqualTo(999_000);

    run(110);
    assertThat(events).contains("move group 1 from n3 to n4");
    assertThat(placer.report(false).getUnderWayList())
        .isNotEmpty()
        .allSatisfy(step -> assertThat(step.getReason()).contains("n3"));
  }

  @Test
  void nothingIsPlacedBeforeTheNodesHaveToldTheirSettings() {
    var given = Map.of("placement.automatic", "false", "cluster.replicas", "4");
    ClusterSettings first = new ClusterSettings(given).founding(up);
    map = map.withPolicy(first.storedIn(map.policy()).withReplicas(4));
    up.forEach(node -> says(node).putAllSettings(given));
    answers = new CompletableFuture<>();
    run(100);
    answers.complete(null);
    run(100);
    up.remove("n2");
    term++;
    run(1000);

    assertThat(events).isEmpty();
    assertThat(map.policy().settings()).containsEntry("placement.automatic", "false");
    assertThat(placer.report(false).getPlannedList()).isNotEmpty();
  }

  @Test
  void aNodeThatFallsSilentAndReturnsIsAnEventEachAndAPauseIsNone() {
    for (int seconds : new int[] {1, 20}) {
      run(5);
      assertThat(nodeEvents).isEmpty();
      up.remove("n3");
      viewFindsSilence = seconds > 3;
      run(seconds);
      up.add("n3");
    }
    run(5);

    assertThat(nodeEvents).containsExactly("node_down n3", "node_up n3");
  }

  @Test
  void aDeposedCoordinatorSaysNothingOfOtherNodes() {
    run(1);
    self = "";
    up.remove("n3");
    run(20);

    assertThat(nodeEvents).isEmpty();
  }

  @Test
  void aRestartedCoordinatorLearnsFromTheOthersWhoHeardASilentNodeLast() {
    up.remove("n3");
    says("n2")
        .addSightingsBuilder()
        .setNodeId("n3")
        .setWitness("n4")
        .setRound(9)
        .setMillisAgo(132_000);
    run(2);

    assertThat(placer.report(false).getNodes(2))
        .returns(133_000L, PlacedNode::getSilentMillis)
        .returns("n4", PlacedNode::getLastHeardBy);
  }

  @ParameterizedTest
  @CsvSource({"placement.automatic=true, 600", "placement.rest-millis=90s, 90"})
  void aMovedShardRestsBeforeItIsMovedAgain(String setting, int seconds) {
    var given = ClusterSettings.givenIn(Configs.with(setting)).texts();
    up.forEach(node -> says(node).putAllSettings(given));
    says("n1")
        .addReplicasBuilder()
        .setShardId(2)
        .setRangeVersion(map.shards().get(0).epoch().rangeVersion())
        .setBytes(256 << 20);
    run(5);
    tight = "n3";
    // The map stays as it is, so the reason for a move does too.
    List<Integer> moves = new ArrayList<>();
    for (int second = 0; second < 1_000 && moves.size() < 2; second++) {
      Plan plan = plan();
      placer.accepted(plan);
      if (!plan.steps().isEmpty()) {
        moves.add(second);
      }
    }
    assertThat(moves).as("%s", events).hasSize(2);
    assertThat(moves.get(1) - moves.get(0)).isEqualTo(seconds);
  }

  @Test
  void aDisputeIsShownAndChangesNothing() {
    says("n1").putSettings("cluster.replicas", "1");
    run(100);

    assertThat(events).isEmpty();
    assertThat(placer.report(false).getNotesList())
        .filteredOn(PlacementNote::getImportant)
        .singleElement()
        .satisfies(note -> assertThat(note.getText()).contains("stays 3", "1 on n1"));
  }

  @Test
  void aNodeThatOmitsItsZoneStaysInIt() {
    says("n1").setZone("a");
    run(5);
    says("n1").clearZone();
    run(5);

    assertThat(map.node("n1").zone()).isEqualTo("a");
  }

  @Test
  void statisticsOfAnotherRangeSplitNothingAndALostPlanLeavesNoTrace() {
    long version = map.shards().get(0).epoch().rangeVersion();

    ReplicaFigures.Builder statistics =
        says("n1")
            .addReplicasBuilder()
            .setShardId(2)
            .setRangeVersion(version + 1)
            .setBytes(1L << 30)
            .addKeysBySize(ByteString.copyFromUtf8("m"));
    run(10);
    assertThat(placer.report(true).getShards(0).getMeasured()).isFalse();

    statistics.setRangeVersion(version);
    now += TimeUnit.MINUTES.toNanos(1);
    assertThat(plan().steps()).hasSize(1);
    assertThat(events).isEmpty();
    run(1);
    assertThat(placer.report(true).getUnderWayList())
        .extracting(PlacementStep::getKind)
        .containsExactly("split");
    assertThat(events).hasSize(1);
  }
}
