package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Split;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits with real engines and real Raft, three nodes in this process. */
@Tag("system")
class ShardSplitClusterTest {
  private static final long OLD = 2;
  private static final long NEW = 3;
  private static final Slice MIDDLE = Slice.utf8("k5");

  @TempDir Path directory;

  private static void put(ReplicaCluster cluster, long shard, String key) throws Exception {
    assertThat(cluster.put(shard, key, ("of " + key).getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(CommandResult.Applied.class);
  }

  private static void awaitEqual(ReplicaCluster cluster, long shard, int keys) {
    cluster.awaitAllApplied(shard);
    String leader = cluster.awaitLeader(shard);
    assertThat(cluster.content(leader, shard)).hasSize(keys);
    for (String other : cluster.others(leader)) {
      assertThat(cluster.content(other, shard)).isEqualTo(cluster.content(leader, shard));
    }
  }

  @Test
  void theNewShardLivesWhereTheOldOneDoesAlsoWhereTheSplitWasMissed() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(OLD))
            .startAll()) {
      for (int i = 0; i < 100; i++) {
        put(cluster, OLD, String.format("k%02d", i));
      }
      String leader = cluster.awaitLeader(OLD);
      String late = cluster.others(leader).get(0);
      cluster.stop(late);
      ShardReplica old = cluster.replica(leader, OLD);
      assertThat(old.split(new Split(NEW, MIDDLE, Slice.utf8("z"))).get())
          .isInstanceOf(CommandResult.Applied.class);
      assertThat(old.end()).isEqualTo(MIDDLE);
      assertThat(
              old.propose(Command.of(new WriteBatch().put(Slice.utf8("k70"), Slice.EMPTY))).get())
          .isEqualTo(new CommandResult.Moved());

      for (String name : cluster.others(late)) {
        awaitData(cluster, name);
        cluster.open(name, NEW, cluster.names());
      }
      put(cluster, NEW, "k70");
      put(cluster, OLD, "k00");

      // It finds the split in its log.
      cluster.start(late);
      awaitData(cluster, late);
      cluster.open(late, NEW, cluster.names());
      awaitEqual(cluster, OLD, 50);
      awaitEqual(cluster, NEW, 100);

      // One that has no data gets it from the leader.
      assertThat(cluster.replica(late, NEW).loggedBytes()).isPositive();
      long logged = cluster.server(late).loggedBytes();
      cluster.server(late).remove(NEW, new UUID(0x51, NEW));
      assertThat(cluster.server(late).loggedBytes())
          .as("a counter keeps what a replica that left has added")
          .isGreaterThanOrEqualTo(logged);
      cluster.open(late, NEW, List.of());
      put(cluster, NEW, "k71");
      awaitEqual(cluster, NEW, 100);
      assertThat(cluster.replica(late, NEW).state().installedCheckpoints()).isEqualTo(1);

      cluster.stopAll();
      cluster.startAll();
      cluster.names().forEach(name -> cluster.open(name, NEW, cluster.names()));
      put(cluster, NEW, "k99");
      awaitEqual(cluster, OLD, 50);
      awaitEqual(cluster, NEW, 100);
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  private static void awaitData(ReplicaCluster cluster, String name) {
    Awaitility.await().until(() -> cluster.server(name).hasData(NEW));
  }
}
