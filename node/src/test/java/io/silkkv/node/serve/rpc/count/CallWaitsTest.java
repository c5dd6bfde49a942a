package io.silkkv.node.serve.rpc.count;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.get;
import static io.silkkv.node.serve.rpc.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SlowLog;
import io.silkkv.node.platform.latency.SlowTotals;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.TestCluster;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.propose.TimedOutcome;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which stages each kind of call passes, from the wire to the fake shard. */
class CallWaitsTest {
  private TestCluster cluster;
  private TestCluster.Node node;

  @BeforeEach
  void start() throws IOException {
    cluster = TestCluster.of(2);
    node = cluster.node(1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Without those that any call may meet. */
  private List<Stage> stages(CallKind kind) {
    CallWaits waits = node.services.counters().waits();
    return Stage.ALL.stream()
        .filter(stage -> stage != Stage.GC && stage != Stage.CPU && stage != Stage.OTHER)
        .filter(stage -> waits.times(kind).containsKey(stage))
        .toList();
  }

  @Test
  void aWriteHasTheStagesOfItsEntry() {
    cluster.shard(2).proposals =
        command -> {
          long now = System.nanoTime();
          TimedOutcome outcome = new TimedOutcome();
          long step = 60_000_000_000L;
          outcome.applied(
              cluster.shard(2).apply(command),
              new EntryTimes(now + step, now + 2 * step, now + 3 * step, now + 4 * step));
          return outcome;
        };
    assertThat(node.kv().write(write("a", "1")).getApplied()).isTrue();
    assertThat(stages(CallKind.SHORT_WRITE))
        .containsExactly(Stage.BATCH, Stage.LOG_SYNC, Stage.REPLICATION, Stage.APPLY);
  }

  @Test
  void aGetFromMemoryWaitsForNothing() {
    assertThat(node.kv().get(get("a")).getFound()).isFalse();
    assertThat(stages(CallKind.SHORT_READ)).isEmpty();
  }

  @Test
  void readsShowTheirQueueFilesBarrierAndOtherNodes() {
    cluster.shard(2).engine.put("cold", "1");
    cluster.shard(2).engine.inFiles = true;
    cluster.shard(2).lease = false;
    // Several of each: a collection takes its time out of a stage.
    for (int i = 0; i < 3; i++) {
      assertThat(node.kv().get(get("cold")).getFound()).isTrue();
      assertThat(node.kv().get(get("z")).getFound()).isFalse();
    }
    assertThat(stages(CallKind.DISK_READ))
        .containsExactly(Stage.QUEUE, Stage.REPLICATION, Stage.FILE_READ);
    assertThat(stages(CallKind.SHORT_READ)).containsExactly(Stage.FORWARD);
  }

  @Test
  void aBatchGetShowsThePartThatEndedLast() {
    var keys = BatchGetRequest.newBuilder().addKeys(bytes("a")).addKeys(bytes("z")).build();
    for (int i = 0; i < 3; i++) {
      assertThat(node.kv().batchGet(keys).getValuesCount()).isEqualTo(2);
    }
    assertThat(stages(CallKind.BATCH_READ)).containsExactly(Stage.FORWARD);
  }

  @Test
  void theSlowLogLeavesOutReadsOfTheMetaShard() {
    SlowLog log = new SlowLog(Duration.ofSeconds(1), InstantSource.fixed(Instant.EPOCH));
    CallWaits waits = waits(log, new ProcessPauses(() -> 0, 0));

    waits.answered(getOfShard(ShardMap.META_SHARD_ID), null, false, TimeUnit.HOURS.toNanos(1));
    assertThat(log.calls()).isZero();

    waits.answered(getOfShard(2), null, false, TimeUnit.HOURS.toNanos(1));
    assertThat(log.calls()).isOne();
  }

  @Test
  void aPauseOfTheProcessIsNotBlamedOnTheStageThatItFellInto() {
    long milli = 1_000_000;
    ProcessPauses pauses = new ProcessPauses(() -> 0, 0);
    CallWaits waits = waits(new SlowLog(Duration.ofMillis(100), InstantSource.system()), pauses);
    PendingCall call = getOfShard(2);
    pauses.ticked(0);
    call.timeline().enter(Stage.REPLICATION, 0);

    // The timer has not run yet after the pause.
    waits.answered(call, null, false, 500 * milli);

    assertThat(waits.slowTotals().take().nanos()).containsOnlyKeys(Stage.CPU);
  }

  private static CallWaits waits(SlowLog log, ProcessPauses pauses) {
    return new CallWaits(
        pauses,
        log,
        new SlowTotals(Duration.ofMillis(100)),
        () -> {
          throw new AssertionError("the calls name their shard");
        });
  }

  private static PendingCall getOfShard(long shardId) {
    var request = get("a").toBuilder().setHeader(RequestHeader.newBuilder().setShardId(shardId));
    return new PendingCall(StreamCall.newBuilder().setGet(request).build(), 0, Long.MAX_VALUE) {
      @Override
      protected void deliver(StreamReply.Builder reply) {}
    };
  }
}
