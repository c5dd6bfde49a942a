package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * For tests that compare simulated clusters with different settings. Each cluster has one data
 * shard, and otherwise the defaults as far as a {@link Layout} allows.
 */
abstract class SettingsFixture extends TransactionFixture {
  /** The number of the data shard, and of its group. */
  static final long DATA = 2;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private @Nullable ProductLog log;

  /** The node that led the data shard after the start. It gets the calls. */
  SimulatedNode leader;

  /** Each test starts its own clusters. */
  @Override
  @BeforeEach
  void start() {}

  @Override
  @AfterEach
  void nothingIsLeftBehind() {
    if (log != null) {
      log.close();
      assertThat(world.findings()).isEmpty();
    }
  }

  /** Replaces the cluster by one of a single node. Settings are {@code key=value}. */
  void startOne(String... settings) {
    create(1, 1, settings);
    awaitService();
  }

  void startThree(String... settings) {
    create(3, 3, settings);
    awaitService();
  }

  /** Replaces the cluster by one whose nodes have not started yet. */
  void create(int nodes, int founders, String... settings) {
    nothingIsLeftBehind();
    world = new World(seeded.random().nextLong(), line -> {});
    log = new ProductLog(world, false);
    Map<Setting<?>, Object> given = new HashMap<>();
    // A layout names every engine option, which would override the other engine settings.
    given.put(Setting.ENGINE_OPTIONS, List.of());
    given.putAll(Configs.parse(settings));
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    cluster =
        new SimulatedCluster(
            world, new Layout(names, founders, List.of(), 1, EngineOptions.DEFAULTS, given));
  }

  /** Returns when all founders are ready and offer all features. */
  void awaitService() {
    timeUntil(() ->
        cluster.running().stream().allMatch(up -> up.core().state().health().ready())
            && cluster.leaderOf(DATA).isPresent());
    leader = cluster.leaderOf(DATA).orElseThrow();
    contacts = List.of(leader);
  }

  @CanIgnoreReturnValue
  Duration timeUntil(BooleanSupplier done) {
    long began = world.now();
    while (!done.getAsBoolean()) {
      assertThat(world.findings()).isEmpty();
      assertThat(world.since(began)).as("the wait").isLessThan(TIMEOUT);
      world.run(Duration.ofMillis(20));
    }
    return world.since(began);
  }

  /** A group flushes by itself ten seconds after its founding. */
  void awaitTheFirstFlush() {
    world.run(Duration.ofSeconds(12));
  }

  Running up() {
    return leader.running().orElseThrow();
  }

  GroupReplica group() {
    return up().server().group(DATA);
  }

  StorageEngine engine() {
    return up().server().replica(DATA).engine();
  }

  List<SimulatedNode> followers() {
    return cluster.nodes.stream().filter(node -> !node.equals(leader)).toList();
  }

  void flush() {
    var _ = await(up().server().replica(DATA).flush());
  }

  /** Puts the keys from {@link #key key(0)} on, in one write. */
  void store(int keys, IntFunction<String> value) {
    WriteRequest.Builder all = write();
    IntStream.range(0, keys).forEach(i -> all.addMutations(put(key(i), value.apply(i))));
    succeed(StreamCall.newBuilder().setWrite(all));
  }

  @CanIgnoreReturnValue
  StreamReply succeed(StreamCall.Builder call) {
    StreamReply reply = call(call);
    assertThat(reply.hasError()).as("%s", reply.getError()).isFalse();
    return reply;
  }

  /** Sends calls in one message. The list gets their replies. */
  @CanIgnoreReturnValue
  List<StreamReply> sendTogether(int count, IntFunction<StreamCall.Builder> calls) {
    StreamRequest.Builder request = StreamRequest.newBuilder();
    IntStream.range(0, count).forEach(i -> request.addCalls(calls.apply(i).setCallId(i + 1L)));
    List<StreamReply> replies = new ArrayList<>();
    stream(
        KvGrpc.getStreamMethod(),
        request.build(),
        response -> replies.addAll(response.getRepliesList()));
    return replies;
  }

  /** Sends calls in one message, and returns the reasons of those that fail. */
  List<Reason> failuresOf(int count, IntFunction<StreamCall.Builder> calls) {
    List<StreamReply> replies = sendTogether(count, calls);
    timeUntil(() -> replies.size() == count);
    return replies.stream()
        .filter(StreamReply::hasError)
        .map(reply -> reply.getError().getReason())
        .toList();
  }

  static boolean isTableRead(FaultInjectingFileSystem.Call call) {
    return call.operation() == Operation.READ && call.path().toString().endsWith(".sst");
  }

  static String key(int number) {
    return "k" + (100_000 + number);
  }

  static StreamCall.Builder putOf(String key, String value) {
    return StreamCall.newBuilder().setWrite(write(put(key, value)));
  }

  static StreamCall.Builder getOf(String key) {
    return get(key, ReadMode.READ_LEADER);
  }

  /** Text of which compression saves a quarter at most. */
  String noise(int length) {
    byte[] bytes = new byte[length];
    seeded.random().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes).substring(0, length);
  }
}
