package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.log.LogDamagedException;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Every file and directory of a replica: missing, empty, or back from an older copy. */
@Tag("system")
class LostFilesTest {
  private static final long SHARD = 2;
  private static final String GROUP = new UUID(0x51, SHARD).toString();
  private static final String LOG = "raft/" + GROUP + "/current";

  /**
   * Each row is a harm and the paths that it hits. "old" is from before the log was purged,
   * "recent" from before the last write. OLDEST, CLOSED and OPEN are segments with entries that are
   * not flushed.
   */
  private static final List<String> LOSSES =
      List.of(
          "missing raft",
          "empty LOG",
          "old raft",
          "recent raft",
          "missing OPEN",
          "empty OPEN",
          "recent OPEN",
          "missing OPEN CLOSED",
          "missing CLOSED",
          "empty CLOSED",
          "missing OLDEST",
          "missing shards",
          "old shards",
          "empty shards/2/engine",
          "missing shards/2/engine/CURRENT",
          "empty MANIFEST",
          "missing TABLE",
          "missing raft shards",
          "old raft shards",
          "missing raft witness",
          "missing raft shards witness");

  /** What has a second copy, or was not needed. */
  private static final List<String> HARMLESS =
      List.of(
          "missing raft-removed shards/2/purged-log",
          "missing witness",
          "old witness",
          "empty witness/GROUP/log-end witness/GROUP/raft-meta.conf",
          "missing LOG/raft-meta LOG/raft-meta.conf",
          "empty LOG/raft-meta LOG/raft-meta.conf",
          "missing shards/2/votes",
          "recent shards",
          "stray raft shards witness LOG shards/2 shards/2/votes shards/2/engine");

  @TempDir Path directory;
  private ReplicaCluster cluster;
  private String victim;
  private Path data;
  private Map<String, String> content;

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatals()).isEmpty();
  }

  /** One row for each way to notice a loss: stopping Ratis takes a second. */
  @Test
  void oneOfThreeNoticesALossWithoutTheOthers() throws Exception {
    live("n1", "n2", "n3");
    cluster.stopAll();
    for (String row :
        List.of(
            "recent OPEN",
            "old shards",
            "missing raft witness",
            "missing raft shards",
            "missing raft shards witness",
            "missing witness")) {
      harm(row);
      assertThat(startsBanned()).as(row).isEqualTo(LOSSES.contains(row));
    }
  }

  @Tag("soak")
  @TestFactory
  Stream<DynamicTest> oneOfThreeIsRepairedAndVotesOnlyIfItLostNothing() throws Exception {
    live("n1", "n2", "n3");
    return Stream.concat(LOSSES.stream(), HARMLESS.stream())
        .map(row -> DynamicTest.dynamicTest(row, () -> isRepaired(row)));
  }

  private void isRepaired(String row) throws IOException {
    harm(row);
    assertThat(startsBanned()).isEqualTo(LOSSES.contains(row));
    cluster.awaitAllApplied(SHARD);
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(() -> cluster.content(victim, SHARD).equals(content));
    assertThat(cluster.replica(victim, SHARD).group().members().voters()).hasSize(3);
    cluster.replica(victim, SHARD).group().caughtUp();
    cluster.stop(victim);
    assertThat(startsBanned()).as("banned after its repair").isFalse();
  }

  @Tag("soak")
  @Test
  void anOnlyReplicaRefusesToStartUntilItsFilesAreBackOrGivenUp() throws Exception {
    live("n1");
    for (String row : LOSSES) {
      harm(row);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> cluster.restart(victim), row)
            .hasStackTraceContaining("accept-loss and start again");
        cluster.stop(victim);
      }
    }
    harm("missing raft");
    assertThatThrownBy(() -> cluster.restart(victim)).isInstanceOf(LogDamagedException.class);
    copy(directory.resolve("whole/raft"), data.resolve("raft"));
    assertThat(startsBanned()).isFalse();
    cluster.awaitAllApplied(SHARD);
    assertThat(cluster.content(victim, SHARD)).isEqualTo(content);

    for (String row : List.of("missing raft", "missing shards")) {
      harm(row);
      Files.createFile(
          Files.createDirectories(data.resolve("shards/2/vote-ban")).resolve("accept-loss"));
      assertThat(startsBanned()).isFalse();
      cluster.put(SHARD, "after", new byte[1]);
      assertThat(cluster.replica(victim, SHARD).group().members())
          .isEqualTo(new GroupMembers(Set.of(victim), true));
      cluster.stop(victim);
      assertThat(startsBanned()).isFalse();
    }
  }

  @Tag("soak")
  @Test
  void aFirstStartThatIsKilledAtAnyStepIsNoLoss() throws IOException {
    create("n1", "n2", "n3");
    victim = "n1";
    data = directory.resolve(victim);
    List<Path> moments = new CopyOnWriteArrayList<>();
    cluster.disk(real ->
        new ForwardingFileSystem(real) {
          @Override
          public void syncDirectory(Path path) throws IOException {
            Path moment = directory.resolve("moment-" + moments.size());
            copy(data, moment);
            moments.add(moment);
          }
        });
    cluster.start(victim);
    cluster.disk(real -> real);
    assertThat(moments).hasSizeGreaterThan(5);
    for (Path moment : moments) {
      cluster.stop(victim);
      delete(data);
      copy(moment, data);
      cluster.start(victim);
    }
    assertThat(cluster.events()).noneMatch(event -> event.contains("VOTE_BANNED"));
  }

  private void create(String... names) throws IOException {
    RaftSettings settings = TestSettings.keepingNoLog();
    cluster =
        new ReplicaCluster(
            List.of(names), directory, settings, EngineOptions.DEFAULTS, List.of(SHARD));
    cluster.expectShards(10_000);
  }

  /** Leaves copies of the victim's directory at three ages. */
  private void live(String... names) throws Exception {
    create(names);
    String leader = cluster.startAll().awaitLeader(SHARD);
    victim = cluster.others(leader).stream().findFirst().orElse(leader);
    data = directory.resolve(victim);
    write("a", 1, 10);
    keep("old");
    cluster.restart(victim);
    write("b", 5, 200_000);
    for (String name : names) {
      cluster.replica(name, SHARD).flush().get();
      Awaitility.await().until(() -> cluster.replica(name, SHARD).state().logStartIndex() > 4);
    }
    write("c", 6, 200_000);
    keep("recent");
    cluster.restart(victim);
    write("d", 1, 10);
    content = cluster.content(victim, SHARD);
    keep("whole");
  }

  private void write(String prefix, int count, int bytes) throws Exception {
    for (int i = 0; i < count; i++) {
      cluster.put(SHARD, prefix + i, new byte[bytes]);
    }
    cluster.awaitAllApplied(SHARD);
  }

  private void keep(String age) throws IOException {
    cluster.stop(victim);
    copy(data, directory.resolve(age));
  }

  private boolean startsBanned() throws IOException {
    int before = cluster.events().size();
    cluster.restart(victim);
    return cluster.events().stream().skip(before).anyMatch(event -> event.contains("VOTE_BANNED"));
  }

  private void harm(String row) throws IOException {
    cluster.stop(victim);
    delete(data);
    copy(directory.resolve("whole"), data);
    List<String> words = List.of(row.split(" "));
    for (String word : words.subList(1, words.size())) {
      Path path = path(word);
      switch (words.get(0)) {
        case "missing" -> delete(path);
        case "empty" -> empty(path);
        case "stray" -> Files.createFile(path.resolve(".DS_Store"));
        default -> {
          delete(path);
          copy(directory.resolve(words.get(0)).resolve(data.relativize(path)), path);
        }
      }
    }
  }

  private Path path(String word) throws IOException {
    return switch (word) {
      case "OPEN" -> find(LOG, "log_inprogress.*").last();
      case "CLOSED" -> find(LOG, "log_\\d.*").last();
      case "OLDEST" -> find(LOG, "log_\\d.*").first();
      case "MANIFEST" -> find("shards/2/engine", "MANIFEST.*").last();
      case "TABLE" -> find("shards/2/engine", ".*sst").last();
      default -> data.resolve(word.replace("LOG", LOG).replace("GROUP", GROUP));
    };
  }

  /** In the order of the numbers in their names. */
  private SortedSet<Path> find(String parent, String name) throws IOException {
    TreeSet<Path> found =
        new TreeSet<>(
            Comparator.<Path>comparingInt(path -> path.toString().length())
                .thenComparing(Path::toString));
    try (Stream<Path> all = Files.list(data.resolve(parent))) {
      all.filter(path -> path.getFileName().toString().matches(name)).forEach(found::add);
    }
    return found;
  }

  private static void empty(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      delete(path);
      Files.createDirectory(path);
    } else {
      Files.write(path, new byte[0]);
    }
  }

  private static void delete(Path root) throws IOException {
    FileUtils.deleteFully(root);
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      try (Stream<Path> all = Files.walk(from)) {
        for (Path path : all.toList()) {
          Files.copy(path, to.resolve(from.relativize(path)));
        }
      }
    }
  }
}
