package io.silkkv.node.platform.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.platform.disk.LocalMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogVolumeTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final String TABLE = "shards/2/engine/1.sst";

  private static final Map<String, String> LOGS =
      Map.of(
          "raft/a/current/log_0-9", "closed".repeat(200_000),
          "raft/a/current/raft-meta", "term=3",
          "raft/b/current/log_inprogress_0", "",
          "raft-removed/c/current/log_0-1", "removed",
          "shards/2/damaged-log/log_1-2", "damaged");

  @RegisterExtension final Seeded seeded = new Seeded();
  @TempDir Path dir;

  private FileSystem files = new LocalFileSystem(new IoCounters());
  private Path data;
  private Path log;

  @BeforeEach
  void aNodeWithData() throws IOException {
    data = directory("data");
    log = directory("log");
    start("n1", data, null);
    for (Map.Entry<String, String> file : LOGS.entrySet()) {
      write(data.resolve(file.getKey()), file.getValue());
    }
    write(data.resolve(TABLE), "table");
  }

  /** Locks are real, whatever the file system. */
  private Path directory(String name) throws IOException {
    files.createDirectories(dir.resolve(name));
    return Files.createDirectories(dir.resolve(name));
  }

  private void write(Path file, String text) throws IOException {
    files.createDirectories(file.getParent());
    DataDirectory.replace(
        files, file.getParent(), file.getFileName().toString(), text.getBytes(UTF_8));
  }

  private String read(Path file) throws IOException {
    return new String(DataDirectory.read(files, file), UTF_8);
  }

  private DataDirectory open(String node, Path root) throws IOException {
    return DataDirectory.open(
        new LocalMount(files),
        root,
        new DataDirectory.Owner(CLUSTER, node),
        DataDirectory.Claim.FOUND,
        UUID::randomUUID);
  }

  private Path start(String node, Path root, Path wanted) throws IOException {
    try (DataDirectory directory = open(node, root);
        LogVolume logs = LogVolume.open(new LocalMount(files), directory, wanted)) {
      return logs.root();
    }
  }

  private Path findOffline(Path root) throws IOException {
    try (DataDirectory directory = DataDirectory.openStopped(new LocalMount(files), root);
        LogVolume logs = LogVolume.openStopped(new LocalMount(files), directory)) {
      return logs.root();
    }
  }

  private void assertIntactIn(Path root) throws IOException {
    for (Map.Entry<String, String> file : LOGS.entrySet()) {
      assertThat(read(root.resolve(file.getKey())).equals(file.getValue()))
          .as(file.getKey())
          .isTrue();
    }
    assertThat(read(data.resolve(TABLE))).isEqualTo("table");
  }

  private void assertRefused(Path root, Path wanted, Object... words) {
    var refusal =
        assertThatExceptionOfType(DataDirectoryException.class)
            .isThrownBy(() -> start("n1", root, wanted));
    for (Object word : words) {
      refusal.withMessageContaining(word.toString());
    }
  }

  @ParameterizedTest
  @CsvSource({"data, log", "log, data", "log, other"})
  void aPowerCutAtAnyStepOfAMoveLosesNothingAndLeavesNothing(String from, String to)
      throws IOException {
    MemFileSystem before = new MemFileSystem();
    files = before;
    aNodeWithData();
    Path source = start("n1", data, directory(from));
    Path target = directory(to);
    boolean cut = true;
    for (int step = 1; cut; step++) {
      MemFileSystem disk = before.crashCloneLosingAll();
      FaultInjectingFileSystem failing = new FaultInjectingFileSystem(disk);
      failing.crashAtMutation(step);
      files = failing;
      try {
        start("n1", data, target);
        cut = false;
      } catch (FaultInjectingFileSystem.SimulatedCrash expected) {
        assertThat(step).isLessThan(1_000);
      }
      // The operator goes on, or changes their mind.
      for (Path wanted : List.of(target, source)) {
        files = step % 2 == 0 ? disk.crashClone(seeded.random()) : disk.crashCloneLosingAll();
        assertIntactIn(findOffline(data));
        assertThat(start("n1", data, wanted)).isEqualTo(wanted);
        assertIntactIn(wanted);
        Path left = wanted.equals(target) ? source : target;
        for (String name : LOGS.keySet()) {
          assertThat(files.exists(left.resolve(name))).as(name).isFalse();
        }
        assertThat(files.exists(left.resolve(LogOwner.FILE))).isFalse();
      }
    }
  }

  @Test
  void theSettingIsNeededUntilTheLogsAreBack() throws IOException {
    Files.createDirectory(log.resolve("lost+found"));
    start("n1", data, log);
    assertIntactIn(log);
    String token = LogOwner.of(files, log).token().toString();
    assertThat(read(data.resolve("LOG_DIR")))
        .isEqualTo("silkkv-log-places 1\nlogs " + token + " " + log + "\n");
    assertThat(read(log.resolve("LOG_IDENTITY")))
        .isEqualTo(
            "silkkv-log-directory 1\ncluster "
                + CLUSTER
                + "\nnode n1\ntoken "
                + token
                + "\ndata "
                + data
                + "\n");
    assertRefused(data, null, "node.log-dir is not set", log);
    start("n1", data, data);
    assertThat(start("n1", data, null)).isEqualTo(data);
    assertIntactIn(data);
    assertThat(files.list(log)).containsExactly("LOCK", "lost+found");
    assertThat(data.resolve("LOG_DIR")).doesNotExist();
  }

  @Test
  void aVolumeThatIsNotMountedIsRefusedAndOneAtAnotherPathIsFound() throws IOException {
    start("n1", data, log);
    Path elsewhere = Files.move(log, dir.resolve("else where"));
    assertRefused(data, log, log, "Mount");
    Files.createDirectory(log);
    for (Path wanted : List.of(log, data, directory("empty"))) {
      assertRefused(data, wanted, log, "Mount");
    }
    assertThatExceptionOfType(DataDirectoryException.class).isThrownBy(() -> findOffline(data));
    assertThat(log).isEmptyDirectory();
    assertIntactIn(start("n1", data, elsewhere));
    assertThat(findOffline(data)).isEqualTo(elsewhere);
  }

  @Test
  void theLogsOfAnotherNodeOrOfLostDataAreRefused() throws IOException {
    Path theirs = start("n2", directory("data2"), directory("log2"));
    assertRefused(data, theirs, theirs, "node n2");
    start("n1", data, log);
    assertRefused(directory("wiped"), log, log, "other logs of this node");
    Files.move(log, dir.resolve("unplugged"));
    Files.move(theirs, log);
    assertRefused(data, log, log, "node n2");
  }

  @Test
  void aCopyOfTheDataGetsTheLogsOnlyOnceTheOriginalIsGone() throws IOException {
    start("n1", data, log);
    Path copy = directory("copy");
    for (String name : List.of("IDENTITY", "LOG_DIR")) {
      Files.copy(data.resolve(name), copy.resolve(name));
    }
    assertRefused(copy, log, data, "is a copy");
    Path old = Files.move(data, dir.resolve("old"));
    assertThat(start("n1", copy, log)).isEqualTo(log);
    assertRefused(old, log, copy, "is a copy");
  }

  @Test
  void theDirectoryIsLocked() throws IOException {
    start("n1", data, log);
    try (var held = DataDirectory.lock(new LocalMount(), "log", log, "")) {
      assertThat(held).isNotNull();
      assertRefused(data, log, "log directory " + log + " is in use");
    }
  }

  @Test
  void logsInBothPlacesAreLeftToTheOperator() throws IOException {
    start("n1", data, log);
    write(data.resolve("raft/a/current/raft-meta"), "term=4");
    assertRefused(data, log, "both in");
    assertRefused(data, data, "both in");
  }

  @Test
  void anUnfitDirectoryIsRefusedBeforeAnythingMoves() throws IOException {
    assertRefused(data, dir.resolve("missing"), "missing is no directory");
    assertRefused(data, directory("data/inside"), "overlaps");
    assertRefused(data, dir, "overlaps");
    write(directory("home").resolve("letter"), "");
    assertRefused(data, dir.resolve("home"), "[letter]");
    files =
        new ForwardingFileSystem(files) {
          @Override
          public long freeBytes(Path directory) {
            return 1_000;
          }
        };
    assertRefused(data, log, "has no space");
    assertIntactIn(start("n1", data, null));
  }

  @Test
  void damagedRecordsAreNamed() throws IOException {
    start("n1", data, log);
    write(log.resolve("LOG_IDENTITY"), "");
    assertRefused(data, log, "LOG_IDENTITY is damaged");
    write(data.resolve("LOG_DIR"), "silkkv-log-places 1\n");
    assertRefused(data, log, "LOG_DIR is damaged");
  }
}
