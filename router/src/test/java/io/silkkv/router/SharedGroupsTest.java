package io.silkkv.router;

import static io.silkkv.router.TestMaps.grouped;
import static io.silkkv.router.TestMaps.handedOver;
import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operations on shards 2 to 5, which share group 2 on n1 to n3; n4 and n5 hold nothing. */
class SharedGroupsTest {
  private final ShardMap map = grouped(5, 4, 1);

  @Test
  void groupsAndTheirOperationsAreStored() {

    ShardMap busy =
        Membership.add(Merging.plan(Handovers.plan(map, 2, Handovers.NEW_GROUP), 3, 4), 5, "n4");
    assertThat(ShardMap.fromProto(busy.toProto())).isEqualTo(busy);
  }

  @Test
  void aSplitWaitsForAHandoverAndStaysInTheGroup() {
    ShardMap queued = Splitting.plan(Handovers.plan(map, 2, Handovers.NEW_GROUP), 2, key("5"));
    assertThat(queued.dueSplits(2)).isEmpty();
    assertThat(handedOver(queued).dueSplits(6)).hasSize(1);
    assertThat(Splitting.done(handedOver(queued), 2).shardsOf(6))
        .extracting(Shard::shardId)
        .containsExactly(2L, 7L);
  }

  @Test
  void aMergeAcrossGroupsBeginsWithAHandover() {
    ShardMap planned = Merging.plan(grouped(3, 2, 2), 3, 2);
    assertThat(Merging.plan(planned, 2, 3)).isEqualTo(planned);
    assertThat(planned.dueMerges(2)).isEmpty();
    assertThat(handedOver(planned).dueMerges(2)).containsExactly(new Merge(2, 3, 4));
    ShardMap done = Merging.done(handedOver(planned), planned.merge(2));
    assertThat(done.shards()).extracting(Shard::shardId).containsExactly(4L);
    assertThat(done.groups()).extracting(Group::number).containsExactly(1L, 2L);
    assertThat(done.keeps("n1", 2)).isFalse();
  }

  @Test
  void anErrorAfterAMergeHealsAnOlderMapAndLeavesANewerOneAlone() {
    ShardMap planned = Merging.plan(map, 2, 3);
    ShardMap done = Merging.done(planned, planned.merge(2));
    List<Shard> attached =
        refusal(done, 2).getCurrentShardsList().stream().map(Shard::fromProto).toList();
    assertThat(map.withCurrent(attached).shards()).isEqualTo(done.shards());
    assertThat(refusal(map, 6).getCurrentShardsList()).isEmpty();
    assertThat(refusal(planned, 6).getCurrentShardsList()).isEmpty();
  }

  private static ErrorDetail refusal(ShardMap at, long shardId) {
    return Routing.checkHeader(
        at, RequestHeader.newBuilder().setShardId(shardId).build(), key("1"), key("2"));
  }

  @Test
  void aMoveShowsAtOnceButChangesOnlyAGroupOfItsOwn() {
    ShardMap planned = Membership.replace(map, 3, "n1", "n4");
    assertThat(planned.shards())
        .filteredOn(Shard::changing)
        .extracting(Shard::shardId)
        .containsExactly(3L);
    assertThat(planned.groups()).noneMatch(Group::changing);
    ShardMap alone = handedOver(planned);
    assertThat(alone.group(6).replicas()).isEqualTo(planned.byId(3).replicas());
    assertThat(alone.group(2).replicas()).isEqualTo(map.group(2).replicas());
    assertThat(Membership.withdraw(alone, 3).group(6).withdrawing()).isTrue();
  }

  @Test
  void aMoveThatWaitsIsWithdrawnOrRedirectedAtOnce() {
    ShardMap planned = Membership.replace(map, 3, "n1", "n4");
    assertThat(Membership.withdraw(planned, 3).shards()).isEqualTo(map.shards());
    assertThat(Membership.remove(planned, 3, "n4").shards()).isEqualTo(map.shards());
    assertThat(handedOver(Membership.replace(planned, 3, "n4", "n5")).group(6).wanted())
        .containsOnly("n2", "n3", "n5");
  }

  @Test
  void manyMovesQueueInsteadOfMakingAGroupEach() {
    ShardMap next = grouped(4, 40, 1);
    for (Shard shard : next.shards()) {
      next = handedOver(Membership.add(next, shard.shardId(), "n4"));
    }
    assertThat(next.groups()).hasSize(2 + MapEditor.MAX_CONCURRENT_CHANGES);
  }

  @Test
  void aDrainMovesAWholeGroup() {
    ShardMap next =
        Draining.next(
                Membership.drain(map, "n1", true),
                (shard, from) -> "n4",
                Set.of(),
                shard -> shard.shardId() > 1)
            .orElseThrow();
    assertThat(next.handovers()).isEmpty();
    assertThat(next.shards()).allMatch(shard -> shard.wanted().equals(Set.of("n2", "n3", "n4")));
  }

  @Test
  void leadersAreBalancedByDataGroups() {
    Map<Long, String> leaders = Map.of(1L, "n3", 2L, "n1", 4L, "n1", 6L, "n2");
    assertThat(LeaderBalance.next(grouped(3, 6, 3), leaders, Set.of("n1", "n2", "n3")))
        .isEqualTo(new LeaderBalance.Move(2, "n1", "n3"));
  }

  @Test
  void theMetaGroupCausesNoElectionUnlessItsLeaderMustLeave() {
    Set<String> all = Set.of("n1", "n2", "n3");
    ShardMap map = grouped(3, 1, 1);
    assertThat(LeaderBalance.next(map, Map.of(1L, "n1", 2L, "n1"), all)).isNull();
    assertThat(
            LeaderBalance.next(Membership.drain(map, "n1", true), Map.of(1L, "n1", 2L, "n2"), all))
        .isEqualTo(new LeaderBalance.Move(1, "n1", "n3"));
  }

  @Test
  void whatCannotBeDoneIsRefusedWithTheReason() {
    ShardMap apart = grouped(5, 2, 2);
    assertThatThrownBy(() -> Merging.plan(apart, 2, 3)).hasMessageContaining("same nodes first");
    assertThatThrownBy(() -> Handovers.plan(apart, 2, 3)).hasMessageContaining("same nodes first");
    assertThatThrownBy(() -> Merging.plan(map, 2, 4)).hasMessageContaining("not adjacent");
    assertThatThrownBy(() -> Merging.plan(map, 2, 2)).hasMessageContaining("not adjacent");
    assertThatThrownBy(() -> Merging.plan(map, 1, 2)).hasMessageContaining("own data");
    assertThatThrownBy(() -> Handovers.plan(map, 2, 1)).hasMessageContaining("only the meta shard");
    assertThatThrownBy(() -> Handovers.plan(map, 2, 3)).hasMessageContaining("no group 3");
    assertThatThrownBy(() -> Membership.withdraw(Merging.plan(map, 2, 3), 2))
        .hasMessageContaining("a merge cannot be cancelled");
  }

  @Test
  void theMapStaysWithinOneValue() {
    assertThatThrownBy(() -> withKeys(40, "x".repeat(16_000)))
        .hasMessageContaining("shorter split keys");
    ShardMap full = withKeys(ShardMap.MAX_SHARDS, "x".repeat(32));
    assertThatThrownBy(() -> Splitting.plan(full, 2, key("0"))).hasMessageContaining("4097 shards");
  }

  private static ShardMap withKeys(int shards, String suffix) {
    List<ByteString> keys =
        IntStream.range(1, shards).mapToObj(i -> key((10_000 + i) + suffix)).toList();
    return ShardMap.initial(TestMaps.CLUSTER, TestMaps.nodes(3), keys, 1);
  }
}
