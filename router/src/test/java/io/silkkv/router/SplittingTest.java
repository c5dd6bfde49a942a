package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.ReplicaRef.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class SplittingTest {

  @Test
  void aShardBecomesTwoAndEachKeyKeepsOneHome() {
    ShardMap planned = Splitting.plan(TestMaps.map("g"), 3, key("p"));
    assertThat(planned.byId(3).split()).isEqualTo(new Shard.Split(key("p"), 4));
    assertThat(planned.find(key("z")).shardId()).as("until the new one has a leader").isEqualTo(3);
    assertThat(ShardMap.fromProto(planned.toProto())).isEqualTo(planned);
    assertThat(Splitting.plan(planned, 3, key("p"))).as("asked again").isSameAs(planned);

    ShardMap split = Splitting.done(planned, 3);
    assertThat(split.version()).isEqualTo(planned.version() + 1);
    assertThat(split.find(key("o")).shardId()).isEqualTo(3);
    assertThat(split.find(key("p")).shardId()).isEqualTo(4);
    assertThat(split.byId(4).replicas()).isEqualTo(split.byId(3).replicas());
    assertThat(split.byId(4).groupId()).isEqualTo(ShardMap.groupId(TestMaps.CLUSTER, 3));
    assertThat(split.byId(3).epoch()).isEqualTo(new ShardEpoch(2, 1));
    assertThat(split.byId(4).epoch()).isEqualTo(new ShardEpoch(2, 1));
    assertThat(split.byId(3).split()).isNull();
    assertThat(Splitting.done(split, 3)).isSameAs(split);
    assertThat(Splitting.plan(split, 2, key("b")).byId(2).split().newShardId()).isEqualTo(5);
  }

  @Test
  void manyShardsAreSplitInOneVersionButNoneTwice() {
    ShardMap map = Splitting.plan(TestMaps.map("g", "p", "t"), 5, key("w"));
    var further = List.of(key("c"), key("g"), key("h"), key("i"), key("q"), key("x"));

    ShardMap planned = Splitting.plan(map, 2, key("b"), further, false);

    assertThat(planned.version()).isEqualTo(map.version() + 1);
    assertThat(planned.splitting())
        .extracting(shard -> shard.split().at())
        .containsExactly(key("b"), key("h"), key("q"), key("w"));
    assertThat(planned.splitting())
        .extracting(shard -> planned.keepsCut(shard.split().newShardId()))
        .containsExactly(false, false, false, true);
  }

  @Test
  void idsOfSplitsUnderWayAreTaken() {
    ShardMap both = Splitting.plan(Splitting.plan(TestMaps.map("g"), 3, key("p")), 2, key("b"));
    assertThat(both.byId(2).split().newShardId()).isEqualTo(5);
  }

  @Test
  void aReplicaWhoseDiskWasLostMeanwhileIsToBeAddedToTheNewShardToo() {
    ShardMap planned = Splitting.plan(TestMaps.map(), 2, key("p"));
    NodeInfo before = planned.node("n3");
    ShardMap reborn =
        Membership.join(
            planned,
            new NodeInfo(
                "n3", before.address(), before.raftAddress(), before.httpAddress(), "n3-b", false));
    assertThat(reborn.byId(2).split()).isNotNull();
    Shard child = Splitting.done(reborn, 2).byId(3);
    assertThat(child.replicaOf("n3-b").role()).isEqualTo(Role.LEARNER);

    assertThat(child.wanted()).containsOnly("n1", "n2", "n3-b");
  }

  @Test
  void whatCannotBeSplitIsRefusedWithTheReason() {
    ShardMap map = TestMaps.map("g", "p");
    assertThatThrownBy(() -> Splitting.plan(map, 1, key("b"))).hasMessageContaining("own data");
    assertThatThrownBy(() -> Splitting.plan(map, 9, key("b"))).hasMessageContaining("no shard 9");
    for (String outside : new String[] {"a", "g", "q"}) {
      assertThatThrownBy(() -> Splitting.plan(map, 3, key(outside)))
          .as(outside)
          .hasMessageContaining("name a key behind its first, \"g\", and before its end, \"p\"");
    }
    ShardMap planned = Splitting.plan(map, 3, key("k"));
    assertThatThrownBy(() -> Splitting.plan(planned, 3, key("l")))
        .hasMessageContaining("is being split at \"k\"");
    assertThatThrownBy(() -> Membership.remove(planned, 3, "n1"))
        .hasMessageContaining("is being split at \"k\"");
    ShardMap removing = Membership.remove(map, 3, "n1");
    assertThatThrownBy(() -> Splitting.plan(removing, 3, key("k")))
        .hasMessageContaining("are changing already");
  }
}
