package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipTest {
  private static final long DATA = 2;

  private static NodeInfo node(String id, int port) {
    return new NodeInfo(
        id, "127.0.0.1:" + port, "127.0.0.1:" + (port + 1), "127.0.0.1:" + (port + 2));
  }

  /** n1, n2 and n3 hold both shards; n4 holds nothing. */
  private static ShardMap map() {
    ShardMap three =
        ShardMap.initial(
            new UUID(1, 0), List.of(node("n1", 10), node("n2", 20), node("n3", 30)), List.of());
    return Membership.join(
        three, new NodeInfo("n4", "127.0.0.1:40", "127.0.0.1:41", "127.0.0.1:42", "n4-a", false));
  }

  private static List<String> replicas(ShardMap map, long shardId) {
    return map.byId(shardId).replicas().stream()
        .map(r -> r.nodeId() + " " + r.peerId() + " " + r.role())
        .toList();
  }

  @Test
  void aNewNodeBecomesPartOfTheMapOnce() {
    ShardMap map = map();
    assertThat(map.version()).isEqualTo(2);
    assertThat(map.node("n4").peerId()).isEqualTo("n4-a");
    assertThat(Membership.join(map, map.node("n4"))).isSameAs(map);
    assertThat(ShardMap.fromProto(map.toProto())).isEqualTo(map);
    assertThatThrownBy(() -> Membership.join(map, node("n5", 40)))
        .hasMessageContaining("would have the address of node n4");
  }

  @Test
  void aReplicaIsAddedWithoutVoteAndVotesWhenTheGroupSaysSo() {
    ShardMap adding = Membership.add(map(), DATA, "n4");
    assertThat(replicas(adding, DATA))
        .containsExactly("n1 n1 VOTER", "n2 n2 VOTER", "n3 n3 VOTER", "n4 n4-a LEARNER");
    assertThat(adding.byId(DATA).wanted()).containsOnly("n1", "n2", "n3", "n4-a");
    assertThat(ShardMap.fromProto(adding.toProto())).isEqualTo(adding);

    assertThat(Membership.settled(adding, DATA, Set.of("n1", "n2", "n3"))).isSameAs(adding);
    ShardMap added = Membership.settled(adding, DATA, Set.of("n1", "n2", "n3", "n4-a"));
    assertThat(replicas(added, DATA)).contains("n4 n4-a VOTER");
    assertThat(added.byId(DATA).epoch().membershipVersion()).isEqualTo(2);
    assertThat(added.version()).isEqualTo(adding.version() + 1);
  }

  @Test
  void aReplicaMovesInOneStep() {
    ShardMap moving = Membership.replace(map(), DATA, "n2", "n4");
    assertThat(replicas(moving, DATA))
        .containsExactly("n1 n1 VOTER", "n2 n2 LEAVING", "n3 n3 VOTER", "n4 n4-a LEARNER");
    ShardMap moved = Membership.settled(moving, DATA, Set.of("n1", "n3", "n4-a"));
    assertThat(replicas(moved, DATA))
        .containsExactly("n1 n1 VOTER", "n3 n3 VOTER", "n4 n4-a VOTER");
    assertThatThrownBy(() -> Membership.add(moving, DATA, "n2"))
        .hasMessageContaining("are changing already");
  }

  @Test
  void whatMakesNoSenseIsRefusedWithTheReason() {
    ShardMap map = map();
    assertThatThrownBy(() -> Membership.replace(map, DATA, "n2", "n1"))
        .hasMessageContaining("already");
    assertThatThrownBy(() -> Membership.add(map, 9, "n4")).hasMessageContaining("no shard 9");
    assertThatThrownBy(() -> Membership.add(map, DATA, "n9")).hasMessageContaining("no node 'n9'");
    assertThatThrownBy(() -> Membership.remove(map, DATA, "n9"))
        .hasMessageContaining("no node 'n9'");
    assertThatThrownBy(() -> Membership.replace(map, DATA, "n4", "n4"))
        .hasMessageContaining("no replica on node 'n4'; it has on [n1, n2, n3]");
    assertThatThrownBy(() -> Membership.forget(map, "n1")).hasMessageContaining("drain it first");
    ShardMap alone =
        ShardMap.initial(
            new UUID(1, 0), List.of(node("n1", 10)), List.of(ByteString.copyFromUtf8("k")));
    assertThatThrownBy(() -> Membership.remove(alone, DATA, "n1"))
        .hasMessageContaining("the only replica");
  }

  @Test
  void aNodeThatLostItsDiskIsANewPeerAndItsReplicasAreReplaced() {
    NodeInfo reborn =
        new NodeInfo("n2", "127.0.0.1:20", "127.0.0.1:21", "127.0.0.1:22", "n2-b", false);
    ShardMap map = Membership.join(map(), reborn);
    for (long shard : new long[] {ShardMap.META_SHARD_ID, DATA}) {
      assertThat(replicas(map, shard))
          .containsExactly("n1 n1 VOTER", "n3 n3 VOTER", "n2 n2-b LEARNER");
    }
    // It loses it again before it has caught up.
    ShardMap again =
        Membership.join(
            map, new NodeInfo("n2", "127.0.0.1:20", "127.0.0.1:21", "127.0.0.1:22", "n2-c", false));
    assertThat(replicas(again, DATA))
        .containsExactly("n1 n1 VOTER", "n3 n3 VOTER", "n2 n2-c LEARNER");
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 1", "4, 1", "5, 2"})
  void aNewDiskIsRefusedOnceAGroupNeedsTheOldOneForItsMajority(int replicas, int mayBeLost) {
    ShardMap map = ShardMap.initial(new UUID(1, 0), List.of(node("n1", 10)), List.of());
    for (int i = 2; i <= replicas; i++) {
      map = Membership.join(map, node("n" + i, 10 * i));
      for (long shard : new long[] {ShardMap.META_SHARD_ID, DATA}) {
        map = Membership.add(map, shard, "n" + i);
        map = Membership.settled(map, shard, map.byId(shard).wanted());
      }
    }
    for (int i = 1; i <= mayBeLost; i++) {
      map = Membership.join(map, onNewDisk(map.node("n" + i)));
    }
    ShardMap weak = map;

    assertThatThrownBy(() -> Membership.join(weak, onNewDisk(weak.node("n" + replicas))))
        .hasMessageContaining(
            "without the old disk of node n" + replicas + ", group 1 has no majority");
    assertThat(Membership.join(weak, node("n1", 10)).node("n1").peerId())
        .as("an old disk may come back")
        .isEqualTo("n1");
  }

  private static NodeInfo onNewDisk(NodeInfo node) {
    return new NodeInfo(
        node.nodeId(),
        node.address(),
        node.raftAddress(),
        node.httpAddress(),
        node.nodeId() + "-b",
        false);
  }

  @Test
  void theLastReplicaOfAShardCannotBeReplacedByNothing() {
    ShardMap alone = ShardMap.initial(new UUID(1, 0), List.of(node("n1", 10)), List.of());
    NodeInfo reborn =
        new NodeInfo("n1", "127.0.0.1:10", "127.0.0.1:11", "127.0.0.1:12", "n1-b", false);
    assertThatThrownBy(() -> Membership.join(alone, reborn))
        .hasMessageContaining("held the last replica of shard 1; restore the disk");
  }

  @Test
  void aDrainedNodeGivesItsReplicasAwayOneByOne() {
    ShardMap map = Membership.drain(map(), "n1", true);
    Set<String> alive = Set.of("n1", "n2", "n3", "n4");
    assertThat(nextDrainStep(map, Set.of("n1", "n2", "n3"))).isEmpty();
    for (long shard : new long[] {ShardMap.META_SHARD_ID, DATA}) {
      map = nextDrainStep(map, alive).orElseThrow();
      assertThat(replicas(map, shard)).contains("n1 n1 LEAVING", "n4 n4-a LEARNER");
      assertThat(nextDrainStep(map, alive)).isEmpty();
      map = Membership.settled(map, shard, Set.of("n2", "n3", "n4-a"));
    }
    assertThat(nextDrainStep(map, alive)).isEmpty();
    assertThat(Membership.forget(map, "n1").findNode("n1")).isNull();
    // A node that comes back is not drained for ever.
    assertThat(Membership.drain(map, "n1", false).node("n1").draining()).isFalse();
  }

  @Test
  void leadersAreSpreadOneMoveAtATimeAndThenLeftAlone() {
    ShardMap map =
        ShardMap.initial(
            new UUID(1, 0),
            List.of(node("n1", 10), node("n2", 20), node("n3", 30)),
            SplitPoints.evenly(4));
    Map<Long, String> leaders = new HashMap<>();
    map.all().forEach(shard -> leaders.put(shard.shardId(), "n2"));
    Set<String> able = Set.of("n1", "n2", "n3");
    int moves = 0;
    for (LeaderBalance.Move move = LeaderBalance.next(map, leaders, able);
        move != null;
        move = LeaderBalance.next(map, leaders, able)) {
      assertThat(move.fromNode()).isEqualTo(leaders.put(move.shardId(), move.toNode()));
      assertThat(++moves).isLessThan(10);
    }
    assertThat(moves).isEqualTo(2);
    assertThat(leaders.values()).contains("n1", "n2", "n3");
  }

  @Test
  void aDrainedNodeLeadsNothingAndOnesThatCannotLeadAreLeftAlone() {
    ShardMap map = Membership.drain(map(), "n1", true);
    Map<Long, String> leaders = Map.of(ShardMap.META_SHARD_ID, "n1", DATA, "n2");
    assertThat(LeaderBalance.next(map, leaders, Set.of("n1", "n2")))
        .isEqualTo(new LeaderBalance.Move(ShardMap.META_SHARD_ID, "n1", "n2"));
    assertThat(LeaderBalance.next(map, leaders, Set.of("n1"))).isNull();
    assertThat(
            LeaderBalance.next(
                map, Map.of(ShardMap.META_SHARD_ID, "n2", DATA, "n2"), Set.of("n1", "n2")))
        .isNull();
  }

  private static Optional<ShardMap> nextDrainStep(ShardMap map, Set<String> alive) {
    return Draining.next(
        map, (shard, from) -> Draining.emptiest(map, shard, alive), Set.of(), shard -> true);
  }

  @Test
  void aWithdrawalKeepsExactlyTheReplicasThatVote() {
    ShardMap moving = Membership.replace(map(), DATA, "n2", "n4");
    ShardMap withdrawn = Membership.withdraw(moving, DATA);
    assertThat(replicas(withdrawn, DATA)).isEqualTo(replicas(moving, DATA));
    assertThat(Membership.remove(moving, DATA, "n4")).isEqualTo(withdrawn);
    assertThat(ShardMap.fromProto(withdrawn.toProto())).isEqualTo(withdrawn);
    for (Set<String> voters :
        List.of(
            Set.of("n1", "n2", "n3"),
            Set.of("n1", "n2", "n3", "n4-a"),
            Set.of("n1", "n3", "n4-a"))) {
      Shard ended =
          Membership.halted(withdrawn, withdrawn.groupOf(withdrawn.byId(DATA)), voters).byId(DATA);
      assertThat(ended.changing()).isFalse();
      assertThat(ended.wanted()).isEqualTo(voters);
    }
    assertThatThrownBy(() -> Membership.withdraw(map(), DATA)).hasMessageContaining("not changing");
  }

  @Test
  void aDrainWithdrawsWhatADeadNodeWasToGet() {
    ShardMap map = Membership.drain(Membership.add(map(), DATA, "n4"), "n4", true);
    assertThat(Draining.next(map, (shard, from) -> null, Set.of("n4"), shard -> false))
        .contains(Membership.withdraw(map, DATA));
  }

  @Test
  void aForgottenNodeJoinsOnlyWithANewDisk() {
    ShardMap map =
        ShardMap.fromProto(Membership.drain(Membership.forget(map(), "n4"), "n1", true).toProto());
    for (NodeInfo old : List.of(map().node("n4"), node("n4", 50))) {
      assertThatThrownBy(() -> Membership.join(map, old)).hasMessageContaining("was taken out");
    }
    NodeInfo wiped = new NodeInfo("n4", "h:1", "h:2", "h:3", "n4-b", false);
    assertThat(Membership.join(map, wiped).node("n4")).isEqualTo(wiped);
  }

  @Test
  void onlyTheLatestForgottenPeersAreKept() {
    ShardMap map = map();
    for (int i = 0; i <= ShardMap.FORGOTTEN_PEERS; i++) {
      map = Membership.forget(Membership.join(map, node("x" + i, 50)), "x" + i);
    }
    assertThat(map.hasForgotten("x0")).isFalse();
    assertThat(map.hasForgotten("x1")).isTrue();
  }
}
