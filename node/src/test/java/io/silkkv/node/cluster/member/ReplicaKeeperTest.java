package io.silkkv.node.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaKeeperTest {
  private static final long SHARD = 2;

  private final FakePeers peers = new FakePeers();
  private final FakeShard shard = new FakeShard(SHARD);
  private final List<String> done = new ArrayList<>();

  private final Set<Long> running = new HashSet<>();
  private final Set<Long> withFiles = new HashSet<>();
  private List<Long> kept = List.of();
  private List<String> introduced = List.of();

  /** Shards 2 and 3 in group 2, shards 4 and 5 in group 4. */
  private static ShardMap shared() {
    return ShardMap.initial(map().clusterId(), List.of(node("n1", 10)), SplitPoints.evenly(4), 2);
  }

  private static NodeInfo node(String id, int port) {
    return new NodeInfo(id, "h:" + port, "h:" + (port + 1), "h:" + (port + 2));
  }

  private static ShardMap map() {
    ShardMap three =
        ShardMap.initial(
            new UUID(1, 0), List.of(node("n1", 10), node("n2", 20), node("n3", 30)), List.of());
    return Membership.join(three, node("n4", 40));
  }

  private ReplicaKeeper keeper(String peer, ShardMapHolder maps, FakeReplicas open) {
    return new ReplicaKeeper(
        peer,
        maps,
        open,
        new ReplicaKeeper.Storage() {
          @Override
          public void open(GroupSpec spec) {
            open.add(new FakeShard(spec.number()).on(peer));
            done.add(
                "open "
                    + spec.number()
                    + " "
                    + spec.peers().stream().map(PeerSpec::peerId).toList());
          }

          @Override
          public void introduce(List<PeerSpec> peers) {
            introduced = peers.stream().map(PeerSpec::raftAddress).toList();
          }

          @Override
          public void remove(UUID groupId) {
            open.remove(groupId.getLeastSignificantBits());
            done.add("remove " + groupId.getLeastSignificantBits());
          }

          @Override
          public void expect(GroupSpec spec) {
            done.add("expect " + spec.number());
          }

          @Override
          public Set<UUID> running() {
            return running.stream()
                .map(number -> ShardMap.groupId(map().clusterId(), number))
                .collect(Collectors.toSet());
          }

          @Override
          public Set<Long> withFiles() {
            return withFiles;
          }

          @Override
          public void sweep(LongPredicate wanted) {
            kept = LongStream.rangeClosed(1, 7).filter(wanted).boxed().toList();
          }

          @Override
          public void store(ShardMap map) {
            done.add("store");
          }
        },
        peers,
        () -> done.add("refresh"));
  }

  @Test
  void raftFollowsAMoveUntilTheMapHasNewsOfTheNode() {
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    maps.move(new AddressChanges(List.of(new AddressChanges.Move(node("n2", 20), node("n2", 50)))));
    keeper.start(Set.of());
    assertThat(introduced).containsExactly("h:11", "h:51", "h:31", "h:41");

    maps.update(Membership.join(maps.recorded(), node("n3", 60)));
    keeper.follow();
    assertThat(introduced).containsExactly("h:11", "h:51", "h:61", "h:41");

    maps.update(maps.moves().recordedIn(maps.recorded()));
    maps.update(Membership.join(maps.recorded(), node("n2", 20)));
    keeper.follow();
    assertThat(introduced).containsExactly("h:11", "h:21", "h:61", "h:41");
  }

  @Test
  void aReplicaThatIsAddedStartsWithoutMembersAndFoundersKnowEachOther() {
    ShardMap adding = Membership.add(map(), SHARD, "n4");
    keeper("n4", new ShardMapHolder(adding, true), new FakeReplicas()).follow();
    keeper("n1", new ShardMapHolder(adding, true), new FakeReplicas()).follow();
    assertThat(done).containsExactly("open 2 []", "open 1 [n1, n2, n3]", "open 2 [n1, n2, n3]");
  }

  @Test
  void aGroupFromAMissedSplitIsOpenedOnceItsParentHasAppliedItsLog() {
    ShardMap unsplit = ShardMap.initial(map().clusterId(), List.of(node("n1", 10)), List.of());
    ShardMapHolder maps =
        new ShardMapHolder(
            ShardMap.fromProto(unsplit.toProto().toBuilder().setFeatureLevel(0).build()), true);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas().add(shard.on("n1")));
    keeper.start(Set.of());
    done.clear();

    maps.update(ShardMap.fromProto(shared().toProto().toBuilder().setVersion(9).build()));
    keeper.follow();
    assertThat(done).isEmpty();

    shard.founded = true;
    keeper.follow();
    assertThat(done).containsExactly("open 4 [n1]", "store");
  }

  @Test
  void filesOfAGroupThatHasLeftAreRemovedOnceEvenWithoutItsLog() {
    ShardMapHolder maps = new ShardMapHolder(shared(), true);
    withFiles.addAll(Set.of(2L, 3L));
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    keeper.start(Set.of());
    done.clear();
    keeper.follow();
    assertThat(done).isEmpty();

    maps.update(shared());
    keeper.follow();
    keeper.follow();
    assertThat(done).containsExactly("remove 3");
  }

  @Test
  void aReplicaIsDeletedOnlyWhenAMapThatWasReadNowDoesNotListIt() {
    FakeReplicas open = new FakeReplicas().add(shard.on("n4"));
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    running.add(SHARD);
    ReplicaKeeper keeper = keeper("n4", maps, open);
    keeper.follow();
    assertThat(done).isEmpty();
    maps.update(Membership.add(map(), SHARD, "n4"));
    keeper.follow();
    assertThat(done).containsExactly("store");
    leadsWith("n1", "n2", "n3");
    maps.update(Membership.drain(Membership.drain(map(), "n3", true), "n3", false));
    keeper.follow();
    assertThat(done).containsExactly("store", "store", "remove 2");
  }

  @Test
  void aReplicaThatRaftClosedAndTheMapAddsAgainStartsEmpty() {
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    running.add(SHARD);
    ReplicaKeeper keeper = keeper("n4", maps, new FakeReplicas().add(shard.on("n4")));
    maps.update(Membership.add(map(), SHARD, "n4"));
    leadsWith("n1", "n2", "n3");
    keeper.follow();
    assertThat(done).as("while it runs").containsExactly("store");

    shard.closed = true;
    assertThat(keeper.mayEnd(SHARD)).isTrue();
    keeper.follow();
    assertThat(kept).doesNotContain(SHARD);
    keeper.follow();
    assertThat(done).containsExactly("store", "refresh", "remove 2", "open 2 []");
  }

  @Test
  void aClosedLearnerThatRaftCountsOnKeepsItsFilesAndEndsTheNode() {
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    running.add(SHARD);
    ReplicaKeeper keeper = keeper("n4", maps, new FakeReplicas().add(shard.on("n4")));
    maps.update(Membership.add(map(), SHARD, "n4"));
    leadsWith("n1", "n2", "n3", "n4");
    shard.closed = true;
    for (int i = 0; i < ReplicaKeeper.POLLS_IN_DOUBT; i++) {
      assertThat(keeper.mayEnd(SHARD)).isTrue();
      keeper.follow();
    }
    assertThat(keeper.mayEnd(SHARD)).isFalse();
    assertThat(done).doesNotContain("remove 2");
    assertThat(kept).contains(SHARD);
  }

  private void leadsWith(String... voters) {
    peers.leaders.put(SHARD, voters[0]);
    peers.voters.put(SHARD, Set.of(voters));
  }

  @Test
  void aDiskThatComesBackKeepsItsReplicaUntilRaftAndAWholeMajorityDoWithoutIt() {
    ShardMap reborn =
        Membership.join(map(), new NodeInfo("n3", "h:30", "h:31", "h:32", "n3-new", false));
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    running.add(SHARD);
    ReplicaKeeper keeper = keeper("n3", maps, new FakeReplicas().add(shard.on("n3")));
    maps.update(reborn);

    keeper.follow();
    assertThat(kept).as("without a leader").contains(SHARD);
    leadsWith("n1", "n2", "n3");
    keeper.follow();
    leadsWith("n1", "n2", "n3-new");
    peers.lacking.add("n3");
    peers.down.add("n2");
    keeper.follow();
    assertThat(done).containsExactly("store");
    assertThat(keeper.hasAskedGroups()).isTrue();

    peers.down.clear();
    keeper.follow();
    assertThat(done).containsExactly("store", "remove 2");
    assertThat(kept).doesNotContain(SHARD);
  }

  @Test
  void aFounderOpensFurtherGroupsByTheMapThatWasWrittenAndStoresItAfterwards() {
    ShardMap own = ShardMap.initial(map().clusterId(), shared().nodes(), SplitPoints.evenly(4), 4);
    ShardMapHolder maps = new ShardMapHolder(own, false);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    keeper.start(Set.of());
    keeper.follow();
    maps.update(shared());
    keeper.follow();
    assertThat(done).containsExactly("open 1 [n1]", "open 2 [n1]", "open 4 [n1]", "store");
  }

  @Test
  void aWipedFounderExpectsFilesOfGroupsThatItLearnsOfLater() {
    ShardMapHolder maps = new ShardMapHolder(shared(), false);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    keeper.start(Set.of(1L, 2L, 4L));
    maps.update(shared());
    keeper.follow();
    assertThat(done).containsSubsequence("expect 2", "open 2 [n1]", "expect 4", "open 4 [n1]");
  }

  @Test
  void filesAreExpectedOfTheStoredMapsGroupsButNotOfNewOnes() {
    ShardMapHolder maps = new ShardMapHolder(shared(), true);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    keeper.start(Set.of());
    assertThat(done).startsWith("expect 1", "expect 2", "expect 4");
    done.clear();
    maps.update(Handovers.plan(shared(), 3, Handovers.NEW_GROUP));
    keeper.follow();
    assertThat(done).containsExactly("open 6 [n1]", "store");
    assertThat(kept).as("there is no shard 6").containsExactly(1L, 2L, 3L, 4L, 5L, 7L);
  }

  @Test
  void aGroupThatLeftTheMapIsRemovedThoughNobodyOpenedIt() {
    running.addAll(List.of(2L, 3L));
    ShardMapHolder maps = new ShardMapHolder(shared(), true);
    ReplicaKeeper keeper = keeper("n1", maps, new FakeReplicas());
    keeper.start(Set.of());
    done.clear();
    maps.update(shared());
    keeper.follow();
    assertThat(keeper.mayEnd(3)).isTrue();
    assertThat(done).containsExactly("remove 3");
  }

  @Test
  void theEndOfAReplicaIsExpectedOnceTheMapSaysSo() {
    ShardMapHolder maps = new ShardMapHolder(map(), true);
    ReplicaKeeper keeper = keeper("n3", maps, new FakeReplicas());
    maps.update(map());
    assertThat(keeper.mayEnd(SHARD)).isFalse();
    assertThat(done).containsExactly("refresh");
    maps.update(Membership.remove(map(), SHARD, "n3"));
    assertThat(keeper.mayEnd(SHARD)).isTrue();
  }

  @Test
  void aNodeThatWasAwayGetsTimeToReadWhyItsReplicaEnded() {
    ReplicaKeeper keeper = keeper("n3", new ShardMapHolder(map(), true), new FakeReplicas());
    for (int i = 0; i < ReplicaKeeper.POLLS_IN_DOUBT; i++) {
      assertThat(keeper.mayEnd(SHARD)).isTrue();
    }
    assertThat(keeper.mayEnd(SHARD)).isFalse();
  }
}
