package io.silkkv.node.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupt files on every replica of a shard. No scrub runs, so only what a test does finds them.
 */
class CorruptionTest {
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int KEYS = 12;
  private static final Pattern LOSS = Pattern.compile("run the commands in (\\S+)");
  private static final Pattern ADVICE = Pattern.compile("kv del --hex --range (\\w+) (\\w+)");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final Map<String, ByteString> values = new TreeMap<>();
  private final Map<String, Long> versions = new TreeMap<>();
  private final List<Path> adviceFiles = new ArrayList<>();
  private World world;
  private SimulatedCluster cluster;
  private ProductLog log;

  /** Each value fills a block: of a blob file, or of an SST file. */
  private void start(int nodes, boolean blobs) {
    world =
        new World(
            seeded.random().nextLong(),
            line ->
                LOSS.matcher(line)
                    .results()
                    .forEach(loss -> adviceFiles.add(Path.of(loss.group(1)))));
    log = new ProductLog(world, true);
    EngineOptions engine =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.BLOCK_BYTES, 256)
            .set(EngineOption.TARGET_FILE_BYTES, 256 << 10)
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
            .set(EngineOption.BLOB_MIN_BYTES, blobs ? Layout.BLOB_BYTES : 0)
            .set(EngineOption.SCRUB_PERIOD_SECONDS, 0)
            .build();
    cluster = new SimulatedCluster(world, Layout.manual(nodes, List.of("m"), 1, engine));
    await(() -> isReady());
    world.run(Duration.ofSeconds(15));
    for (int i = 0; i < KEYS; i++) {
      values.put(key(i), bytes("value of " + key(i) + ".".repeat(8_000)));
      versions.put(
          key(i),
          call(KvGrpc.getWriteMethod(), put(key(i), values.get(key(i))).build()).getVersion());
    }
    await(() ->
        replicas().allMatch(replica -> replica.engine().get(Slice.utf8(key(KEYS - 1))) != null));
    var flushes = replicas().map(ShardReplica::flush).toList();
    await(() -> flushes.stream().allMatch(CompletableFuture::isDone));
  }

  @AfterEach
  void nothingElseWentWrong() {
    log.close();
    assertThat(world.findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replicasWithOneBadValueEachHealEachOtherUnderLoad(boolean blobs) {
    start(3, blobs);
    Key counter = new Key(cluster, "counter", Key.Kind.COUNTER);
    counter.start();
    world.every(() -> world.between(1, 200), () -> send(put("busy", bytes("x"))));
    spoilOneValueEach();

    readOn(0, key(1));

    assertHealed();
    counter.stop();
    await(counter::isConfirmed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replicasThatAllNeedTheirBadValueToApplyGoOn(boolean blobs) {
    start(3, blobs);
    spoilOneValueEach();

    ShardReplica leader = replicas().filter(ShardReplica::leads).findFirst().orElseThrow();
    List<Condition> unchanged =
        values.keySet().stream()
            .<Condition>map(key ->
                new Condition.ValueEquals(
                    Slice.utf8(key), Slice.wrap(values.get(key).toByteArray())))
            .toList();
    var _ =
        leader.propose(
            new Command(null, unchanged, new WriteBatch().put(Slice.utf8("done"), Slice.EMPTY)));

    assertHealed();
    assertThat(get("done").getFound()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "3, true", "3, false"})
  void aValueThatIsBadEverywhereIsGivenUpByTheAdvisedCommand(int nodes, boolean blobs) {
    start(nodes, blobs);
    cluster.nodes.forEach(node -> spoil(node, key(5)));
    readOn(0, key(5));

    await(() ->
        cluster.running().stream()
            .allMatch(up -> up.core().state().health().toString().contains("silkkv kv del")));
    for (int second = 0; second < 30; second++) {
      assertThat(cluster.running()).allMatch(up -> up.core().state().ready());
      world.run(Duration.ofSeconds(1));
    }
    assertThat(get(key(4)).getValue()).isEqualTo(values.get(key(4)));
    followAdvice();

    values.remove(key(5));
    assertHealed();
    assertThat(get(key(5)).getFound()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void intactFilesAreTrustedAgainAfterAReadErrorHasPassed(int nodes) {
    start(nodes, true);

    replicas()
        .forEach(replica -> replica.damaged(new CorruptionException("a table", 0, "I/O error")));

    assertHealed();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, true",
    "3, 1, true",
    "3, 3, true",
    "1, 1, false",
    "3, 1, false",
    "3, 3, false"
  })
  void aSplitOrMergeThatMeetsCorruptFootersEnds(int nodes, int damaged, boolean splits) {
    start(nodes, true);
    for (SimulatedNode node : cluster.nodes.subList(0, damaged)) {
      Rot rot = node.rot();
      rot.tables(shard()).forEach(table -> rot.flip(table, rot.read(table).length - 30));
    }

    if (splits) {
      split();
    } else {
      long right = cluster.map().find(bytes("m")).shardId();
      call(
          AdminGrpc.getMergeShardsMethod(),
          MergeShardsRequest.newBuilder().setLeftShardId(shard()).setRightShardId(right).build());
      await(() -> cluster.map().shards().size() == 1);
    }

    assertHealed();
  }

  @Test
  void aSplitThatMissesAFileEnds() throws IOException {
    start(3, true);
    Rot rot = world.any(cluster.nodes).rot();
    rot.files().delete(world.any(rot.tables(shard())));

    split();

    assertHealed();
  }

  @Test
  void theAdviceForAShardThatWasSplitOffSparesItsSibling() {
    start(1, false);
    split();
    call(KvGrpc.getWriteMethod(), put("l", bytes("value of l")).build());
    ShardReplica child =
        cluster.running().get(0).server().replica(cluster.map().find(bytes("l")).shardId());
    await(child.flush()::isDone);
    // The split's range tombstone makes this table begin at the empty key.
    Rot rot = cluster.nodes.get(0).rot();
    rot.flip(Collections.max(rot.tables(child.shardId())), 3);
    child.damaged(new CorruptionException("a table", 0, "has rotted"));

    await(() -> !adviceFiles.isEmpty());
    assertThat(ByteString.fromHex(advice().group(1)).toStringUtf8()).isGreaterThanOrEqualTo(key(6));
    followAdvice();

    values.keySet().removeIf(key -> key.compareTo(key(6)) >= 0);
    assertHealed();
  }

  private MatchResult advice() {
    byte[] commands = cluster.nodes.get(0).rot().read(adviceFiles.get(0));
    return ADVICE
        .matcher(new String(commands, StandardCharsets.US_ASCII))
        .results()
        .findFirst()
        .orElseThrow();
  }

  private void followAdvice() {
    WriteRequest.Builder delete = WriteRequest.newBuilder();
    delete
        .addMutationsBuilder()
        .getDeleteRangeBuilder()
        .setStart(ByteString.fromHex(advice().group(1)))
        .setEnd(ByteString.fromHex(advice().group(2)));
    call(KvGrpc.getWriteMethod(), delete.build());
  }

  private void split() {
    call(
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(shard()).setAt(bytes(key(6))).build());
    await(() -> cluster.map().shards().size() == 3);
  }

  private void spoilOneValueEach() {
    for (int i = 0; i < 3; i++) {
      spoil(cluster.nodes.get(i), key(1 + i));
    }
  }

  private void spoil(SimulatedNode node, String key) {
    Rot rot = node.rot();
    for (Path table : rot.tables(shard())) {
      int at = new String(rot.read(table), ISO_8859_1).indexOf("value of " + key);
      if (at >= 0) {
        rot.flip(table, at);
      }
    }
    assertThat(rot.find()).isPresent();
  }

  private void readOn(int node, String key) {
    StorageEngine engine = replicas().toList().get(node).engine();
    assertThatThrownBy(() -> engine.get(Slice.utf8(key))).isInstanceOf(CorruptionException.class);
  }

  private void assertHealed() {
    await(() -> isReady() && cluster.nodes.stream().allMatch(node -> node.corruptFile().isEmpty()));
    for (SimulatedNode.Running up : cluster.running()) {
      values.forEach((key, value) -> {
        long shardId = cluster.map().find(bytes(key)).shardId();
        VersionedValue found = up.server().replica(shardId).engine().get(Slice.utf8(key));
        assertThat(found.value().toByteArray()).isEqualTo(value.toByteArray());
        assertThat(found.version()).isEqualTo(versions.get(key));
      });
    }
  }

  private boolean isReady() {
    return cluster.running().size() == cluster.nodes.size()
        && cluster.running().stream()
            .allMatch(up ->
                up.core().state().ready()
                    && up.server().groups().stream().allMatch(GroupReplica::intact)
                    && cluster.map().shards().stream()
                        .allMatch(shard -> up.server().replica(shard.shardId()) != null));
  }

  private void await(BooleanSupplier done) {
    long began = world.now();
    while (!done.getAsBoolean()) {
      assertThat(world.findings()).isEmpty();
      assertThat(world.since(began))
          .as(() ->
              cluster.running().stream().map(up -> up.core().state().health()).toList().toString())
          .isLessThan(LIMIT);
      world.run(Duration.ofMillis(200));
    }
  }

  private long shard() {
    return cluster.map().find(bytes(key(0))).shardId();
  }

  private Stream<ShardReplica> replicas() {
    return cluster.running().stream().map(up -> up.server().replica(shard()));
  }

  private void send(WriteRequest.Builder write) {
    cluster.call(world.any(cluster.nodes), KvGrpc.getWriteMethod(), write.build(), answer -> {});
  }

  private GetResponse get(String key) {
    return call(KvGrpc.getGetMethod(), GetRequest.newBuilder().setKey(bytes(key)).build());
  }

  @CanIgnoreReturnValue
  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    List<R> answers = new ArrayList<>();
    await(() -> {
      CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
      cluster.call(world.any(cluster.nodes), method, request, answer::complete);
      world.runUntil(answer::isDone);
      answer.join().ifPresent(answers::add);
      return !answers.isEmpty();
    });
    return answers.get(0);
  }

  private static WriteRequest.Builder put(String key, ByteString value) {
    WriteRequest.Builder put = WriteRequest.newBuilder();
    put.addMutationsBuilder().getPutBuilder().setKey(bytes(key)).setValue(value);
    return put;
  }

  private static String key(int number) {
    return "k" + (10 + number);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
