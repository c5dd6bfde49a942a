package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Ratis: the thread that evicts a log's cache ends before the close takes the log's lock. */
class ClosingLogTest {
  private static final String NODE = "n1";
  private static final long SHARD = 2;

  @TempDir Path directory;

  @Test
  void whenTheNodeStops() throws Exception {
    assertEvictionEndsFirst(cluster -> cluster.stop(NODE));
  }

  @Test
  void whenTheGroupIsRemoved() throws Exception {
    assertEvictionEndsFirst(cluster ->
        cluster.server(NODE).removeGroup(cluster.groupSpec(SHARD, List.of(NODE)).groupId()));
  }

  private void assertEvictionEndsFirst(Consumer<ReplicaCluster> end) throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(
                List.of(NODE),
                directory,
                HostCluster.fast(),
                EngineOptions.DEFAULTS,
                List.of(SHARD))
            .startAll()) {
      cluster.put(SHARD, "key", new byte[1]);
      GroupReplica group = cluster.replica(NODE, SHARD).group();
      Object raft = field(group, "raft").get(group);
      RaftLogBase log =
          (RaftLogBase) ((RaftServer.Division) field(raft, "division").get(raft)).getRaftLog();
      Field eviction = field(log, "cacheEviction");
      ((AwaitToRun) eviction.get(log)).close();
      CompletableFuture<Boolean> firstUnderLock = new CompletableFuture<>();
      eviction.set(
          log,
          new AwaitToRun("test", () -> {}) {
            @Override
            public void close() {
              firstUnderLock.complete(log.hasWriteLock());
            }
          });

      end.accept(cluster);

      assertThat(firstUnderLock).isCompletedWithValue(false);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
