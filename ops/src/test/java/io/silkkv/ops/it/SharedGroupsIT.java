package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.WriteResult;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.Group;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards 2 to 9 begin in group 2, on n1, n2 and n3; n4 begins empty. */
@Tag("soak")
class SharedGroupsIT {
  private static final Executor OWN_THREAD = task -> new Thread(task).start();
  private static final long FIRST_GROUP = 2;

  @Test
  void operationsSurviveWritesAndARestartAndLeaveNoOrphan(@TempDir Path dir) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(4, TestPorts.inARow(40), 8);
    try (TestCluster cluster =
        TestCluster.inThisJvm(
            dir,
            request,
            "placement.automatic=false",
            "cluster.groups=1",
            "io.probe-millis=0",
            "node.shutdown-millis=1")) {
      AdminClient admin = cluster.admin();
      ShardMap first = admin.map().shards();
      try (Writer writer = new Writer(cluster.client(), first)) {
        plan(() -> admin.handOver(9, AdminClient.NEW_GROUP));
        plan(() -> admin.splitShard(2, key(first.byId(2), "m")));
        plan(() -> admin.mergeShards(3, 4));
        ShardMap second = awaitRest(admin);
        assertThat(second.byId(9).groupNumber()).isNotEqualTo(FIRST_GROUP);
        long merged = second.find(first.byId(3).start()).shardId();

        plan(() -> admin.changeReplicas(5, "n4", "n1"));
        plan(() -> admin.handOver(9, FIRST_GROUP));
        plan(() -> admin.mergeShards(6, 7));
        plan(() -> admin.splitShard(merged, key(first.byId(4), "m")));
        restartAll(cluster);

        ShardMap last = awaitRest(admin);
        assertThat(last.shards()).hasSize(8);
        assertThat(last.byId(5).wanted()).containsOnly("n2", "n3", "n4");
        assertThat(last.shardsOf(FIRST_GROUP)).hasSize(7);
        writer.verify();
      }
      TestCluster.within(TestCluster.START_LIMIT).untilAsserted(() -> assertNoOrphan(cluster));
    }
  }

  /** A cluster refuses operations during an election. */
  private static void plan(ThrowingRunnable operation) {
    TestCluster.within(TestCluster.START_LIMIT).untilAsserted(operation);
  }

  private static ByteString key(Shard shard, String suffix) {
    return shard.start().concat(ByteString.copyFromUtf8("\0" + suffix));
  }

  private static ShardMap awaitRest(AdminClient admin) {
    return TestCluster.within(TestCluster.START_LIMIT)
        .until(
            () -> admin.map().shards(),
            map -> map.shards().stream().allMatch(shard -> map.atRest(shard.shardId())));
  }

  private static void restartAll(TestCluster cluster) throws Exception {
    cluster.embedded().close();
    // As an older copy of the directory brings back a group that has ended, without its log.
    Path ended = cluster.local().directory().dataDirectory("n1").resolve("shards/3");
    Files.createFile(Files.createDirectories(ended.resolve("votes")).resolve("1-n1"));
    Files.createFile(ended.resolve("roster"));
    cluster.embedded().start(cluster.local().spec().nodeIds());
  }

  private static void assertNoOrphan(TestCluster cluster) throws IOException {
    ShardMap map = cluster.admin().map().shards();
    assertThat(map.groups()).hasSize(3);
    for (String node : cluster.local().spec().nodeIds()) {
      List<Long> groups =
          map.groups().stream().filter(g -> g.replicaOn(node) != null).map(Group::number).toList();
      List<GroupStatus> running = cluster.status(node).getGroupsList();
      assertThat(running).extracting(GroupStatus::getNumber).as(node).isEqualTo(groups);
      Set<String> directories = new HashSet<>();
      Set<String> logs = new HashSet<>();
      for (GroupStatus group : running) {
        List<Long> shards = map.shardsOf(group.getNumber()).stream().map(Shard::shardId).toList();
        assertThat(group.getHeldList()).as(node).containsExactlyInAnyOrderElementsOf(shards);
        assertThat(group.getReleasedList()).as(node).isEmpty();
        shards.forEach(id -> directories.add(id.toString()));
        directories.add(Long.toString(group.getNumber()));
        logs.add(ShardMap.groupId(map.clusterId(), group.getNumber()).toString());
      }
      Path data = cluster.local().directory().dataDirectory(node);
      assertThat(list(data.resolve("shards"))).as(node).isSubsetOf(directories);
      assertThat(list(data.resolve("raft"))).as(node).isSubsetOf(logs);
      assertThat(list(data.resolve("witness"))).as(node).isSubsetOf(logs);
    }
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }

  /**
   * Rewrites two keys of each shard in turn, by compare-and-set: a write that is lost or applied
   * twice fails a condition.
   */
  private static final class Writer implements AutoCloseable {
    private final KvClient client;
    private final List<byte[]> keys = new ArrayList<>();
    private final long[] versions;
    private final CompletableFuture<Void> running;
    private volatile boolean closed;

    Writer(KvClient client, ShardMap map) {
      this.client = client;
      for (Shard shard : map.shards()) {
        keys.add(key(shard, "a").toByteArray());
        keys.add(key(shard, "z").toByteArray());
      }
      versions = keys.stream().mapToLong(key -> client.put(key, key)).toArray();
      running =
          CompletableFuture.runAsync(
              () -> {
                while (!closed) {
                  round();
                }
              },
              OWN_THREAD);
    }

    private void round() {
      for (int i = 0; i < versions.length; i++) {
        byte[] key = keys.get(i);
        WriteResult result =
            client.write(KvBatch.create().ifVersion(key, versions[i]).put(key, key));
        assertThat(result.applied()).as("key %d at %d: %s", i, versions[i], result).isTrue();
        assertThat(result.version()).isGreaterThan(versions[i]);
        versions[i] = result.version();
      }
    }

    void verify() {
      close();
      running.join();
      round();
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
