package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** TTLs over times in which no replica counts. All wall clocks differ by minutes, and drift. */
class DowntimeTest {
  private static final Duration SHORT = Duration.ofSeconds(60);
  private static final Duration OUTAGE = Duration.ofSeconds(90);
  private static final Duration LONG = Duration.ofSeconds(400);
  private static final Duration DAY = Duration.ofDays(1);

  @RegisterExtension final Seeded seeded = new Seeded();

  private World world;
  private SimulatedCluster cluster;
  private ProductLog log;
  private long writtenAt;

  @BeforeEach
  void start() {
    world = new World(seeded.random().nextLong(), line -> {});
    log = new ProductLog(world, false);
    cluster = new SimulatedCluster(world, 3);
    Invariants invariants = new Invariants(cluster, List.of());
    do {
      world.run(Duration.ofSeconds(5));
    } while (world.findings().isEmpty() && invariants.unrest().isPresent());
    // A new leader needs a second to learn the others' wall clocks.
    SimulatedNode settled;
    do {
      settled = leader();
      world.run(Duration.ofSeconds(5));
    } while (!settled.equals(leader()));
    writtenAt = world.now();
    put("a-long", LONG);
    put("a-short", SHORT);
  }

  @AfterEach
  void stop() {
    log.close();
    assertThat(world.findings()).isEmpty();
  }

  @Test
  void aPowerCutRightAfterThePutCounts() {
    stopAll();
    assertTheOutageHasCounted();
  }

  @Test
  void theFirstConditionAfterARestartMissesAnExpiredKey() {
    stopAll();
    WriteRequest.Builder redeem = WriteRequest.newBuilder();
    redeem.addConditionsBuilder().setKey(bytes("a-short")).setPresent(true);
    redeem.addMutationsBuilder().getDeleteBuilder().setKey(bytes("a-short"));
    assertThat(call(KvGrpc.getWriteMethod(), redeem.build()).getApplied()).isFalse();
  }

  @Test
  void theLastLeaderMayStayDown() {
    world.run(Duration.ofSeconds(3));
    SimulatedNode leader = leader();
    stopAll();
    leader.stop(true, DAY);
    assertTheOutageHasCounted();
  }

  @Test
  void oneRightClockIsEnoughAlthoughItsNodeStartsLast() {
    world.run(Duration.ofSeconds(3));
    stopAll();
    SimulatedNode right = world.any(cluster.nodes);
    right.stop(true, Duration.ofSeconds(2));
    cluster.nodes.stream()
        .filter(node -> !node.equals(right))
        .forEach(node -> node.stepWallClock(DAY));
    assertTheOutageHasCounted();
  }

  @Test
  void wallClocksThatAreSetInTurnEndNoTtl() {
    for (SimulatedNode node : cluster.nodes) {
      node.stepWallClock(DAY);
      world.run(Duration.ofSeconds(5));
      assertThat(get("a-short").getFound()).isTrue();
    }
    stopAll();
    assertTheOutageHasCounted();
  }

  @Test
  void aTimeWithoutAQuorumCounts() {
    SimulatedNode survivor = world.any(cluster.nodes);
    cluster.nodes.stream()
        .filter(node -> !node.equals(survivor))
        .forEach(node -> node.stop(false, OUTAGE));
    world.run(OUTAGE);
    assertTheOutageHasCounted();
  }

  @Test
  void aRollingRestartWithoutAQuorumCounts() {
    SimulatedNode first = cluster.nodes.get(0);
    cluster.nodes.get(1).stop(false, OUTAGE);
    cluster.nodes.get(2).stop(false, OUTAGE);
    world.run(OUTAGE.dividedBy(2));
    first.stop(false, Duration.ZERO);
    world.run(OUTAGE.dividedBy(2));
    assertTheOutageHasCounted();
  }

  @Test
  void aSuspendCounts() {
    cluster.running().forEach(process -> process.host().suspend(OUTAGE));
    world.run(OUTAGE.minusMillis(500));
    assertTheOutageHasCounted();
  }

  @Test
  void aPauseHidesExpiredKeysAtOnce() {
    cluster.running().forEach(process -> process.host().pause(OUTAGE));
    world.run(OUTAGE.minusMillis(500));
    assertTheOutageHasCounted();
  }

  @Test
  void newShardsCountTheirFirstOutage() {
    long first = cluster.map().find(bytes("a")).shardId();
    call(
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(first).setAt(bytes("a-m")).build());
    assertThat(
            world.runUntil(
                () -> shard("a-long") != shard("a-short") && cluster.map().atRest(shard("a-short")),
                SHORT))
        .isTrue();
    call(
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder()
            .setLeftShardId(first)
            .setRightShardId(shard("a-short"))
            .build());
    assertThat(world.runUntil(() -> shard("a-long") == shard("a-short"), SHORT)).isTrue();
    stopAll();
    assertTheOutageHasCounted();
  }

  private void stopAll() {
    cluster.nodes.forEach(node -> node.stop(true, OUTAGE));
    world.run(OUTAGE);
  }

  /** Asks until the first answer. */
  private void assertTheOutageHasCounted() {
    assertThat(get("a-short").getFound()).as("an expired key is found").isFalse();
    GetResponse kept = get("a-long");
    double passed = world.since(writtenAt).toMillis();
    assertThat(kept.getFound()).as("a key expires early").isTrue();
    assertThat((double) (LONG.toMillis() - kept.getMillisLeft()))
        .isBetween(passed * (1 - SimulatedNode.DRIFT) - 3_000, passed * (1 + SimulatedNode.DRIFT));
  }

  private long shard(String key) {
    return cluster.map().find(bytes(key)).shardId();
  }

  private SimulatedNode leader() {
    return cluster.leaderOf(cluster.map().find(bytes("a")).groupNumber()).orElseThrow();
  }

  private void put(String key, Duration ttl) {
    WriteRequest.Builder put = WriteRequest.newBuilder();
    put.addMutationsBuilder()
        .getExpiringPutBuilder()
        .setKey(bytes(key))
        .setTtlMillis(ttl.toMillis());
    call(KvGrpc.getWriteMethod(), put.build());
  }

  private GetResponse get(String key) {
    ReadMode mode =
        world.any(List.of(ReadMode.READ_LEADER, ReadMode.READ_ANY_REPLICA, ReadMode.READ_STALE));
    GetRequest.Builder get = GetRequest.newBuilder().setKey(bytes(key));
    get.getHeaderBuilder().setRead(mode).setMaxAgeMillis(mode == ReadMode.READ_STALE ? 1_000 : 0);
    return call(KvGrpc.getGetMethod(), get.build());
  }

  @CanIgnoreReturnValue
  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    long began = world.now();
    while (world.since(began).compareTo(SHORT) < 0) {
      CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
      cluster.call(world.any(cluster.nodes), method, request, answer::complete);
      world.runUntil(answer::isDone);
      if (answer.join().isPresent()) {
        return answer.join().get();
      }
      world.run(Duration.ofMillis(5));
    }
    throw new AssertionError("no answer to " + request);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
