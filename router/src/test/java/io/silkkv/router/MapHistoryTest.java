package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class MapHistoryTest {
  private final List<ShardMap> versions = new ArrayList<>();
  private ShardMap map = ShardMap.initial(TestMaps.CLUSTER, TestMaps.nodes(4), TestMaps.keys("m"));
  private MapHistory history = MapHistory.NONE.with(map);

  private void change(UnaryOperator<ShardMap> change) {
    versions.add(map);
    map = change.apply(map);
    history = history.with(map);
  }

  private GetShardMapResponse answer(GetShardMapRequest.Builder request) {
    return history.answer(request.build(), map).build();
  }

  private void split(String at) {
    long id = map.find(key(at)).shardId();
    change(now -> Splitting.plan(now, id, key(at)));
    change(now -> Splitting.done(now, id));
  }

  @Test
  void theChangesLeadFromEveryEarlierVersionToTheLatest() {
    split("t");

    change(now -> now.withPolicy(now.policy().withPaused(true)));
    split("c");
    change(now -> Merging.plan(now, 2, now.find(key("c")).shardId()));
    change(now -> Merging.done(now, now.merges().get(0)));
    change(now -> Handovers.plan(now, 3, Handovers.NEW_GROUP));
    change(TestMaps::handedOver);
    change(now -> Membership.add(now, ShardMap.META_SHARD_ID, "n4"));
    change(now -> Membership.settled(now, 1, Set.of("n1", "n2", "n3", "n4")));
    change(now -> PlannedChanges.zone(now, "n2", "west"));
    change(ManualPlacements::releaseAll);

    for (ShardMap known : versions) {
      GetShardMapResponse answer = answer(MapChanges.request(known));
      assertThat(answer.hasMap()).isFalse();
      assertThat(MapChanges.read(known, answer)).isEqualTo(ShardMap.fromProto(map.toProto()));
    }
    assertThatThrownBy(() -> MapChanges.read(map, answer(MapChanges.request(versions.get(0)))))
        .hasMessageContaining("were not asked for");
  }

  @Test
  void aChangeOfALargeMapIsSmall() {
    map = ManualPlacements.releaseAll(TestMaps.grouped(3, 256, 1));
    history = MapHistory.NONE.with(map);
    split("middle");

    assertThat(answer(MapChanges.request(versions.get(0))).getSerializedSize()).isLessThan(300);
  }

  @Test
  void oldCallersOtherRecoveriesAndUnseenOrForgottenVersionsGetTheWholeMap() {
    ShardMap first = map;
    ShardMap unseen = Membership.drain(first, "n1", true);
    change(now -> Membership.drain(unseen, "n1", false));
    ShardMap recovered = ShardMap.fromProto(first.toProto().toBuilder().setRecoveries(1).build());

    assertThat(answer(MapChanges.request(first)).hasChanges()).isTrue();
    assertThat(answer(MapChanges.request(first).clearChangesOf()).hasMap()).isTrue();
    assertThat(answer(MapChanges.request(recovered)).hasMap()).isTrue();
    assertThat(answer(MapChanges.request(unseen)).hasMap()).isTrue();

    for (int i = 0; i < MapHistory.MAX_VERSIONS; i++) {
      change(now -> Membership.drain(now, "n1", !now.node("n1").draining()));
    }
    assertThat(answer(MapChanges.request(first)).hasMap()).isTrue();
    assertThat(answer(MapChanges.request(versions.get(1))).hasChanges()).isTrue();
  }

  @Test
  void aCallerThatIsAheadGetsNoMap() {
    ShardMap ahead = Membership.drain(map, "n1", true);

    assertThat(MapChanges.read(ahead, answer(MapChanges.request(ahead)))).isNull();
  }
}
