package io.silkkv.node.serve.ready;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fake replica has applied 29 entries. */
class CatchUpTest {
  private final ShardMap map =
      ShardMap.initial(new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of());
  private final ShardMapHolder maps = new ShardMapHolder(map, true);
  private final FakeShard shard = new FakeShard(2);
  private OptionalLong committedAtLeader = OptionalLong.empty();
  private final FakeReplicas replicas = new FakeReplicas().add(shard.on("n1"));
  private final CatchUp catchUp = at("n1", maps);

  private HealthReport.Check checkAfterAPoll() {
    if (catchUp.isDue()) {
      catchUp.poll();
    }
    return catchUp.checks().get(1);
  }

  @Test
  void waitsForALeaderAndForItsAnswer() {
    assertThat(checkAfterAPoll().detail()).isEqualTo("no leader known yet");
    shard.leader = "n2";
    assertThat(checkAfterAPoll().detail()).isEqualTo("waits for leader n2");
    assertThat(catchUp.checks().get(1).passed()).isFalse();
  }

  @Test
  void isBehindUntilWhatTheLeaderHadCommittedIsApplied() {
    shard.founded = true;
    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(35);
    assertThat(checkAfterAPoll().detail()).isEqualTo("applied 29 of 35 log entries");
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).as("the first answer counts").isFalse();
  }

  @Test
  void staysReadyWhenTheLeaderIsLostLater() {
    shard.founded = true;
    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).isTrue();
    shard.leader = null;
    committedAtLeader = OptionalLong.of(100);
    assertThat(checkAfterAPoll().passed()).isTrue();
  }

  @Test
  void aReplicaThatIsAddedAgainCatchesUpAgain() {
    shard.founded = true;
    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).isTrue();
    replicas.remove(shard.on("n1").shardId());
    assertThat(catchUp.isDue()).isTrue();
    catchUp.poll();
    replicas.add(shard.on("n1"));
    committedAtLeader = OptionalLong.of(100);
    assertThat(checkAfterAPoll().passed()).isFalse();
  }

  @Test
  void aLaterVoteBanIsNamedAndNeedsANewAnswerOfTheLeader() {
    shard.founded = true;
    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).isTrue();

    shard.voteBan = "it went back";
    committedAtLeader = OptionalLong.of(35);
    assertThat(checkAfterAPoll().detail())
        .contains("applied 29 of 35", "banned from voting", "it went back");
    assertThat(shard.voteBan).isNotNull();
  }

  @Test
  void aBannedLeaderDoesNotVouchForItself() {
    shard.founded = true;
    shard.leader = "n1";
    shard.voteBan = "it went back";
    assertThat(checkAfterAPoll().detail()).startsWith("waits for leader n1");

    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).isTrue();
    assertThat(shard.voteBan).isNull();
  }

  @Test
  void aLeaderAsksItself() {
    shard.leader = "n1";
    assertThat(checkAfterAPoll().detail()).isEqualTo("applied 29 of 30 log entries");
  }

  private CatchUp at(String peerId, ShardMapHolder holder) {
    return new CatchUp(
        peerId,
        holder,
        replicas,
        (group, leader) -> CompletableFuture.completedFuture(committedAtLeader),
        group -> false,
        () -> 0);
  }

  @Test
  void aLearnerCountsOnlyAtTheStartAndInAGroupThatIsShortOfVoters() {
    NodeInfo n4 = new NodeInfo("n4", "k:1", "k:2", "k:3");
    CatchUp learner = at("n4", maps);
    maps.update(Membership.add(Membership.join(map, n4), 2, "n4"));
    assertThat(learner.checks()).singleElement().matches(check -> !check.passed());
    learner.started();
    assertThat(learner.checks()).isEmpty();

    List<NodeInfo> three =
        Stream.of("n1", "n2", "n3")
            .map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3"))
            .toList();
    ShardMap intact = ShardMap.initial(new UUID(1, 0), three, List.of());
    var others = new ShardMapHolder(Membership.add(Membership.join(intact, n4), 2, "n4"), true);
    assertThat(at("n4", others).checks()).isEmpty();
  }

  @Test
  void aRunningNodeStaysReadyWhenItsLearnerGetsAVote() {
    CatchUp running = at("n2", maps);
    running.started();
    ShardMap adding =
        Membership.add(Membership.join(map, new NodeInfo("n2", "h:4", "h:5", "h:6")), 2, "n2");
    maps.update(Membership.settled(adding, 2, Set.of("n1", "n2")));

    assertThat(running.checks()).isEmpty();
    assertThat(at("n2", maps).checks())
        .as("at a start")
        .singleElement()
        .matches(check -> !check.passed());
  }

  @Test
  void aGroupCountsBeforeItIsOpenUnlessItHasNoShards() {
    maps.update(Handovers.plan(map, 2, Handovers.NEW_GROUP));
    assertThat(catchUp.checks())
        .extracting(HealthReport.Check::detail)
        .containsExactly("not open yet", "no leader known yet");
  }

  @Test
  void aGroupMayVoteWithItsLogButIsReadyOnlyWithItsShards() {
    maps.update(map);
    shard.leader = "n2";
    committedAtLeader = OptionalLong.of(29);
    assertThat(checkAfterAPoll().passed()).as("not founded").isFalse();
    shard.founded = true;
    shard.intact = false;
    assertThat(checkAfterAPoll().passed()).isFalse();
    assertThat(shard.caughtUp).containsExactly("n1");
    shard.intact = true;
    assertThat(checkAfterAPoll().passed()).isTrue();
  }
}
