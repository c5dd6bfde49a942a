package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.sim.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pulse and its elections on the model, in virtual time. Node n1 leads all groups at first. */
class ElectionsTest {
  private static final List<Long> GROUPS = List.of(2L, 3L, 4L, 5L);

  /** Until a node has forgotten its start. */
  private static final Duration SETTLED = Duration.ofSeconds(25);

  @RegisterExtension final Seeded seeded = new Seeded();

  private final Map<String, Boolean> leases = new HashMap<>();
  private ModelCluster cluster;
  private World world;
  private List<String> nodes;
  private boolean writing;

  private void found(int voters) throws IOException {
    cluster = new ModelCluster(seeded.seed());
    world = cluster.world;
    nodes = IntStream.rangeClosed(1, voters).mapToObj(n -> "n" + n).toList();
    for (String name : nodes) {
      start(name);
    }
    leadFromN1();
    world.every(() -> Duration.ofMillis(100), this::write);
    settle();
  }

  private void settle() {
    writing = false;
    world.run(SETTLED);
    writing = true;
    world.run(Duration.ofSeconds(1));
  }

  private void start(String name) throws IOException {
    ReplicaServer server = cluster.launch(name, RaftSettings.defaults());
    server.leaseWhile(() -> leases.getOrDefault(name, false));
    for (long group : GROUPS) {
      var _ = server.open(new GroupSpec(new UUID(1, group), ModelCluster.peers(nodes)));
    }
  }

  private void leadFromN1() {
    for (long group : GROUPS) {
      var _ = cluster.await(() -> leaders(group).findAny().isPresent());
      while (!cluster.server("n1").group(group).state().ready()) {
        leaders(group)
            .forEach(name -> {
              var _ = cluster.server(name).group(group).transferLeadership("n1");
            });
        world.run(Duration.ofMillis(100));
      }
    }
  }

  private void write() {
    for (long group : writing ? GROUPS : List.<Long>of()) {
      Command put = Command.of(new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v")));
      for (String name : leaders(group).toList()) {
        cluster
            .host(name)
            .run(() -> {
              var _ = cluster.server(name).replica(group).propose(put);
            });
      }
    }
  }

  private Stream<String> living() {
    return nodes.stream().filter(name -> cluster.host(name).isAlive());
  }

  private Stream<String> leaders(long group) {
    return living()
        .filter(name -> cluster.server(name).replica(group).leads())
        .filter(name -> cluster.server(name).group(group).state().ready());
  }

  private boolean othersLead() {
    return GROUPS.stream().allMatch(group -> leaders(group).anyMatch(name -> !name.equals("n1")));
  }

  private long term(long group) {
    return living().mapToLong(name -> cluster.server(name).group(group).term()).max().orElseThrow();
  }

  private long terms() {
    return GROUPS.stream().mapToLong(this::term).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void allGroupsOfAKilledNodeElectTogetherAndShareTheSurvivors(int voters) throws IOException {
    found(voters);
    long before = terms();

    cluster.host("n1").kill();

    // The model notices the end of a process at its next tick of 100 ms.
    assertThat(cluster.await(this::othersLead)).isLessThan(Duration.ofMillis(250));
    world.run(Duration.ofSeconds(5));
    assertThat(terms()).isEqualTo(before + GROUPS.size());
    assertThat(GROUPS.stream().flatMap(this::leaders).distinct().count()).isGreaterThan(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aFrozenLeaderIsReplacedOnceTheLimitHasPassed(int voters) throws IOException {
    found(voters);

    cluster.host("n1").pause(Duration.ofMinutes(1));

    assertThat(cluster.await(this::othersLead))
        .isBetween(Duration.ofMillis(180), Duration.ofMillis(450));
  }

  @Test
  void aPromiseOutlastsItsLeadersProcess() throws IOException {
    leases.put("n1", true);
    found(3);

    cluster.host("n1").kill();

    assertThat(cluster.await(this::othersLead))
        .isBetween(Duration.ofMillis(880), Duration.ofMillis(1_200));
  }

  @Test
  void oneVoterThatIsCutOffRaisesNoTerm() throws IOException {
    found(3);
    long before = terms();

    world.cut("n1", "n2");
    world.cut("n2", "n1");
    world.run(Duration.ofSeconds(10));
    world.mendLinks();
    world.run(Duration.ofSeconds(3));

    assertThat(terms()).isEqualTo(before);
  }

  @Test
  void anOutageOfAllLinksDeposesNobodyThoughTheLeadersComeBackLast() throws IOException {
    found(3);
    long before = terms();

    nodes.forEach(from -> nodes.forEach(to -> world.cut(from, to)));
    world.run(Duration.ofMillis(600));
    world.mendLinks();
    nodes.forEach(peer -> world.cut("n1", peer));
    world.run(Duration.ofMillis(200));
    world.mendLinks();
    world.run(Duration.ofSeconds(3));

    assertThat(terms()).isEqualTo(before);
  }

  @Test
  void aVoteThatIsSplitIsRepeatedAtOnce() throws IOException {
    found(3);
    // Each voter tells its vacancy, and gets one more entry before it hears the other's.
    world.separate("n2", "n3", Duration.ofMillis(60));
    world.separate("n1", "n2", Duration.ofMillis(80));
    world.separate("n1", "n3", Duration.ofMillis(80));
    settle();
    world.every(() -> Duration.ofMillis(10), this::write);
    world.run(Duration.ofMillis(200));
    long before = terms();

    world.refusePulses("n1", Duration.ofSeconds(1));
    world.run(Duration.ofMillis(20));
    cluster.host("n1").kill();

    assertThat(cluster.await(this::othersLead)).isLessThan(Duration.ofMillis(700));
    assertThat(terms()).isGreaterThan(before + GROUPS.size());
  }

  @Test
  void aPauseThatEndsAroundTheLimitLeavesNoGroupWaitingForATimer() throws IOException {
    found(3);
    for (int millis = 190; millis <= 270; millis += 10 * Rounds.stride()) {
      leadFromN1();
      settle();
      long before = terms();

      cluster.host("n1").pause(Duration.ofMillis(millis));
      world.run(Duration.ofMillis(millis + 250));

      for (long group : GROUPS) {
        assertThat(leaders(group).map(name -> cluster.server(name).group(group).term()))
            .as("after %d ms", millis)
            .containsExactly(term(group));
      }
      assertThat(terms()).isLessThanOrEqualTo(before + 2L * GROUPS.size());
    }
  }

  @Test
  void aLeaderThatKeepsPausingIsDeposedOnlyOnce() throws IOException {
    found(3);
    cluster.host("n1").pause(Duration.ofMillis(500));
    world.run(Duration.ofSeconds(2));
    assertThat(othersLead()).isTrue();
    leadFromN1();
    long before = terms();

    for (int pause = 0; pause < 20; pause++) {
      cluster.host("n1").pause(Duration.ofMillis(500));
      world.run(Duration.ofSeconds(2));
    }

    assertThat(terms()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void noLeaseOutlivesItsTermWhileNodesSwitchLeasesAndSuspectWrongly(int voters)
      throws IOException {
    found(voters);
    List<String> stale = new ArrayList<>();
    for (int round = 0; round < Rounds.of(160); round++) {
      leases.put(world.any(nodes), world.random().nextInt(3) > 0);
      strike(leaders(world.any(GROUPS)).findAny().orElse("n1"));
      for (int look = world.random().nextInt(150); look > 0; look--) {
        world.run(Duration.ofMillis(10));
        GROUPS.forEach(group -> findStaleLease(group, stale));
      }
    }
    world.mendLinks();

    assertThat(stale).isEmpty();
    var _ = cluster.await(() -> GROUPS.stream().allMatch(group -> leaders(group).count() == 1));
    assertThat(world.findings()).isEmpty();
  }

  private void strike(String leader) throws IOException {
    String other = world.any(nodes);
    switch (world.random().nextInt(6)) {
      case 0 -> nodes.forEach(peer -> world.cutRaft(peer, leader));
      case 1 -> world.cut(leader, other);
      case 2 -> {
        if (!cluster.host(leader).isPaused()) {
          cluster.host(leader).pause(world.between(150, 1_200));
        }
      }
      case 3 -> {
        cluster.host(other).kill();
        start(other);
      }
      case 4 -> {
        // A firewall that resets connections: the leader lives, and hears of no successor.
        world.mendLinks();
        world.run(Duration.ofSeconds(2));
        String now = leaders(world.any(GROUPS)).findAny().orElse(leader);
        world.refusePulses(now, world.between(50, 500));
        nodes.forEach(peer -> world.cut(peer, now));
        nodes.forEach(peer -> world.cut(now, peer));
      }
      default -> world.mendLinks();
    }
  }

  private void findStaleLease(long group, List<String> stale) {
    Comparator<String> byTerm = Comparator.comparing(n -> cluster.server(n).group(group).term());
    String newest = leaders(group).max(byTerm).orElse("");
    leaders(group)
        .filter(name -> !name.equals(newest) && cluster.server(name).replica(group).holdsLease())
        .forEach(name -> stale.add(name + " in group " + group + " at " + world.now()));
  }
}
