package io.silkkv.router.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.MapChanges;
import io.silkkv.router.MapHistory;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapResponse;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;

/** A client that follows the map by its changes alone. */
final class Follower implements Consumer<ShardMap> {
  final LongSummaryStatistics sizes = new LongSummaryStatistics();
  ShardMap known;
  private final boolean compares;
  private MapHistory history;

  Follower(ShardMap first, boolean compares) {
    this.known = first;
    this.compares = compares;
    this.history = MapHistory.NONE.with(first);
  }

  @Override
  public void accept(ShardMap map) {
    if (map.version() == known.version()) {
      return;
    }
    history = history.with(map);
    GetShardMapResponse answer = history.answer(MapChanges.request(known).build(), map).build();
    assertThat(answer.hasChanges()).isTrue();
    sizes.accept(answer.getSerializedSize());
    known = MapChanges.read(known, answer);
    if (compares) {
      // The message form is indexed and checked from scratch.
      assertThat(known).isEqualTo(ShardMap.fromProto(map.toProto()));
    }
  }
}
