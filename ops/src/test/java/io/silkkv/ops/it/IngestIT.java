package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse.Outcome;
import io.silkkv.v1.IngestGrpc;
import io.silkkv.v1.IngestTable;
import io.silkkv.v1.UploadTableRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node in this JVM, with three shards and a value limit of 1 KiB. */
@Tag("system")
class IngestIT {
  private static TestCluster cluster;

  @TempDir private Path dir;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    ClusterRequest wanted = ClusterRequest.exactly(1, TestPorts.inARow(10), 3);
    cluster =
        TestCluster.inThisJvm(
            home, wanted, "io.policy=none", "node.shutdown-millis=1", "limits.value-bytes=1KiB");
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void deleteAll() {
    cluster.client().deleteAll();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "z\t1\n!\t\nbad\nz\t2\n\\xff\t\\n\n",
        "key,value\nz,1\n!,\"a\nb\"\nz,2\n",
        "[{\"key\":\"z\",\"value\":\"1\"},{\"key\":\"z\",\"value\":\"2\"}]"
      })
  void theResultIsThatOfPuts(String text) {
    String format = "--format=" + (text.startsWith("key") ? "csv" : "auto");
    cluster.client().put("kept", "old");
    assertThat(load(text, format, "--on-error=skip")).endsWith("exit 0");
    Map<String, String> byPuts = stored();
    deleteAll();
    cluster.client().put("kept", "old");
    long before = cluster.client().put("z", "old");

    assertThat(load(text, format, "--on-error=skip", "--ingest", "--temp-dir=" + dir))
        .endsWith("exit 0");

    assertThat(stored()).isEqualTo(byPuts).containsEntry("z", "2");
    assertThat(cluster.client().get("z").orElseThrow().version()).isGreaterThan(before);
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void badInputLoadsNothing() {
    assertThat(load("a\t1\nb\t" + "x".repeat(1025), "--ingest"))
        .contains("line 2", "limit is 1024", "exit 2");
    assertThat(load("a\t1\n", "--ingest", "--temp-dir=" + dir.resolve("missing")))
        .contains("missing", "exit 2");
    assertThat(load("a\t1\n", "--ingest", "--rate=1KiB")).contains("--rate", "exit 2");
    assertThat(load("", "--ingest")).contains("loaded 0 records", "exit 0");
    assertThat(stored()).isEmpty();
  }

  @Test
  void aRangeIsReplacedAlsoWhereItHasNoRecordsAndAcrossASplit() throws Exception {
    Stream.of("!", "#", "m", "m150x", "m299x", "zz")
        .forEach(key -> cluster.client().put(key, "old"));
    cluster.client().put(new byte[] {-1, -1}, new byte[0]);
    Map<String, String> expected = new TreeMap<>(Map.of("!", "old"));
    long floor = 1L << 40;
    KeyRange range = new KeyRange(ByteString.copyFromUtf8("#"), ByteString.EMPTY);
    try (Ingester ingester =
        new Ingester(
            cluster.admin(),
            new Ingester.Options(floor, range, dir, TestCluster.START_LIMIT, 4096))) {
      for (int i = 100; i < 300; i++) {
        expected.put("m" + i, "v".repeat(i));
        ingester.add(Slice.utf8("m" + i), Slice.utf8("v".repeat(i)));
      }
      split("m299a");
      split("m299");
      assertThat(ingester.finish().records()).isEqualTo(200);
    }
    assertThat(stored()).isEqualTo(expected);
    for (Shard shard : map().shards()) {
      assertThat(cluster.client().delete(KeyOrder.next(shard.start()).toByteArray()))
          .isGreaterThan(floor);
    }
  }

  @Test
  void aCommitIsAppliedOnceAlsoAfterASplit() {
    CommitTableRequest.Builder request = commitAt("d1");
    request
        .getClearBuilder()
        .setStart(ByteString.copyFromUtf8("d1"))
        .setEnd(ByteString.copyFromUtf8("d9"));
    assertThat(outcome(request)).isEqualTo(Outcome.APPLIED);
    cluster.client().put("d2", "later");
    split("d5");
    assertThat(outcome(request)).isEqualTo(Outcome.APPLIED);
    assertThat(outcome(request.setId(UuidBytes.of(new UUID(2, 2))))).isEqualTo(Outcome.SPLIT);
    assertThat(stored()).containsKey("d2");
  }

  @Test
  void theNodeRefusesWhatIsNoTableOrNotTheShards() {
    ByteString key = ByteString.copyFromUtf8("t");
    IngestTable table =
        IngestTable.newBuilder()
            .setFirstKey(key)
            .setLastKey(key)
            .setEntries(1)
            .setFileBytes(100)
            .build();
    CommitTableRequest.Builder commit = commitAt("t").setTable(table);
    UploadTableRequest junk =
        UploadTableRequest.newBuilder()
            .setId(commit.getId())
            .setTable(table)
            .setChunk(ByteString.copyFrom(new byte[100]))
            .build();
    TestCluster.within(TestCluster.START_LIMIT)
        .untilAsserted(() ->
            assertThatThrownBy(() -> node().upload(junk)).hasMessageContaining("INVALID_ARGUMENT"));
    assertThat(outcome(commit)).isEqualTo(Outcome.NOT_STAGED);
    assertThat(outcome(commit.addHolderPeerIds("n1"))).isEqualTo(Outcome.NOT_STAGED);
    commit.clearTable().getClearBuilder().setStart(ByteString.EMPTY);
    assertThatThrownBy(() -> node().commit(commit.build())).hasMessageContaining("does not own");
    assertThatThrownBy(() -> node().commit(commit.setShardId(ShardMap.META_SHARD_ID).build()))
        .hasMessageContaining("data shard");
  }

  private static CommitTableRequest.Builder commitAt(String key) {
    return CommitTableRequest.newBuilder()
        .setId(UuidBytes.of(new UUID(1, key.hashCode())))
        .setShardId(map().find(ByteString.copyFromUtf8(key)).shardId());
  }

  private static Outcome outcome(CommitTableRequest.Builder request) {
    return TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> node().commit(request.build()), answer -> true)
        .getOutcome();
  }

  private static IngestGrpc.IngestBlockingStub node() {
    return IngestGrpc.newBlockingStub(cluster.admin().channel(map().node("n1")));
  }

  private static ShardMap map() {
    return cluster.admin().map().shards();
  }

  private static void split(String key) {
    ByteString at = ByteString.copyFromUtf8(key);
    TestCluster.within(TestCluster.START_LIMIT)
        .untilAsserted(() -> cluster.admin().splitShard(map().find(at).shardId(), at));
    TestCluster.within(TestCluster.START_LIMIT).until(() -> map().find(at).start().equals(at));
  }

  private static Map<String, String> stored() {
    Map<String, String> all = new TreeMap<>();
    try (KvScan scan = cluster.client().scan(ScanOptions.all())) {
      scan.forEachRemaining(entry -> all.put(entry.keyText(), entry.valueText()));
    }
    return all;
  }

  /** All that it prints, and its exit code. */
  private static String load(String input, String... options) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    Console console =
        new Console(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            out,
            out,
            new Console.Terminals(false, false, false),
            () -> 0,
            Map.of());
    Stream<String> command =
        Stream.of("load", "-", "--endpoint", cluster.local().spec().address("n1"));
    int exitCode =
        OpsMain.run(console, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    return printed.toString(UTF_8) + "exit " + exitCode;
  }
}
