package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls that come right after the end of a TTL, when no sweep has found the key yet. */
class ExpiryTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("a-code");
  private static final ByteString KEY_END = ByteString.copyFromUtf8("a-codf");
  private static final int ROUNDS = 5;

  @RegisterExtension final Seeded seeded = new Seeded();

  private World world;
  private SimulatedCluster cluster;
  private ProductLog log;

  @BeforeEach
  void start() {
    world = new World(seeded.random().nextLong(), line -> {});
    log = new ProductLog(world, false);
    cluster = new SimulatedCluster(world, 3);
    Invariants invariants = new Invariants(cluster, List.of());
    do {
      world.run(Duration.ofSeconds(5));
    } while (world.findings().isEmpty() && invariants.unrest().isPresent());
  }

  @AfterEach
  void stop() {
    log.close();
    assertThat(world.findings()).isEmpty();
  }

  @Test
  void noReadSeesAKeyAfterItsTtl() {
    BatchGetRequest batch = BatchGetRequest.newBuilder().addKeys(KEY).addKeys(KEY_END).build();
    ScanRequest scan = ScanRequest.newBuilder().setStart(KEY).setEnd(KEY_END).build();

    assertEndsOnTime("get", this::get);
    assertEndsOnTime(
        "batch get", () -> call(KvGrpc.getBatchGetMethod(), batch).getValues(0).getFound());
    assertEndsOnTime(
        "snapshot get", () -> call(KvGrpc.getSnapshotGetMethod(), batch).getValues(0).getFound());
    assertEndsOnTime("scan", () -> call(KvGrpc.getScanMethod(), scan).getEntriesCount() > 0);
    assertEndsOnTime(
        "count",
        () -> call(KvGrpc.getScanMethod(), scan.toBuilder().setCount(true).build()).getCount() > 0);
  }

  @Test
  void noWriteSeesAKeyAfterItsTtl() {
    WriteRequest.Builder ifAbsent = WriteRequest.newBuilder();
    ifAbsent.addConditionsBuilder().setKey(KEY).setAbsent(true);
    ifAbsent.addMutationsBuilder().getDeleteBuilder().setKey(KEY);
    WriteRequest.Builder increment = WriteRequest.newBuilder();
    increment.addMutationsBuilder().getIncrementBuilder().setKey(KEY).setDelta(1);

    assertEndsOnTime(
        "condition", () -> !call(KvGrpc.getWriteMethod(), ifAbsent.build()).getApplied());
    assertEndsOnTime(
        "increment", () -> call(KvGrpc.getWriteMethod(), increment.build()).getCounters(0) > 1);
  }

  @Test
  void aKeyThatAReadHasMissedStaysAwayUnderTheNextLeader() {
    outlive(30);
    assertThat(get()).isFalse();

    cluster.leaderOf(cluster.map().find(KEY).groupNumber()).orElseThrow().stop(true, Duration.ZERO);

    assertThat(get()).isFalse();
  }

  @Test
  void whileTheLogTakesNoEntriesAnExpiredKeyIsNotReadAndOthersAre() {
    put(10_000);
    Duration stall = Duration.ofMinutes(2);
    cluster.running().forEach(process -> process.host().stallLogs(stall));
    world.run(Duration.ofSeconds(30));

    GetRequest other = GetRequest.newBuilder().setKey(KEY_END).build();
    assertThat(call(KvGrpc.getGetMethod(), other).getFound()).isFalse();
    assertThat(attempt(KvGrpc.getGetMethod(), other.toBuilder().setKey(KEY).build())).isEmpty();

    world.run(stall);
    assertThat(get()).isFalse();
  }

  private void assertEndsOnTime(String what, BooleanSupplier seesKey) {
    put(60_000);
    assertThat(seesKey.getAsBoolean()).as("a %s sees a live key", what).isTrue();
    for (int round = 0; round < ROUNDS; round++) {
      outlive(seeded.random().nextInt(10, 100));
      assertThat(seesKey.getAsBoolean()).as("a %s sees an expired key", what).isFalse();
    }
  }

  /** Puts the key, and lets its TTL pass on the slowest clock. */
  private void outlive(int ttlMillis) {
    put(ttlMillis);
    world.run(Duration.ofMillis(2 + (long) Math.ceil(ttlMillis / (1 - SimulatedNode.DRIFT))));
  }

  private void put(int ttlMillis) {
    WriteRequest.Builder put = WriteRequest.newBuilder();
    put.addMutationsBuilder()
        .getExpiringPutBuilder()
        .setKey(KEY)
        .setValue(ByteString.copyFromUtf8("7"))
        .setTtlMillis(ttlMillis);
    call(KvGrpc.getWriteMethod(), put.build());
  }

  private boolean get() {
    return call(KvGrpc.getGetMethod(), GetRequest.newBuilder().setKey(KEY).build()).getFound();
  }

  @CanIgnoreReturnValue
  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    long began = world.now();
    while (world.since(began).toMinutes() < 1) {
      Optional<R> answer = attempt(method, request);
      if (answer.isPresent()) {
        return answer.get();
      }
      world.run(Duration.ofMillis(5));
    }
    throw new AssertionError("no answer to " + request);
  }

  private <Q, R> Optional<R> attempt(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
    cluster.call(world.any(cluster.nodes), method, request, answer::complete);
    world.runUntil(answer::isDone);
    return answer.join();
  }
}
