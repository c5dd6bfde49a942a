package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that read uncached keys, while followers have slower disks than their leader. */
class ApplyLagTest extends TransactionFixture {
  private static final long GROUP = 2;
  private static final int KEYS = 10_000;
  private static final int KEYS_PER_WRITE = 32;

  /** A follower then applies about a quarter of what the writers offer. */
  private static final Duration SLOW_READ = Duration.ofMillis(24);

  private static final Duration WRITE_EVERY = Duration.ofMillis(50);
  private static final int WRITERS = 3;
  private static final Duration FAILOVER = Duration.ofSeconds(3);

  /** The writes that read. */
  enum Kind {
    CONDITION,
    INCREMENT,
    TOUCH,
    PUT_KEEPING_TTL,
    TRANSACTION
  }

  private SimulatedNode leader;
  private List<SimulatedNode> followers;
  private int nextKey;
  private int inFlight;
  private int written;
  private int failed;

  @Override
  Layout layout() {
    return Layout.manual(3, List.of("m"), 1, EngineOptions.DEFAULTS)
        .with(EngineOption.BLOCK_BYTES, "64")
        .with(Setting.REQUESTS_DISK_READ_WORKERS, 4)
        .with(Setting.NODE_SLOW_MILLIS, 0)
        .with(Setting.ENGINE_BLOCK_CACHE_BYTES, "32MiB");
  }

  @BeforeEach
  void fill() {
    WriteRequest.Builder all = write();
    IntStream.range(0, KEYS).forEach(i -> all.addMutations(put(key(i), "1000000000000000000")));
    assertThat(call(StreamCall.newBuilder().setWrite(all)).hasError()).isFalse();

    // Followers learn of the commit with the next heartbeat.
    world.run(Duration.ofSeconds(2));
    for (Running up : cluster.running()) {
      up.server().replicas().forEach(replica -> await(replica.flush()));
    }
    leader = cluster.leaderOf(GROUP).orElseThrow();
    followers = cluster.nodes.stream().filter(node -> !node.equals(leader)).toList();
    contacts = List.of(leader);
  }

  @AfterEach
  void endTheLoad() {
    repeating = false;
    cluster.nodes.forEach(node -> node.diskTakes(Duration.ZERO, Duration.ZERO));
  }

  @ParameterizedTest
  @EnumSource
  void theLeaderSlowsItsWritersToWhatAFollowerApplies(Kind kind) {
    followers.forEach(node -> node.diskTakes(SLOW_READ, Duration.ZERO));
    offer(kind);

    LongSummaryStatistics lagMillis = lagOfTheBetterFollower(Duration.ofSeconds(15));

    assertThat(lagMillis.getMax()).isLessThan(FAILOVER.toMillis());
    assertThat(lagMillis.getAverage()).isBetween(200.0, 1_200.0);
    assertThat(written).as("of about 85 that a follower can apply").isGreaterThan(60);
    assertThat(failed).isZero();
    assertThat(failover()).isLessThan(FAILOVER);
  }

  @Test
  void aRenewalDoesNotWaitForThePaceOfOtherWrites() {
    WriteRequest.Builder renewal =
        write()
            .addConditions(Condition.newBuilder().setKey(bytes("lock")).setValueEquals(bytes("me")))
            .addMutations(touch("lock"));
    assertThat(
            call(StreamCall.newBuilder().setWrite(write().addMutations(put("lock", "me"))))
                .hasError())
        .isFalse();
    followers.forEach(node -> node.diskTakes(SLOW_READ, Duration.ZERO));
    offer(Kind.CONDITION);
    world.run(Duration.ofSeconds(2));

    for (int i = 0; i < 10; i++) {
      world.run(Duration.ofMillis(300));
      long began = world.now();
      assertThat(call(StreamCall.newBuilder().setWrite(renewal)).hasError()).isFalse();
      assertThat(world.since(began)).isLessThan(ApplyLag.TICK);
    }
    assertThat(written).as("of the 100 that were offered").isLessThan(60);
  }

  @Test
  void oneSlowFollowerSlowsNobodyAndDoesNotKeepTheLeadership() {
    SimulatedNode slow = followers.get(0);
    slow.diskTakes(SLOW_READ, Duration.ZERO);
    offer(Kind.CONDITION);
    world.run(Duration.ofSeconds(5));

    assertThat(written).as("of 100 that are offered").isGreaterThan(85);
    assertThat(group(slow).applyLag()).isGreaterThan(FAILOVER);
    assertThatThrownBy(
            () -> await(group(leader).transferLeadership(slow.running().orElseThrow().peerId())))
        .hasMessageContaining("ms late");

    // Only the slow one gets the last entries, so the other cannot win the election.
    world.cutRaft(leader.name, followers.get(1).name);
    world.run(Duration.ofMillis(200));
    assertThat(failover()).isLessThan(FAILOVER);
    assertThat(cluster.leaderOf(GROUP)).contains(followers.get(1));
  }

  @Test
  void nobodyIsSlowedForFollowersThatCouldNotTakeOver() {
    followers.get(0).stop(false, Duration.ofHours(1));
    followers.get(1).diskTakes(SLOW_READ, Duration.ZERO);
    offer(Kind.CONDITION);
    world.run(Duration.ofSeconds(5));

    assertThat(written).as("of 100 that are offered").isGreaterThan(85);
    assertThat(group(followers.get(1)).applyLag()).isGreaterThan(FAILOVER);
  }

  @Test
  void aRestartReplaysItsLogWithManyReadsAtOnce() {
    offer(Kind.TOUCH);
    world.run(Duration.ofSeconds(5));
    repeating = false;
    SimulatedNode node = followers.get(0);
    long end = group(leader).state().appliedIndex();
    cluster.diskLatency = Duration.ofMillis(5);
    node.stop(false, Duration.ZERO);
    world.runUntil(() -> node.running().isPresent());
    long began = world.now();

    world.runUntil(() -> group(node).state().appliedIndex() >= end);

    // A key takes an index partition and a data block.
    Duration oneByOne = cluster.diskLatency.multipliedBy(2L * written * KEYS_PER_WRITE);
    assertThat(world.since(began)).isBetween(oneByOne.dividedBy(8), oneByOne.dividedBy(2));
  }

  private LongSummaryStatistics lagOfTheBetterFollower(Duration time) {
    var millis = new LongSummaryStatistics();
    world.every(
        () -> ApplyLag.TICK,
        () ->
            followers.stream()
                .mapToLong(node -> group(node).applyLag().toMillis())
                .min()
                .ifPresent(millis));
    world.run(time);
    return millis;
  }

  /** The time from kill -9 of the leader until another one serves. */
  private Duration failover() {
    repeating = false;
    long began = world.now();
    leader.stop(false, Duration.ofHours(1));
    world.runUntil(() -> followers.stream().anyMatch(node -> group(node).state().ready()));

    return world.since(began);
  }

  private void offer(Kind kind) {
    world.every(
        () -> WRITE_EVERY,
        () -> {
          if (repeating && inFlight < WRITERS) {
            inFlight++;
            sendUntilAdmitted(next(kind));
          }
        });
  }

  private void sendUntilAdmitted(StreamCall.Builder call) {
    var _ =
        send(call)
            .thenAccept(reply -> {
              if (repeating && isThrottled(reply.getError())) {
                var pause = Duration.ofMillis(reply.getError().getRetryAfterMillis());
                world.after(pause, () -> sendUntilAdmitted(call));
                return;
              }
              inFlight--;
              written++;
              failed += reply.hasError() ? 1 : 0;
            });
  }

  private static boolean isThrottled(ErrorDetail error) {
    return error.getReason() == Reason.OVERLOADED
        && error.getApplied() == Applied.NEVER
        && error.getMessage().contains("applying of the log");
  }

  /** Each of its keys is in a block that nobody has read. */
  private StreamCall.Builder next(Kind kind) {
    WriteRequest.Builder request = write();
    for (int i = 0; i < KEYS_PER_WRITE; i++) {
      String key = key(3 * nextKey++);
      request.addMutations(
          switch (kind) {
            case CONDITION -> put(key, "1");
            case INCREMENT -> add(key, 1);
            case TOUCH, TRANSACTION -> touch(key);
            case PUT_KEEPING_TTL -> Mutation.newBuilder().setPutKeepingTtl(put(key, "1").getPut());
          });
      if (kind == Kind.CONDITION) {
        request.addConditions(Condition.newBuilder().setKey(bytes(key)).setPresent(true));
      }
    }
    return kind == Kind.TRANSACTION
        ? commit(request.addMutations(put("z" + nextKey, "1")))
        : StreamCall.newBuilder().setWrite(request);
  }

  private static String key(int i) {
    return "a" + (10_000 + i);
  }

  private static GroupReplica group(SimulatedNode node) {
    return node.running().orElseThrow().server().group(GROUP);
  }
}
