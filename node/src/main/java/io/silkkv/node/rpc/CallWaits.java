package io.silkkv.node.rpc;

import io.silkkv.node.latency.Breakdown;
import io.silkkv.node.latency.GcPauses;
import io.silkkv.node.latency.SlowLog;
import io.silkkv.node.latency.Stage;
import io.silkkv.router.ShardMap;
import java.util.Arrays;

/**
 * Where answered calls waited: histograms by kind and stage, and the slow log. A quick call that
 * waited for nothing costs a few comparisons, and is in neither. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class CallWaits {
  private final GcPauses pauses;
  private final SlowLog slowLog;

  private final LatencyHistogram[] histograms =
      new LatencyHistogram[CallKind.values().length * Stage.ALL.size()];

  CallWaits(GcPauses pauses, SlowLog slowLog) {
    this.pauses = pauses;
    this.slowLog = slowLog;
    Arrays.setAll(histograms, i -> new LatencyHistogram());
  }

  /** Of the calls of a kind that spent time in a stage. */
  public LatencyHistogram histogram(CallKind kind, Stage stage) {
    return histograms[kind.ordinal() * Stage.ALL.size() + stage.ordinal()];
  }

  public SlowLog slowLog() {
    return slowLog;
  }

  void arrived(PendingCall call, long nowNanos) {
    call.pausedBefore(pauses.totalNanos(nowNanos));
  }

  /** Returns how long the call waited for its turn in queues. */
  long answered(PendingCall call, boolean timedOut, long nowNanos) {
    long paused = Math.max(0, pauses.totalNanos(nowNanos) - call.pausedBefore());
    boolean slow = slowLog.isSlow(nowNanos - call.arrivalNanos());
    if (!call.hasTimeline() && paused == 0 && !slow) {
      return 0;
    }
    Breakdown waits = call.timeline().end(nowNanos, paused);
    CallKind kind = call.kind();
    for (Stage stage : Stage.ALL) {
      if (waits.nanos(stage) > 0) {
        histogram(kind, stage).record(waits.nanos(stage));
      }
    }
    // Only nodes call the meta shard, and its keys mean nothing to an application.
    if (slow && call.header().getShardId() != ShardMap.META_SHARD_ID) {
      slowLog.add(call.call(), kind, timedOut, waits);
    }
    return waits.nanos(Stage.QUEUE) + waits.nanos(Stage.BATCH);
  }
}
