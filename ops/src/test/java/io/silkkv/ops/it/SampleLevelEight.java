package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.v1.BackupDates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A killed node with what release 0.4.0 stores beyond {@link SampleLevelSeven}: compressed entries
 * in log that is not flushed, runs in zstd that wait on level 0, the IOPS of its volume, and the
 * dates of its {@link SampleArchive}. Stored directories were written with it, so what it writes
 * must not change.
 */
final class SampleLevelEight {
  private static final String DIRECTORY = "level-eight";
  private static final ClusterRequest CLUSTER = ClusterRequest.exactly(1, 23_400, 1);
  private static final String[] SETTINGS = {"cluster.groups=1", "placement.automatic=false"};

  /** Its keys lie in the first shard. */
  private static final String PREFIX = "k/";

  private static final int KEYS = 4_000;

  /** They overlap nothing, and so go down without a rewrite. */
  private static final int BASE_FLUSHES = 4;

  /** Enough for a merge among them, and together too small to be worth a rewrite of the base. */
  private static final int RUNS = 10;

  private static final int KEYS_PER_RUN = 20;

  /** The magic number with which the frame of a compressed entry begins. */
  private static final String ZSTD = new String(HexFormat.of().parseHex("28b52ffd"), ISO_8859_1);

  private SampleLevelEight() {}

  /** Leaves its {@link SampleArchive} in {@code archive}. */
  static void write(Path root, Launcher build) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(root.resolve(DIRECTORY), CLUSTER, build, List.of(SETTINGS))) {
      new SampleArchive(cluster, build).write(root.resolve("archive"));
      for (int step = 0; step <= BASE_FLUSHES + RUNS; step++) {
        cluster.local().spec().endpoints().forEach(cluster.admin()::flush);
        KvBatch batch = KvBatch.create();
        changes(step)
            .forEach((key, value) -> {
              if (value.isEmpty()) {
                batch.delete(key);
              } else {
                batch.put(key, value);
              }
            });
        cluster.client().write(batch);
      }
      cluster.killAll();
    }
    assertHasTheNewFormats(root);
  }

  /** One batch, in which an empty value is a delete. Each run overwrites half of the one before. */
  private static Map<String, String> changes(int step) {
    Map<String, String> changes = new TreeMap<>();
    if (step < BASE_FLUSHES) {
      for (int i = 0; i < KEYS / BASE_FLUSHES; i++) {
        changes.put(key(step * KEYS / BASE_FLUSHES + i), value(step));
      }
    } else {
      for (int i = 0; i < KEYS_PER_RUN; i++) {
        int number = i * KEYS / KEYS_PER_RUN + (step + i) / 2;
        changes.put(key(number), i == step ? "" : value(step));
      }
    }
    return changes;
  }

  private static String key(int number) {
    return PREFIX + (10_000 + number);
  }

  private static String value(int step) {
    return ("written in step " + step + ". ").repeat(15);
  }

  private static void assertHasTheNewFormats(Path root) throws IOException {
    Path data = root.resolve(DIRECTORY).resolve("n1/data");
    Mount mount = new LocalMount();
    try (DataDirectory directory = DataDirectory.openStopped(mount, data)) {
      assertThat(directory.readVolume()).matches(volume -> volume.iops() > 0, "has IOPS");
    }

    Path engine = data.resolve("shards/" + TestCluster.DATA_SHARD + "/engine");
    Levels levels = StoredState.read(mount, engine).levels();
    assertThat(levels.tables(Levels.LAST)).isNotEmpty();
    assertThat(levels.tables(0))
        .hasSizeGreaterThan(1)
        .anyMatch(
            run -> run.smallestSequence() > KEYS && run.entries() > KEYS_PER_RUN, "is merged");
    for (TableMetadata run : levels.tables(0)) {
      Path table = engine.resolve(String.format(Locale.ROOT, "%06d.sst", run.number()));
      Invocation.silkkv("engine", "dump-sst", table, "--limit=1").ends(0, "ZSTD");
    }

    StringBuilder logs = new StringBuilder();
    try (Stream<Path> files = Files.walk(data.resolve("raft"))) {
      for (Path log : files.filter(Files::isRegularFile).toList()) {
        logs.append(Files.readString(log, ISO_8859_1));
      }
    }
    assertThat(logs).contains(ZSTD).doesNotContain(value(BASE_FLUSHES + RUNS));
  }

  /** Starts the stored node, which must have all of it. */
  static void assertWhole(Path root) throws Exception {
    assertHasTheNewFormats(root);
    Map<String, String> expected = new TreeMap<>();
    for (int step = 0; step <= BASE_FLUSHES + RUNS; step++) {
      expected.putAll(changes(step));
    }
    expected.values().removeIf(String::isEmpty);
    try (TestCluster cluster = TestCluster.inThisJvm(root.resolve(DIRECTORY), CLUSTER, SETTINGS)) {
      Map<String, String> found = new TreeMap<>();
      try (KvScan scan = cluster.client().scan(ScanOptions.prefix(PREFIX))) {
        scan.forEachRemaining(entry -> found.put(entry.keyText(), entry.valueText()));
      }
      assertThat(found).isEqualTo(expected);
      assertThat(cluster.replica("n1", TestCluster.DATA_SHARD).getReplayedEntries()).isPositive();
      BackupDates dates =
          TestCluster.within(TestCluster.START_LIMIT)
              .until(() -> cluster.status("n1").getBackups(), read -> read.getVersion() > 0);
      assertThat(dates.getPointUnixMillis()).isPositive().isLessThan(dates.getBackupUnixMillis());
    }
  }
}
