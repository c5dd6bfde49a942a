package io.silkkv.node.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What leaders do about the replicas that the shard map wants. */
class MembersTest {
  private static final long SHARD = 2;

  private final FakeShard shard = new FakeShard(SHARD);
  private final FakePeers peers = new FakePeers();

  private static NodeInfo node(String id, int port) {
    return new NodeInfo(id, "h:" + port, "h:" + (port + 1), "h:" + (port + 2));
  }

  private static ShardMap map() {
    ShardMap three =
        ShardMap.initial(
            new UUID(1, 0), List.of(node("n1", 10), node("n2", 20), node("n3", 30)), List.of());
    return Membership.join(three, node("n4", 40));
  }

  private GroupChanger changer(ShardMap known, ShardMap inMeta) {
    return changer(new ShardMapHolder(known, true), () -> inMeta);
  }

  private GroupChanger changer(ShardMapHolder maps, Supplier<ShardMap> inMeta) {
    peers.leaders.put(SHARD, "n1");
    peers.follow(maps.map());
    return new GroupChanger(
        "n1",
        maps,
        new FakeReplicas().add(shard.on("n1")),
        peers,
        FakePeers.successors(maps, peers),
        () ->
            CompletableFuture.completedFuture(Optional.of(inMeta.get().toProto().toByteString())));
  }

  /** n1 leads, and all others answer it. */
  private void leadsWith(String... others) {
    Set<String> voters = new HashSet<>(List.of(others));
    voters.add("n1");
    shard.leader = "n1";
    shard.successors = List.of(others);
    shard.members = new GroupMembers(voters, true);
  }

  @Test
  void theLeaderMakesItsGroupFollowTheMap() {
    leadsWith("n2", "n3");
    ShardMap moving = Membership.replace(map(), SHARD, "n2", "n4");
    changer(moving, moving).tick();
    assertThat(shard.members.voters()).containsExactlyInAnyOrder("n1", "n3", "n4");
  }

  @Test
  void aFoundedGroupLosesNoVoterUntilTheNewOneAndAMajorityHaveAllShards() {
    shard.founded = true;
    leadsWith("n2", "n3");
    ShardMap moving = Membership.replace(map(), SHARD, "n2", "n4");
    GroupChanger changer = changer(moving, moving);
    changer.tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n2", "n3", "n4");
    leadsWith("n2", "n3", "n4");
    for (List<String> lacking : List.of(List.of("n4"), List.of("n1", "n3"))) {
      peers.lacking.addAll(lacking);
      changer.tick();
      assertThat(shard.members.voters()).contains("n2");
      peers.lacking.clear();
    }
    peers.down.add("n3");
    changer.tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n3", "n4");
  }

  @Test
  void anOldMapInTheHandsOfANewLeaderUndoesNothing() {
    leadsWith("n3", "n4");
    ShardMap moving = Membership.replace(map(), SHARD, "n2", "n4");
    ShardMap moved = Membership.settled(moving, SHARD, Set.of("n1", "n3", "n4"));

    changer(map(), moved).tick();
    assertThat(shard.members.voters()).containsExactlyInAnyOrder("n1", "n3", "n4");
  }

  @Test
  void followersAndGroupsWithAChangeUnderWayAreLeftAlone() {
    shard.successors = List.of("n2", "n3");
    ShardMap moving = Membership.replace(map(), SHARD, "n2", "n4");
    shard.members = new GroupMembers(Set.of("n1", "n2", "n3"), true);
    shard.leader = "n2";
    changer(moving, moving).tick();
    shard.leader = "n1";
    shard.members = new GroupMembers(Set.of("n1", "n2", "n3"), false);
    changer(moving, moving).tick();
    assertThat(shard.members.voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void aLeaderThatIsToLeaveHandsOverFirst() {
    shard.leader = "n1";
    shard.members = new GroupMembers(Set.of("n1", "n2", "n3"), true);
    shard.successors = List.of("n5", "n3", "n2");
    ShardMap moving = Membership.replace(map(), SHARD, "n1", "n4");
    changer(moving, moving).tick();
    assertThat(shard.transfers).containsExactly("n3");
    assertThat(shard.members.voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void aLeaderThatIsToLeavePassesOverAColdNode() {
    shard.founded = true;
    leadsWith("n4", "n2", "n3");
    peers.cold.add("n4");
    ShardMap moving = Membership.replace(map(), SHARD, "n1", "n4");
    changer(moving, moving).tick();
    assertThat(shard.transfers).containsExactly("n2");
  }

  private static ShardMap without(ShardMap map, String nodeId) {
    ShardMap removing = Membership.remove(map, SHARD, nodeId);
    return Membership.settled(removing, SHARD, Membership.wanted(removing.byId(SHARD)));
  }

  @Test
  void oneOfTwoReplicasMovesByAddingFirst() {
    leadsWith("n2");
    ShardMap moving = Membership.replace(without(map(), "n3"), SHARD, "n2", "n4");
    changer(moving, moving).tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n2", "n4");
    leadsWith("n2", "n4");
    changer(moving, moving).tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n4");
  }

  @Test
  void theOnlyReplicaAddsItsSuccessorAndHandsOver() {
    leadsWith();
    ShardMap moving = Membership.replace(without(without(map(), "n3"), "n2"), SHARD, "n1", "n4");
    changer(moving, moving).tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n4");
    leadsWith("n4");
    changer(moving, moving).tick();
    assertThat(shard.transfers).containsExactly("n4");
  }

  @Test
  void aRemovalWaitsWhenAnotherVoterHasDiedSinceItWasDecided() {
    leadsWith("n2", "n3");
    shard.successors = List.of("n2");
    ShardMap removing = Membership.remove(map(), SHARD, "n2");
    changer(removing, removing).tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n2", "n3");
  }

  @Test
  void aDeadLearnerDoesNotHoldUpARepair() {
    leadsWith("n2", "n3");
    peers.down.add("n4");
    ShardMap both =
        Membership.join(
            Membership.replace(map(), SHARD, "n2", "n4"),
            new NodeInfo("n3", "h:30", "h:31", "h:32", "n3-b", false));
    changer(both, both).tick();
    changer(both, both).tick();
    assertThat(shard.members.voters()).containsOnly("n1", "n2", "n3-b");
  }

  @Test
  void aWithdrawalIsConfirmedOnlyAfterTheChangeHasEndedAndByAProvenLeader() {
    leadsWith("n2", "n3");
    shard.staging = new CompletableFuture<>();
    ShardMapHolder maps = new ShardMapHolder(Membership.add(map(), SHARD, "n4"), true);
    GroupChanger changer = changer(maps, maps::map);
    changer.tick();
    maps.update(Membership.withdraw(maps.map(), SHARD));
    changer.tick();
    assertThat(shard.staging).isCancelled();
    assertThat(maps.haltedAt(SHARD)).isZero();
    leadsWith("n2", "n3");
    shard.barrier = new CompletableFuture<>();
    changer.tick();
    assertThat(maps.haltedAt(SHARD)).isZero();
    shard.barrier.complete(null);
    assertThat(maps.haltedAt(SHARD)).isEqualTo(maps.map().version());
  }

  @Test
  void aLearnerGetsNoVoteBeforeItsNodeKnowsTheMap() {
    leadsWith("n2", "n3");
    ShardMap adding = Membership.add(map(), SHARD, "n4");
    GroupChanger changer = changer(adding, adding);
    peers.mapVersion--;
    changer.tick();
    assertThat(shard.members.voters()).doesNotContain("n4");
  }
}
