package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.log.KeptLog;
import io.silkkv.raftsm.log.LogDamagedException;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica of which the medium damaged the log, among three real ones. */
@Tag("system")
class DamagedLogTest {
  private static final long SHARD = 2;

  @TempDir Path directory;

  private static byte[] text(String text) {
    return text.repeat(50).getBytes(StandardCharsets.UTF_8);
  }

  /** Flips a byte of the entry that holds a text, in the newest file of the log. */
  private void damage(String node, String text) throws IOException {
    List<Path> logs;
    try (Stream<Path> all = Files.walk(directory.resolve(node + "/raft"))) {
      logs =
          all.filter(path -> path.getFileName().toString().startsWith("log_inprogress")).toList();
    }
    assertThat(logs).hasSize(1);
    byte[] bytes = Files.readAllBytes(logs.get(0));
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
    assertThat(at).isPositive();
    try (RandomAccessFile file = new RandomAccessFile(logs.get(0).toFile(), "rw")) {
      file.seek(at);
      file.write(bytes[at] ^ 0x01);
    }
  }

  /** Closed files come early, and hold few entries each. */
  private static RaftSettings smallFiles() {
    return new RaftSettings(
        Duration.ofSeconds(1),
        Duration.ofMillis(1_500),
        0.8,
        Duration.ofSeconds(5),
        3 << 20,
        6 << 20,
        128,
        KeptLog.NONE);
  }

  /** Fills some log files; nothing of it is flushed. */
  private static void fill(ReplicaCluster cluster) throws Exception {
    SplittableRandom random = new SplittableRandom(SHARD);
    for (int i = 0; i < 20; i++) {
      byte[] value = new byte[1_000_000];
      random.nextBytes(value);
      cluster.put(SHARD, "key" + i, value);
    }
    cluster.awaitAllApplied(SHARD);
  }

  /** Flips a byte in the middle of the second closed file of a node's log; returns the file. */
  private Path damageClosedFile(String node) throws IOException {
    List<Path> closed;
    try (Stream<Path> all = Files.walk(directory.resolve(node + "/raft"))) {
      closed =
          all.filter(path -> path.getFileName().toString().matches("log_\\d+-\\d+"))
              .sorted(Comparator.comparing(path -> firstIndex(path)))
              .toList();
    }
    assertThat(closed).hasSizeGreaterThanOrEqualTo(2);
    Path file = closed.get(1);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(bytes.length() / 2);
      int before = bytes.read();
      bytes.seek(bytes.length() / 2);
      bytes.write(before ^ 0x10);
    }
    return file;
  }

  private static long firstIndex(Path log) {
    String name = log.getFileName().toString();
    return Long.parseLong(name.substring("log_".length(), name.indexOf('-')));
  }

  private static boolean anybodyLeads(ReplicaCluster cluster, List<String> names) {
    return names.stream().anyMatch(name -> cluster.replica(name, SHARD).leads());
  }

  @Test
  void aReplicaThatLostWhatItAcknowledgedElectsNobodyUntilItHasCaughtUp() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(SHARD))
            .startAll()) {
      cluster.put(SHARD, "first", text("first"));
      String leader = cluster.awaitLeader(SHARD);
      String ignorant = cluster.others(leader).get(0);
      String forgetful = cluster.others(leader).get(1);
      cluster.awaitAllApplied(SHARD);
      cluster.stop(ignorant);
      cluster.put(SHARD, "precious", text("precious"));
      cluster.put(SHARD, "later", text("later"));
      cluster.awaitAllApplied(SHARD);
      cluster.stop(leader);
      cluster.stop(forgetful);
      damage(forgetful, "precious");

      cluster.start(ignorant);
      cluster.start(forgetful);

      assertThat(cluster.events())
          .anyMatch(event -> event.startsWith(forgetful + " LOG_CUT 2 {state=DAMAGED"));
      // Together they are a majority that does not know what was acknowledged.
      Awaitility.await()
          .during(Duration.ofSeconds(5))
          .until(() -> !anybodyLeads(cluster, List.of(ignorant, forgetful)));
      cluster.stop(forgetful);
      cluster.start(forgetful);
      Awaitility.await()
          .during(Duration.ofSeconds(4))
          .until(() -> !anybodyLeads(cluster, List.of(ignorant, forgetful)));

      cluster.start(leader);

      assertThat(cluster.awaitLeader(SHARD)).isEqualTo(leader);
      cluster.awaitAllApplied(SHARD);
      assertThat(cluster.get(forgetful, SHARD, "precious")).isEqualTo(text("precious"));
      cluster.replica(forgetful, SHARD).group().caughtUp();
      assertThat(cluster.events())
          .anyMatch(event -> event.startsWith(forgetful + " VOTES_AGAIN 2"));
      // Now its vote is worth something again.
      cluster.stop(leader);
      assertThat(cluster.awaitLeader(SHARD)).isIn(ignorant, forgetful);
      assertThat(cluster.get(cluster.awaitLeader(SHARD), SHARD, "precious"))
          .isEqualTo(text("precious"));
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  @Tag("soak")
  void aDamagedByteInAClosedFileIsRepairedByTheOthersWhileTheyGoOn() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, smallFiles(), EngineOptions.DEFAULTS, List.of(SHARD))
            .startAll()) {
      fill(cluster);
      String leader = cluster.awaitLeader(SHARD);
      String forgetful = cluster.others(leader).get(0);
      cluster.stop(forgetful);
      Path damaged = damageClosedFile(forgetful);
      byte[] asItIs = Files.readAllBytes(damaged);

      cluster.start(forgetful);

      // Nothing new is written: the leader must notice by itself what this follower lost.
      cluster.awaitAllApplied(SHARD);
      assertThat(cluster.content(forgetful, SHARD)).isEqualTo(cluster.content(leader, SHARD));
      assertThat(cluster.events())
          .anyMatch(event -> event.startsWith(forgetful + " LOG_CUT 2 {state=DAMAGED"));
      Path quarantine = directory.resolve(forgetful + "/shards/" + SHARD + "/damaged-log");
      assertThat(Files.readAllBytes(quarantine.resolve("1-" + damaged.getFileName())))
          .isEqualTo(asItIs);
      cluster.replica(forgetful, SHARD).group().caughtUp();
      // Its vote counts again, and its log is intact.
      cluster.stop(leader);
      assertThat(cluster.awaitLeader(SHARD)).isNotEqualTo(leader);
      cluster.put(SHARD, "after", text("after"));
      cluster.stop(forgetful);
      cluster.start(forgetful);
      cluster.awaitAllApplied(SHARD);
      assertThat(cluster.get(forgetful, SHARD, "after")).isEqualTo(text("after"));
      assertThat(cluster.events()).filteredOn(event -> event.contains("DAMAGED")).hasSize(1);
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void aReplicaThatHasNoOthersRefusesToStartAndSaysWhatToDo() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(
                List.of("n1"), directory, smallFiles(), EngineOptions.DEFAULTS, List.of(SHARD))
            .startAll()) {
      fill(cluster);
      cluster.stop("n1");
      Path damaged = damageClosedFile("n1");
      byte[] asItIs = Files.readAllBytes(damaged);

      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> cluster.start("n1"))
            .isInstanceOf(LogDamagedException.class)
            .hasMessageContaining(damaged + " at offset ")
            .hasMessageContaining("accept-loss");
      }

      assertThat(Files.readAllBytes(damaged)).isEqualTo(asItIs);
      Files.createFile(directory.resolve("n1/shards/" + SHARD + "/vote-ban/accept-loss"));
      cluster.start("n1");
      cluster.put(SHARD, "after", text("after"));
      assertThat(cluster.get("n1", SHARD, "key0")).hasSize(1_000_000);
      assertThat(cluster.get("n1", SHARD, "key19")).isNull();
      assertThat(directory.resolve("n1/shards/" + SHARD + "/vote-ban/accept-loss")).doesNotExist();
    }
  }
}
