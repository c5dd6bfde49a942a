package io.silkkv.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReplicaDiskSpaceTest {
  private static final long SHARD = 2;
  private static final long MIB = 1 << 20;

  private final ShardMap map =
      ShardMap.initial(
          new UUID(1, 0),
          List.of(
              new NodeInfo("n1", "h:1", "h:2", "h:3"),
              new NodeInfo("n2", "h:4", "h:5", "h:6"),
              new NodeInfo("n3", "h:7", "h:8", "h:9")),
          List.of());
  private final FakeShard shard = new FakeShard(SHARD);
  private final AtomicLong clock = new AtomicLong();

  /** Free MiB of each node that answers. */
  private final Map<String, Long> free = new HashMap<>(Map.of("n1", 900L, "n2", 900L, "n3", 900L));

  private Map<String, NodeStatus> statuses() {
    Map<String, NodeStatus> statuses = new HashMap<>();
    free.forEach((node, mib) -> {
      var disk = DiskStatus.newBuilder().setFreeBytes(mib).setReservedBytes(100).setFull(mib < 100);
      statuses.put(node, NodeStatus.newBuilder().setDisk(disk).build());
    });
    return statuses;
  }

  private final ReplicaDiskSpace space =
      new ReplicaDiskSpace(
          "n1",
          () ->
              new DiskStatistics(
                  1_000 * MIB,
                  free.get("n1") * MIB,
                  100 * MIB,
                  free.get("n1") < 100,
                  false,
                  0,
                  null),
          this::statuses,
          new FakeReplicas().add(shard.on("n1")),
          Runnable::run,
          clock::get);

  private String after(int seconds) {
    clock.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    space.tick();

    return space.noSpace(map.byId(SHARD));
  }

  @Test
  void theOwnDiskCountsAndTheMessageNamesItAndTheRemedy() {
    shard.leader = "n1";
    assertThat(after(0)).isEmpty();
    free.put("n1", 99L);
    assertThat(after(1))
        .contains(
            "node n1", 99 * MIB + " bytes are free", "node.disk-reserve-bytes", "Delete data");
    free.put("n1", 200L);
    assertThat(after(1)).isEmpty();
  }

  @Test
  void aDiskThatIsFullGetsWhatMemoryHoldsSoThatDeletesFreeSpace() {
    shard.leader = "n2";
    after(1);
    assertThat(shard.flushes).hasValue(0);
    free.put("n1", 99L);
    after(1);
    assertThat(shard.flushes).hasValue(1);
    for (int i = 0; i < 4; i++) {
      after(1);
    }
    assertThat(shard.flushes).as("not at every look").hasValue(1);
    after(1);
    assertThat(shard.flushes).hasValue(2);
    free.put("n1", 900L);
    after(60);
    assertThat(shard.flushes).hasValue(2);
  }

  @Test
  void aFlushThatWouldFindNoSpaceIsNotBegun() {
    shard.leader = "n2";
    free.put("n1", 0L);
    after(1);
    after(60);
    assertThat(shard.flushes).hasValue(0);
    free.put("n1", 1L);
    after(60);
    assertThat(shard.flushes).hasValue(1);
  }

  @Test
  void theDisksOfTheOtherReplicasCountAtTheLeader() {
    shard.leader = "n1";
    free.put("n3", 5L);
    assertThat(after(5)).contains("node n3");
    free.put("n3", 500L);
    assertThat(after(5)).isEmpty();
  }

  @Test
  void aNodeThatIsGoneForAWhileHoldsNobodyUp() {
    shard.leader = "n1";
    free.put("n3", 5L);
    assertThat(after(5)).contains("node n3");
    free.remove("n3");
    assertThat(after(10)).contains("node n3");
    assertThat(after(11)).isEmpty();
  }
}
