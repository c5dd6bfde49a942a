package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of a busy group is put back to a copy of its whole directory, among real nodes. */
@Tag("system")
class RolledBackNodeTest {
  private static final long QUIET = 1;
  private static final long BUSY = 2;
  private static final byte[] VALUE = {1};

  @TempDir Path directory;
  private ReplicaCluster cluster;
  private String old;
  private String behind;
  private String complete;

  /** All are stopped afterwards, and only one of them has the acknowledged key "precious". */
  @BeforeEach
  void rollBack() throws Exception {
    cluster =
        new ReplicaCluster(
                directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(QUIET, BUSY))
            .startAll();
    put(QUIET, "first");
    put(BUSY, "first");
    old = cluster.awaitLeader(BUSY);
    behind = cluster.others(old).get(0);
    complete = cluster.others(old).get(1);
    copy(directory.resolve(old), directory.resolve("snapshot"));
    for (int i = 0; i < 5; i++) {
      put(BUSY, "seen" + i);
    }
    cluster.stop(behind);
    put(BUSY, "precious");
    cluster.stopAll();
    FileUtils.deleteFully(directory.resolve(old));
    Files.move(directory.resolve("snapshot"), directory.resolve(old));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void itElectsNobodyInAnyGroupUntilItHasCaughtUp() throws Exception {
    cluster.restart(behind);
    cluster.restart(old);
    Awaitility.await().until(() -> (hasStoredBan(QUIET) && hasStoredBan(BUSY)) || hasLeader());

    assertThat(hasLeader()).isFalse();
    assertThat(cluster.replica(old, QUIET).group().voteBan()).contains("back in time", behind);

    cluster.restart(complete);
    cluster.awaitAllApplied(BUSY);
    for (String name : cluster.names()) {
      assertThat(cluster.get(name, BUSY, "precious")).as(name).isEqualTo(VALUE);
    }
    cluster.replica(old, BUSY).group().caughtUp();
    assertThat(hasStoredBan(BUSY)).isFalse();
    cluster.replica(cluster.awaitLeader(BUSY), BUSY).group().handOver(List.of(old)).get();
    assertThat(cluster.awaitLeader(BUSY)).isEqualTo(old);
    assertThat(cluster.events())
        .filteredOn(event -> event.contains("VOTE_BANNED"))
        .hasSize(2)
        .allMatch(event -> event.startsWith(old));
    assertThat(cluster.fatals()).isEmpty();
  }

  @Test
  void ifNobodyKnowsTheNodeWithTheLostWritesKeepsThemAndSaysSo() throws Exception {
    Files.delete(directory.resolve(behind).resolve("PEER_MARKS"));
    cluster.restart(behind);
    cluster.restart(old);
    for (int i = 0; i < 5; i++) {
      put(BUSY, "other" + i);
    }

    cluster.restart(complete);

    Awaitility.await()
        .until(() -> !cluster.fatals().isEmpty() || cluster.get(complete, BUSY, "other4") != null);
    assertThat(cluster.fatals())
        .isNotEmpty()
        .allSatisfy(fatal ->
            assertThat(fatal)
                .startsWith(complete)
                .contains("which its leader " + behind + " lacks", "Keep this data directory"));
    assertThat(cluster.get(complete, BUSY, "other0")).isNull();
  }

  private void put(long shard, String key) throws Exception {
    cluster.put(shard, key, VALUE);
    cluster.awaitAllApplied(shard);
  }

  private boolean hasStoredBan(long group) {
    return Files.exists(directory.resolve(old + "/shards/" + group + "/vote-ban/log-damaged"));
  }

  private boolean hasLeader() {
    return cluster.running().stream()
        .anyMatch(
            name -> cluster.replica(name, QUIET).leads() || cluster.replica(name, BUSY).leads());
  }

  /** Of an idle node, in which only its marks may change meanwhile. */
  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    for (String part : List.of("raft", "shards", "witness")) {
      try (Stream<Path> all = Files.walk(from.resolve(part))) {
        for (Path path : all.toList()) {
          Files.copy(path, to.resolve(from.relativize(path)));
        }
      }
    }
  }
}
