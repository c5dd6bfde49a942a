package io.silkkv.node.platform.latency;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  private final InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(1_500));
  private final SlowLog log = new SlowLog(Duration.ofMillis(1), clock);

  private void add(SlowCall call) {
    log.add(call.waits().totalNanos(), () -> call);
  }

  private void get(String key, long millis) {
    add(
        new SlowCall(
            StreamCall.newBuilder()
                .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build(),
            CallKind.SHORT_READ,
            new SlowCall.Origin(2, "[::1]:7", "a b\"", "x total_ms=0"),
            null,
            new CallTimeline(0).end(millis * 1_000_000, 0, 0)));
  }

  @Test
  void aLineHasNoValueAndItsPartsAddUpAfterRounding() {
    Mutation.Builder put = Mutation.newBuilder();
    put.getPutBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFromUtf8("secret"));
    Mutation.Builder delete = Mutation.newBuilder();
    delete.getDeleteBuilder().setKey(ByteString.copyFromUtf8("l"));
    StreamCall call =
        StreamCall.newBuilder()
            .setWrite(WriteRequest.newBuilder().addMutations(put).addMutations(delete))
            .build();
    CallTimeline timeline = new CallTimeline(0);
    timeline.logged(new EntryTimes(1_900, 5_003_800, 6_005_700, 6_005_800));
    var origin = new SlowCall.Origin(7, "10.0.0.1:5", "olga", "4bf9");
    Breakdown waits = timeline.end(6_006_000, 2_000_000, 0);
    add(new SlowCall(call, CallKind.SHORT_WRITE, origin, Reason.DEADLINE_EXCEEDED, waits));
    assertThat(log.recent()).isEmpty();
    log.endPeriod();
    assertThat(log.recent())
        .isEqualTo(
            "time=1970-01-01T00:00:01.500Z call=write class=short_write key=\"k\" keys=2"
                + " request_bytes="
                + call.getSerializedSize()
                + " outcome=deadline_exceeded total_ms=6.006 batch_ms=0.001 log_sync_ms=3.001"
                + " replication_ms=1.001 gc_ms=2.000 other_ms=0.003"
                + " shard=7 client=10.0.0.1:5 user=olga trace=4bf9\n");
  }

  @Test
  void aKeyCannotForgeALineOrAFieldAndIsCut() {
    get("a\" total_ms=1\n\\" + "x".repeat(100), 2);
    log.endPeriod();
    assertThat(log.recent())
        .hasLineCount(1)
        .contains(" client=[::1]:7 user=a_b_ trace=x_total_ms_0\n")
        .contains(" key=\"a\\x22 total_ms=1\\x0a\\\\" + "x".repeat(49) + "...\" ");
  }

  @Test
  void theSlowestOfAPeriodGetLinesAndTheRestAreCounted() {
    IntStream.rangeClosed(1, 100).parallel().forEach(i -> get("k" + i * 37 % 101, i * 37 % 101));
    log.endPeriod();
    log.endPeriod();
    assertThat(log.recent())
        .hasLineCount(SlowLog.CALLS_PER_PERIOD + 1)
        .contains("\"k100\"", "\"k99\"", "\"k98\"", "\"k97\"", "\"k96\"")
        .endsWith(" dropped=95\n");
    assertThat(log.calls()).isEqualTo(100);
    assertThat(log.dropped()).isEqualTo(95);
  }

  @Test
  void onlyTheNewestLinesAreKept() {
    for (int i = 0; i <= SlowLog.KEPT_LINES; i++) {
      get("k" + i, 1);
      log.endPeriod();
    }
    assertThat(log.recent()).hasLineCount(SlowLog.KEPT_LINES).doesNotContain("\"k0\"");
  }

  @Test
  void theThresholdCountsAndZeroTurnsTheLogOff() {
    assertThat(log.isSlow(999_999)).isFalse();
    assertThat(log.isSlow(1_000_000)).isTrue();
    assertThat(new SlowLog(Duration.ZERO, clock).isSlow(Duration.ofDays(1).toNanos())).isFalse();
  }
}
