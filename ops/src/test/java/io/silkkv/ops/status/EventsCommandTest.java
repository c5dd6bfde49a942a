package io.silkkv.ops.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.Event;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EventsCommandTest {
  private final ShardMap oneGroup =
      ShardMap.initial(
          new UUID(1, 0),
          List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")),
          SplitPoints.evenly(2),
          1);

  private boolean concernsShardThree(String kind, long number) {
    return EventsCommand.concerns(
        Event.newBuilder().setKind(kind).setShardId(number).build(), oneGroup, 3);
  }

  @Test
  void aShardHasTheElectionsOfItsGroupButNotTheRepairsOfItsNeighbour() {
    assertThat(concernsShardThree("leader_changed", 2)).isTrue();
    assertThat(concernsShardThree("leader_changed", 1)).isFalse();
    assertThat(concernsShardThree("repaired", 3)).isTrue();
    assertThat(concernsShardThree("repaired", 2)).isFalse();
  }
}
