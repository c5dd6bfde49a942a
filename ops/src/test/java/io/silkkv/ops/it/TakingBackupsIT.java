package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.serve.backup.VotesFile;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.restore.BackupReader;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.DropCutRequest;
import io.silkkv.v1.ExportImageRequest;
import io.silkkv.v1.HoldWritesRequest;
import io.silkkv.v1.ImageVotes;
import io.silkkv.v1.PinCutRequest;
import io.silkkv.v1.ReadImageFileRequest;
import io.silkkv.v1.ReleaseWritesRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in this JVM, shared by all tests. The last one stops two of them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
class TakingBackupsIT {
  private static final long SHARD = TestCluster.DATA_SHARD;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Map<String, String> written = new TreeMap<>();
  private final List<String> notes = new CopyOnWriteArrayList<>();
  private Path root;
  private TestCluster cluster;
  private BackupCatalog catalog;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    root = dir;
    cluster =
        TestCluster.inThisJvm(
            dir,
            ClusterRequest.exactly(3, TestPorts.inARow(30), 2),
            "cluster.groups=2",
            "engine.options=l0-compaction-trigger=16",
            "node.shutdown-millis=1s");
  }

  @BeforeEach
  void newCatalog(@TempDir Path dir) {
    catalog = BackupCatalog.at(dir);
    notes.clear();
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void theNodesOutvoteAWrongClock() throws Exception {
    for (int days : new int[] {-400, 400}) {
      InstantSource wrong = InstantSource.offset(InstantSource.system(), Duration.ofDays(days));
      Instant taken = take(TIMEOUT, wrong).backup().taken();
      assertThat(Duration.between(taken, InstantSource.system().instant()).abs())
          .isLessThan(Duration.ofHours(1));
    }
    assertThat(notes).anyMatch(note -> note.contains("this machine's clock shows"));
  }

  @Test
  @Order(0) // Before a repair replaces files.
  void onlyNewFilesAreCopied() throws Exception {
    byte[] large = new byte[400_000];
    new Random(1).nextBytes(large);
    put("a-large", HexFormat.of().formatHex(large));
    put("z", "old");
    BackupRun.Result full = take(TIMEOUT);
    Map<String, String> before = new TreeMap<>(written);
    put("z", "new");
    BackupRun.Result next = take(TIMEOUT);

    assertThat(content(full.backup())).isEqualTo(before);
    assertThat(content(next.backup())).isEqualTo(written);
    assertThat(full.copiedBytes()).isGreaterThan(large.length);
    // A machine that stalls for seconds makes a backup change its source, and say so.
    if (notes.isEmpty() || source(next).equals(source(full))) {
      assertThat(next.copiedBytes()).isLessThan(large.length / 10);
    }
  }

  @Test
  void storedFilesThatHaveRottedUnnoticedAreCopiedAgain(@TempDir Path dir) throws Exception {
    catalog = BackupCatalog.at(dir);
    put("a-rots", "value");
    for (Backup.File file : take(TIMEOUT).backup().files()) {
      Files.write(dir.resolve("files").resolve(file.sha256()), new byte[(int) file.bytes()]);
    }

    assertThat(content(take(TIMEOUT).backup())).isEqualTo(written);
  }

  @Test
  void aDamagedTableIsTakenFromAnotherReplica() throws Exception {
    String source = source(take(TIMEOUT));
    put("a-damaged", "value");
    cluster.awaitCaughtUp(source, SHARD);
    cluster.admin().flush(cluster.local().spec().address(source));
    Path engine = cluster.local().directory().dataDirectory(source).resolve("shards/2/engine");
    try (Stream<Path> files = Files.list(engine)) {
      Path newest =
          files.filter(file -> file.toString().endsWith(".sst")).max(Path::compareTo).orElseThrow();
      Files.write(newest, new byte[] {-1, -1, -1, -1}, StandardOpenOption.WRITE);
    }

    assertThat(content(take(TIMEOUT).backup())).isEqualTo(written);
  }

  @Test
  void writesGoOnWhenTheCallerIsGone() {
    TestCluster.within(TIMEOUT)
        .untilAsserted(() -> {
          String cut = UUID.randomUUID().toString();
          var leader = service(cluster.leader(SHARD));
          leader.hold(hold(cut, 100));
          put("a-held", "value");
          assertThat(leader.release(release(cut)).getExpired()).isTrue();
        });
  }

  @Test
  void anImageHasTheVotesOfATransactionThatIsUndecided() {
    TestCluster.within(TIMEOUT)
        .untilAsserted(() -> {
          String cut = UUID.randomUUID().toString();
          var held = service(cluster.leader(SHARD));
          held.hold(hold(cut, 4_000));
          // The other shard votes. Nobody can decide while this one's log is held.
          var commit =
              cluster
                  .client()
                  .async()
                  .commit(KvBatch.create().put("z-voted", "yes").put("a-voted", "yes"));
          try {
            TestCluster.within(Duration.ofSeconds(3))
                .untilAsserted(() ->
                    assertThat(votes(SHARD + 1).getVotesList())
                        .anySatisfy(vote -> {
                          assertThat(vote.getPartCount()).isEqualTo(2);
                          assertThat(vote.getParts()).isEqualTo(0b10);
                          assertThat(vote.getWritesList())
                              .extracting(write ->
                                  write.getKey().toStringUtf8()
                                      + "="
                                      + write.getValue().toStringUtf8())
                              .containsExactly("z-voted=yes");
                        }));
          } finally {
            held.drop(DropCutRequest.newBuilder().setCutId(cut).build());
            assertThat(commit.join().applied()).isTrue();
            written.putAll(Map.of("a-voted", "yes", "z-voted", "yes"));
          }
        });
  }

  private ImageVotes votes(long shardId) throws IOException {
    String cut = UUID.randomUUID().toString();
    var node = service(cluster.leader(shardId));
    node.pin(
        PinCutRequest.newBuilder()
            .setCutId(cut)
            .setClusterId(clusterId())
            .addShards(PinCutRequest.Shard.newBuilder().setShardId(shardId))
            .build());
    try {
      for (var file :
          node.export(ExportImageRequest.newBuilder().setCutId(cut).setShardId(shardId).build())
              .getFilesList()) {
        if (file.getName().equals(VotesFile.NAME)) {
          var read =
              ReadImageFileRequest.newBuilder()
                  .setCutId(cut)
                  .setShardId(shardId)
                  .setName(file.getName())
                  .setLength((int) file.getSize());
          return ImageVotes.parseFrom(node.read(read.build()).getData());
        }
      }
      return ImageVotes.getDefaultInstance();
    } finally {
      node.drop(DropCutRequest.newBuilder().setCutId(cut).build());
    }
  }

  @Test
  void aLeaderOfALaterTermConfirmsNoHold() {
    String cut = UUID.randomUUID().toString();
    String leader =
        TestCluster.within(TIMEOUT)
            .until(
                () -> {
                  String now = cluster.leader(SHARD);
                  service(now).hold(hold(cut, 100));
                  return now;
                },
                Objects::nonNull);
    cluster.lead(leader.equals("n1") ? "n2" : "n1", SHARD);
    cluster.lead(leader, SHARD);
    put("a-elected", "value");

    assertThatThrownBy(() -> service(leader).release(release(cut)))
        .hasMessageStartingWith("ABORTED");
  }

  @Test
  void badRequestsAreRefusedWithTheirField() {
    var node = service("n1");
    String cut = UUID.randomUUID().toString();
    var shard = PinCutRequest.Shard.newBuilder().setShardId(3).setIndex(Long.MAX_VALUE);
    var pin = PinCutRequest.newBuilder().setCutId(cut).setClusterId(clusterId()).addShards(shard);
    assertThat(node.pin(pin.build()).getBehindList()).containsExactly(3L);
    pin.setShards(0, shard.setIndex(-1));
    TestCluster.within(TIMEOUT).until(() -> node.pin(pin.build()).getBehindCount() == 0);
    node.export(ExportImageRequest.newBuilder().setCutId(cut).setShardId(3).build());
    var read = ReadImageFileRequest.newBuilder().setCutId(cut).setShardId(3);

    assertThatThrownBy(() -> node.read(read.setName("../other").build()))
        .hasMessageStartingWith("INVALID_ARGUMENT: name");
    assertThatThrownBy(() -> node.read(read.setName("CURRENT").setOffset(-1).build()))
        .hasMessageStartingWith("INVALID_ARGUMENT: offset");
    assertThatThrownBy(() -> node.read(read.setLength(-1).build()))
        .hasMessageStartingWith("INVALID_ARGUMENT: length");
    assertThatThrownBy(() -> node.hold(hold(cut, 4_001))).hasMessageContaining("lease_millis");
    assertThatThrownBy(() -> node.hold(hold("x", 1))).hasMessageContaining("cut_id");
    assertThatThrownBy(() -> node.pin(pin.setClusterId("x").build()))
        .hasMessageContaining("cluster_id");

    Path image =
        cluster.local().directory().dataDirectory("n1").resolve("shards/backups/" + cut + ".3");
    assertThat(image).isNotEmptyDirectory();
    node.drop(DropCutRequest.newBuilder().setCutId(cut).build());
    assertThat(image).doesNotExist();
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aMajorityIsEnough() throws Exception {
    String source = source(take(TIMEOUT));
    cluster.embedded().stop(source);
    put("a-without", source);
    BackupRun.Result next = take(TIMEOUT);
    assertThat(content(next.backup())).isEqualTo(written);

    cluster.embedded().stop(source(next));
    assertThatThrownBy(() -> take(Duration.ZERO))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("no backup was taken");
    assertThat(catalog.ids()).hasSize(2);
  }

  private void put(String key, String value) {
    cluster.client().put(key, value);
    written.put(key, value);
  }

  private BackupRun.Result take(Duration timeout) throws InterruptedException {
    return take(timeout, InstantSource.system());
  }

  private BackupRun.Result take(Duration timeout, InstantSource clock) throws InterruptedException {
    var options = new BackupRun.Options(timeout, Long.MAX_VALUE);
    return new BackupRun(cluster.admin(), options, System::nanoTime, clock, notes::add)
        .into(catalog);
  }

  private static String source(BackupRun.Result result) {
    return result.backup().shards().get(0).nodeId();
  }

  private Map<String, String> content(Backup backup) throws Exception {
    Map<String, String> content = new TreeMap<>();
    new BackupReader(catalog, backup, root)
        .read(
            ByteString.EMPTY,
            ByteString.EMPTY,
            (key, value) -> content.put(key.toUtf8(), value.toUtf8()));
    return content;
  }

  private BackupGrpc.BackupBlockingStub service(String node) {
    return BackupGrpc.newBlockingStub(
        cluster.admin().channel(cluster.local().spec().address(node)));
  }

  private String clusterId() {
    return cluster.local().spec().clusterId().toString();
  }

  private HoldWritesRequest hold(String cut, int millis) {
    return HoldWritesRequest.newBuilder()
        .setCutId(cut)
        .setClusterId(clusterId())
        .addShardIds(SHARD)
        .setLeaseMillis(millis)
        .build();
  }

  private static ReleaseWritesRequest release(String cut) {
    return ReleaseWritesRequest.newBuilder().setCutId(cut).build();
  }
}
