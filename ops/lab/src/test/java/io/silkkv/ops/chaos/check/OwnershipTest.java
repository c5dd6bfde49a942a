package io.silkkv.ops.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Handovers;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.ReleasedShardStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnershipTest {
  private final ShardMap map =
      ShardMap.initial(
          new UUID(1, 0),
          List.of(new NodeInfo("n1", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3")),
          SplitPoints.evenly(4),
          2);
  private final Ownership ownership = new Ownership(map);

  private static GroupStatus.Builder group(long number, Long... shards) {
    return GroupStatus.newBuilder().setNumber(number).setWhole(true).addAllShards(List.of(shards));
  }

  private List<String> running(GroupStatus.Builder last) {
    return ownership.running(
        "n1", List.of(group(1, 1L).build(), group(2, 3L, 2L).build(), last.build()));
  }

  @Test
  void pendingOperationsAreNamed() {
    assertThat(ownership.pending()).isEmpty();
    assertThat(new Ownership(Merging.plan(map, 2, 3)).pending()).isNotEmpty();
    assertThat(new Ownership(Handovers.plan(map, 2, Handovers.NEW_GROUP)).pending())
        .contains("group 6 has no shard");
  }

  @Test
  void eachShardMustBeInItsGroupAndInNoOther() {
    assertThat(running(group(4, 4L, 5L))).isEmpty();
    assertThat(running(group(4, 3L, 4L, 5L))).hasSize(1);
    assertThat(running(group(4, 4L))).hasSize(1);
    assertThat(running(group(9, 4L, 5L))).hasSize(1);
    assertThat(running(group(4, 4L, 5L).setWhole(false))).hasSize(1);
    assertThat(
            running(group(4, 4L, 5L).addReleased(ReleasedShardStatus.newBuilder().setShardId(3))))
        .containsExactly("n1: group 4 has not dropped shard 3");
  }

  @Test
  void aGroupKeepsItsDirectoryButNotTheEngineOfAMergedShard(@TempDir Path data) throws IOException {
    ShardMap planned = Merging.plan(map, 2, 3);
    String staleLog = "raft/" + ShardMap.groupId(map.clusterId(), 9);
    for (String path :
        List.of(
            "shards/2/engine",
            "shards/3",
            "shards/6/engine",
            "raft/" + map.meta().groupId(),
            staleLog)) {
      Files.createDirectories(data.resolve(path));
    }
    assertThat(new Ownership(Merging.done(planned, planned.merge(2))).orphans("n1", data))
        .containsExactly(
            "n1: " + staleLog + " is an orphan",
            "n1: shards/2/engine is an orphan",
            "n1: shards/3 is an orphan");
  }
}
