package io.silkkv.node.observe.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.observe.health.WriteRefusals.Refused;
import io.silkkv.node.platform.disk.ReadTimes;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.HealthStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges that hear each other, in virtual time and with random noise. */
class SlowNodeDetectorTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private final List<Node> nodes = new ArrayList<>();
  private final Set<String> everMarked = new TreeSet<>();
  private RandomGenerator random;
  private long now;
  private Node a;
  private Node b;
  private Node c;

  private final class Node {
    final String id;
    final SlowNodeDetector judge;
    final Map<String, Integer> delays = new HashMap<>();
    final Set<String> unreachable = new TreeSet<>();

    /** Stands in for the view: the rounds in a row in which it has not heard each node. */
    final Map<String, Integer> unheard = new HashMap<>();

    HealthSample.Load load = HealthSample.Load.LIGHT;
    DelayReport report = DelayReport.getDefaultInstance();
    int zone;
    boolean leads;
    Refused refused = Refused.NONE;
    String hang = "";

    /** How long the node's own event loops hold up a round trip, in two turns. */
    int loopMillis;

    Node(String id, int floorMillis) {
      this.id = id;
      this.judge = new SlowNodeDetector(id, floorMillis);
    }

    int delay(String kind) {
      return (int) (delays.getOrDefault(kind, 0) * random.nextDouble(0.8, 1.2)) + random.nextInt(3);
    }

    void round() {

      int cpu = delay("cpu");
      for (Node other : nodes) {
        if (!unreachable.contains(other.id) && !other.unreachable.contains(id)) {
          int link = delay("network") + other.delay("network") + (zone == other.zone ? 0 : 60);
          judge.heard(
              other.id,
              other.report,
              link + cpu + other.delay("cpu") + loopMillis + other.loopMillis);
          unheard.remove(other.id);
        } else if (unheard.merge(other.id, 1, Integer::sum) >= 6) {
          judge.silent(other.id);
        }
      }
      int disk = delay("disk") + cpu;
      int probe = disk + delay("probe");
      report =
          judge.judge(
              now,
              new HealthSample(
                  cpu,
                  2 * cpu,
                  2 * cpu + loopMillis / 2,
                  disk,
                  probe,
                  probe > 2_000,
                  ReadTimes.Statistics.NONE,
                  load,
                  hang,
                  Map.of(1L, new WriteRefusals.State(leads, refused))));
    }

    void uses(double cpus, double allowed, boolean overloaded) {
      boolean process = cpus >= Math.max(0.5, allowed / 4);
      load = new HealthSample.Load(false, process, false, overloaded, cpus, allowed);
    }

    HealthStatus health() {
      return report.getHealth();
    }
  }

  @BeforeEach
  void threeWarmNodes() {
    random = seeded.random();
    now = random.nextLong();
    start(3, 20);
    run(15);
  }

  private void start(int count, int floorMillis) {
    nodes.clear();
    for (int i = 0; i < count; i++) {
      nodes.add(random.nextInt(i + 1), new Node("n" + i, floorMillis));
    }
    for (Node node : nodes) {
      node.judge.compareWith(
          nodes.stream().map(n -> n.id).filter(id -> !id.equals(node.id)).toList());
    }
    a = nodes.get(0);
    b = nodes.get(1);
    c = nodes.get(2);
  }

  private void run(double seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      now += SlowNodeDetector.PERIOD.toNanos();
      nodes.forEach(Node::round);
      everMarked.addAll(marked());
      assertThat(2 * marked().size()).isLessThanOrEqualTo(nodes.size());
    }
  }

  private List<String> marked() {
    return nodes.stream().filter(n -> !n.health().getSlow().isEmpty()).map(n -> n.id).toList();
  }

  private void suffer(Node node, String kind, int millis, double seconds) {
    node.delays.put(kind, millis);
    run(seconds);
    node.delays.clear();
  }

  @ParameterizedTest
  @CsvSource({"cpu", "disk", "network"})
  void aSteadilySlowNodeIsMarkedSoonAndUntilItHasBeenHealthyForAWhile(String reason) {
    suffer(a, reason, 60, 2.5);
    assertThat(a.health().getSlow()).isEqualTo(reason);
    suffer(a, reason, 60, 100);
    run(29);
    assertThat(a.health().getSlow()).isEqualTo(reason);
    run(16);
    assertThat(a.health()).isEqualTo(HealthStatus.getDefaultInstance());
    assertThat(everMarked).containsExactly(a.id);
  }

  @ParameterizedTest
  @CsvSource({"cpu", "disk", "network"})
  void burstsCountButRareHiccupsDoNot(String reason) {
    for (int i = 0; i < 10; i++) {
      suffer(a, reason, 900, 1);
      run(15);
    }
    assertThat(everMarked).isEmpty();
    for (int i = 0; i < 5; i++) {
      suffer(a, reason, 200, 0.5);
      run(2);
    }
    assertThat(a.health().getSlow()).isEqualTo(reason);
    assertThat(a.health().getDetail()).contains("in fits");
  }

  @ParameterizedTest
  @CsvSource({"cpu,100", "disk,100", "network,100"})
  void aSlowMajorityIsNotMarked(String reason, int millis) {
    a.delays.put(reason, millis);
    b.delays.put(reason, millis);
    run(60);
    suffer(c, reason, millis, 60);
    assertThat(everMarked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"cpu,70", "disk,1000", "network,150"})
  void delaysThatANodesOwnLoadExplainsDoNotCount(String reason, int millis) {
    a.load = new HealthSample.Load(true, true, true, false, 0.5, 1);
    suffer(a, reason, millis, 60);
    assertThat(everMarked).isEmpty();
  }

  private void allowAll(double cpus) {
    nodes.forEach(node -> node.uses(cpus / 20, cpus, false));
    run(5);
  }

  @ParameterizedTest
  @CsvSource({"0.15,0.15,false", "0.15,0.05,true", "1,1,false", "8,2.5,true"})
  void aNodeThatRunsOutOfTheCpusThatAllHaveIsNotMarked(
      double allowed, double used, boolean overloaded) {
    allowAll(allowed);
    a.uses(used, allowed, overloaded);
    a.loopMillis = 1_500;
    a.delays.put("disk", 600);
    suffer(a, "cpu", 150, 60);
    a.uses(0, allowed, false);
    run(1.5);
    a.loopMillis = 0;
    run(30);
    assertThat(everMarked).isEmpty();
    assertThat(nodes).noneMatch(node -> node.health().getProbation());
  }

  @Test
  void aQuotaForAllMarksNobodyThoughItsNewsComesLate() {
    allowAll(2);
    a.uses(0.15, 0.15, false);
    suffer(a, "cpu", 300, 1.5);
    b.uses(0.05, 0.15, false);
    c.uses(0.05, 0.15, false);
    suffer(a, "cpu", 300, 60);
    assertThat(everMarked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.15,0.15", "2,0.4", "64,12"})
  void aNodeWithASmallerQuotaOrAStarvedOneIsMarkedEvenIfItIsOverloaded(
      double allowed, double used) {
    allowAll(Math.max(2, allowed));
    a.uses(used, allowed, true);
    suffer(a, "cpu", 150, 8);
    assertThat(a.health().getSlow()).isEqualTo("cpu");
  }

  @Test
  void aNodeThatUsesUpASmallQuotaStillFindsItsHungDisk() {
    allowAll(0.15);
    a.uses(0.15, 0.15, false);
    run(10);

    suffer(a, "probe", 5_000, 2);
    assertThat(a.health().getSlow()).isEqualTo("disk");
  }

  @ParameterizedTest
  @CsvSource({"60", "400", "3000"})
  void busyEventLoopsOfALargeMachineMarkNobodyThoughTheOverloadIsKnownLate(int loopMillis) {
    allowAll(64);
    a.uses(2, 64, false);
    a.loopMillis = loopMillis;
    run(3);
    a.uses(2, 64, true);
    run(60);
    assertThat(everMarked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.6,0", "3,0", "3,40"})
  void aSlowLinkThatOverloadsALargeMachineIsNotTakenForBusyEventLoops(double used, int loopMillis) {
    allowAll(64);
    a.uses(used, 64, true);
    a.loopMillis = loopMillis;
    suffer(a, "network", 400, 4);
    assertThat(a.health().getSlow()).isEqualTo("network");
  }

  @ParameterizedTest
  @CsvSource({"disk,0.1", "disk,2", "network,0.1"})
  void aFaultThatOverloadsANodeIsStillFound(String reason, double used) {
    allowAll(2);
    a.uses(used, 2, true);
    suffer(a, reason, 300, 4);
    assertThat(a.health().getSlow()).isEqualTo(reason);
  }

  @Test
  void silenceBetweenAnOverloadedNodeAndAnotherIsACutOnlyIfItOutlastsTheOverload() {
    a.uses(1, 1, true);
    run(1);
    a.unreachable.add(b.id);
    run(30);
    assertThat(nodes).noneMatch(node -> node.health().getProbation());

    a.uses(0, 1, false);
    run(4);
    assertThat(b.health().getCutOffFromList()).containsExactly(a.id);
    a.uses(1, 1, true);
    run(60);
    assertThat(a.health().getCutOffFromList()).containsExactly(b.id);
    assertThat(b.health().getCutOffFromList()).containsExactly(a.id);
  }

  @ParameterizedTest
  @CsvSource({"cpu", "disk", "network"})
  void slownessThatFollowsTheLeadershipMovesItOnlyOnce(String reason) {
    suffer(a, reason, 120, 3);
    for (int peak = 0; peak < 20; peak++) {
      suffer(b, reason, 120, 60);
      assertThat(b.health().getProbation()).isFalse();
      run(60);
    }
    assertThat(everMarked).containsExactly(a.id);
    suffer(b, reason, 1_200, 3);
    assertThat(marked()).containsExactly(b.id);
  }

  @Test
  void aRecoveredNodeLeavesItsMarkToTheNextButStaysOnProbation() {
    suffer(a, "disk", 50, 30);
    suffer(b, "disk", 50, 5);
    assertThat(marked()).containsExactly(b.id);
    assertThat(a.health().getProbation()).isTrue();
  }

  @Test
  void aSlowDataVolumeCountsBesideAQuickLog() {
    suffer(a, "probe", 200, 6);
    assertThat(a.health().getSlow()).isEqualTo("disk");
  }

  @Test
  void aFaultOfAllDisksMarksNobodyThoughItsNewsComesLate() {
    suffer(a, "disk", 300, 1);
    run(5);
    suffer(a, "disk", 300, 0.5);
    nodes.forEach(node -> node.delays.put("disk", 300));
    run(30);
    assertThat(everMarked).isEmpty();
  }

  @Test
  void threeLongBurstsAreEnough() {
    for (int i = 0; i < 3; i++) {
      run(5);
      suffer(a, "disk", 600, 0.5);
    }
    run(1.5);
    assertThat(marked()).containsExactly(a.id);
  }

  @Test
  void theLimitOfTheDiskHoldsAmongNodesThatDoNotReport() {
    a.unreachable.addAll(List.of(b.id, c.id));
    suffer(a, "disk", 5_000, 3);
    assertThat(marked()).containsExactly(a.id);
  }

  private void refuse(Node leader, Refused refused, double seconds) {
    for (Node node : nodes) {
      node.leads = node.equals(leader);
      node.refused = node.leads ? refused : Refused.NONE;
    }
    run(seconds);
  }

  @Test
  void aLeaderThatAloneRefusesForSecondsIsMarkedUntilItWouldTakeWritesAgain() {
    refuse(a, Refused.SOME, 2.5);
    assertThat(everMarked).isEmpty();
    run(0.5);
    assertThat(a.health().getSlow()).isEqualTo("writes");
    assertThat(a.judge.problem()).isEmpty();

    a.leads = false;
    run(100);
    assertThat(marked()).containsExactly(a.id);
    a.refused = Refused.NONE;
    run(36);
    assertThat(marked()).isEmpty();
  }

  @Test
  void briefRefusalsMarkNobody() {
    for (int i = 0; i < 50; i++) {
      refuse(a, Refused.ALL, 2);
      refuse(a, Refused.NONE, 3);
    }
    assertThat(everMarked).isEmpty();
  }

  @Test
  void briefRefusalsForHalfOfTheTimeDo() {
    for (int i = 0; i < 5; i++) {
      refuse(a, Refused.ALL, 1);
      refuse(a, Refused.NONE, 1);
    }
    assertThat(marked()).containsExactly(a.id);
  }

  @Test
  void refusalsOfAllReplicasMarkNobody() {
    a.leads = true;
    for (Refused refused : Refused.values()) {
      nodes.forEach(node -> node.refused = refused);
      run(60);
      assertThat(nodes).noneMatch(node -> node.health().getOutlier());
      assertThat(nodes).allMatch(node -> node.judge.problem().isEmpty());
    }
    assertThat(everMarked).isEmpty();
  }

  @Test
  void refusalsThatFollowTheLeadershipMoveItOnceUnlessTheyAreTotal() {
    refuse(a, Refused.SOME, 4);
    refuse(b, Refused.SOME, 1_800);
    assertThat(everMarked).containsExactly(a.id);
    assertThat(b.health().getOutlier()).isFalse();

    refuse(b, Refused.ALL, 10);
    assertThat(marked()).containsExactly(b.id);
    assertThat(b.judge.problem()).contains("flushes or compactions are behind");
  }

  @Test
  void aFollowerThatIsBehindGetsNoLeadershipButNoMarkEither() {
    a.leads = true;
    b.refused = Refused.SOME;
    run(60);
    assertThat(b.health().getProbation()).isTrue();
    assertThat(everMarked).isEmpty();
  }

  @Test
  void aHangingCallIsAProblemUnlessAllNodesHaveOne() {
    for (Node node : nodes) {
      node.hang = "the fsync of 7.sst";
      node.delays.put("probe", 5_000);
    }
    run(20);
    assertThat(nodes).allMatch(node -> node.judge.problem().isEmpty());

    b.hang = "";
    b.delays.clear();
    run(4);
    assertThat(a.judge.problem()).isEqualTo("the fsync of 7.sst");
  }

  @Test
  void aColdProcessIsNotJudged() {
    start(3, 20);
    suffer(a, "cpu", 300, 10);
    run(20);
    assertThat(everMarked).isEmpty();
  }

  @Test
  void withoutComparisonOnlyTheLimitOfTheDiskCounts() {
    start(3, 0);
    suffer(a, "disk", 500, 60);
    assertThat(everMarked).isEmpty();
    suffer(a, "disk", 5_000, 0.5);
    assertThat(a.health().getSlow()).isEqualTo("disk");
  }

  @Test
  void distantZonesAreNoFault() {
    start(5, 20);
    nodes.forEach(node -> node.zone = nodes.indexOf(node) / 2);
    run(60);
    assertThat(everMarked).isEmpty();
  }

  @Test
  void aDistantMinorityIsMarkedUnlessTheFloorIsAboveItsRoundTrip() {
    start(3, 120);
    a.zone = 1;
    run(60);
    assertThat(everMarked).isEmpty();

    start(3, 20);
    a.zone = 1;
    run(60);
    assertThat(marked()).containsExactly(a.id);
  }

  @Test
  void bothEndsNameACutLinkButNobodyADeadNode() {
    a.unreachable.addAll(List.of(b.id, c.id));
    run(20);
    assertThat(nodes).allMatch(node -> node.health().getCutOffFromCount() == 0);
    assertThat(nodes).filteredOn(node -> node.health().getProbation()).containsExactly(a);
    a.unreachable.remove(c.id);
    run(4);
    assertThat(a.health().getCutOffFromList()).containsExactly(b.id);
    assertThat(b.health().getCutOffFromList()).containsExactly(a.id);
    a.unreachable.clear();
    run(3);
    assertThat(a.health()).isEqualTo(HealthStatus.newBuilder().setProbation(true).build());
    assertThat(everMarked).isEmpty();
  }

  @Test
  void anAbdicationKeepsLeadsAwayForAWhile() {
    a.judge.abdicated(now);
    run(29);
    assertThat(a.health().getProbation()).isTrue();
    run(1);
    assertThat(a.health().getProbation()).isFalse();
    assertThat(a.judge.isSuspect()).isFalse();
  }

  @Test
  void aFlappingNodeGetsNoLeadsUntilItHasBeenCalmForAWhile() {
    run(5);
    for (int flap = 0; flap < 30; flap++) {
      a.unreachable.addAll(List.of(b.id, c.id));
      run(0.5);
      a.unreachable.clear();
      run(2);
      assertThat(a.health().getProbation()).isTrue();
      assertThat(b.health().getProbation()).isFalse();
    }
    run(28);
    assertThat(a.health().getProbation()).isFalse();
  }

  @Test
  void randomFaultsNeverMarkAMajorityAndLeaveNoTrace() {
    start(random.nextInt(3, 8), 20);
    for (int i = 0; i < 100; i++) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      node.delays.clear();
      node.delays.put(Verdicts.REASONS.get(random.nextInt(3)), 1 << random.nextInt(13));
      run(random.nextInt(10));
    }
    nodes.forEach(node -> node.delays.clear());
    run(1_000);
    assertThat(nodes).noneMatch(node -> node.health().getProbation());
  }
}
