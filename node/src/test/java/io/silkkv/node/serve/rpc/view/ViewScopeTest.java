package io.silkkv.node.serve.rpc.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ViewScopeTest {
  private static final int SHARDS = 1000;

  private final ShardMap map =
      ShardMap.initial(
          new UUID(1, 1),
          List.of(new NodeInfo("n1", "h:1", "", "")),
          IntStream.range(1, SHARDS).mapToObj(ViewScopeTest::key).toList(),
          1);
  private final ViewScope reach = new ViewScope(0);

  private static ByteString key(int shard) {
    return ByteString.copyFromUtf8(Integer.toString(SHARDS + shard));
  }

  private static RangeSet<Slice> keyIn(int shard) {
    return SliceRanges.setOf(SliceRanges.ofKey(key(shard)));
  }

  @Test
  void aFewReadsPinOnlyTheirShardsAndHoldOnlyTheirKeys() {
    RangeSet<Slice> keys = TreeRangeSet.create();
    for (int shard : List.of(7, 500, 900)) {
      keys.addAll(keyIn(shard));
      assertThat(reach.widen(map, keyIn(shard))).isEqualTo(SliceRanges.wholeShards(map, keys, 0));
      assertThat(reach.need(map, keyIn(shard))).isEqualTo(keys);
      reach.nextRun();
    }
  }

  @Test
  void aWalkOverAllShardsTakesFewSteps() {
    RangeSet<Slice> pinned = TreeRangeSet.create();
    int steps = 0;
    for (int shard = 0; shard < SHARDS; shard++) {
      if (!pinned.enclosesAll(keyIn(shard))) {
        pinned = reach.widen(map, keyIn(shard));
        steps++;
      }
    }
    assertThat(steps).isLessThan(30);
  }

  @Test
  void aWalkThatMeetsAConflictWhereverItCanTakesFewRuns() {
    RangeSet<Slice> valid = TreeRangeSet.create();
    int runs = 1;
    for (int shard = 0; shard < SHARDS; shard++) {
      if (!valid.enclosesAll(keyIn(shard))) {
        var _ = reach.widen(map, keyIn(shard));
        valid = reach.need(map, keyIn(shard));
        reach.nextRun();
        runs++;
      }
    }
    assertThat(runs).isLessThanOrEqualTo(13);
  }

  @Test
  void itHoldsNoKeyOutsideThePrefixOfThoseThatItReads() {
    var family = SliceRanges.setOf(SliceRanges.of(ByteString.copyFromUtf8("13"), key(400)));
    RangeSet<Slice> needed = TreeRangeSet.create();
    for (int shard = 301; shard < 390; shard++) {
      var _ = reach.widen(map, keyIn(shard));
      needed = reach.need(map, keyIn(shard));
      assertThat(family.enclosesAll(needed)).isTrue();
      reach.nextRun();
    }
    assertThat(needed.enclosesAll(keyIn(399))).isTrue();
  }

  @Test
  void aRunThatMovesOnAgainAndAgainTakesItsWholeShard() {
    var _ = reach.widen(map, keyIn(7));
    RangeSet<Slice> needed = TreeRangeSet.create();
    for (int i = 0; i < 16; i++) {
      needed = reach.need(map, keyIn(7));
    }
    assertThat(needed).isEqualTo(SliceRanges.wholeShards(map, keyIn(7), 0));
  }
}
