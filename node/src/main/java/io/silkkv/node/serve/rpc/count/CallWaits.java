package io.silkkv.node.serve.rpc.count;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.silkkv.node.platform.latency.Breakdown;
import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.platform.latency.LatencyHistogram.Counts;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SlowCall;
import io.silkkv.node.platform.latency.SlowLog;
import io.silkkv.node.platform.latency.SlowTotals;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Reason;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where answered calls waited: histograms by kind and stage, and the slow log. A quick call that
 * waited for nothing costs a few comparisons, and is in neither. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class CallWaits {
  private final ProcessPauses pauses;
  private final SlowLog slowLog;
  private final SlowTotals slowTotals;
  private final Supplier<ShardMap> maps;

  private final LatencyHistogram[] histograms =
      new LatencyHistogram[CallKind.values().length * Stage.ALL.size()];

  public CallWaits(
      ProcessPauses pauses, SlowLog slowLog, SlowTotals slowTotals, Supplier<ShardMap> maps) {
    this.pauses = pauses;
    this.slowLog = slowLog;
    this.slowTotals = slowTotals;
    this.maps = maps;
    Arrays.setAll(histograms, i -> new LatencyHistogram());
  }

  /** Of the calls of a kind, for the stages that they have met. Most pairs never occur. */
  public Map<Stage, Counts> times(CallKind kind) {
    return Maps.filterValues(
        Maps.toMap(Stage.ALL, stage -> histogram(kind, stage).counts()), all -> all.count() > 0);
  }

  private LatencyHistogram histogram(CallKind kind, Stage stage) {
    return histograms[kind.ordinal() * Stage.ALL.size() + stage.ordinal()];
  }

  public SlowLog slowLog() {
    return slowLog;
  }

  public SlowTotals slowTotals() {
    return slowTotals;
  }

  public ProcessPauses pauses() {
    return pauses;
  }

  public void arrived(PendingCall call, long nowNanos) {
    call.pausedBefore(pauses.gcNanos(nowNanos));
  }

  /**
   * A call has been served, or has run into its deadline.
   *
   * @return how long it waited for its turn in queues
   */
  long answered(PendingCall call, @Nullable Principal caller, boolean timedOut, long nowNanos) {
    boolean slow = isSlow(call, nowNanos);
    if (!call.hasTimeline() && !slow && gcNanos(call, nowNanos) == 0) {
      return 0;
    }
    // A node that lacks CPU is overloaded too, so this leaves the waits for one in the queues.
    long queued = call.timeline().queuedNanos(nowNanos);
    Breakdown waits = breakdown(call, nowNanos);
    CallKind kind = CallKind.of(call);
    for (Stage stage : Stage.ALL) {
      if (waits.nanos(stage) > 0) {
        histogram(kind, stage).record(waits.nanos(stage));
      }
    }
    if (slow) {
      addSlow(call, caller, timedOut ? Reason.DEADLINE_EXCEEDED : null, waits, nowNanos);
    }
    return Math.max(0, queued - waits.nanos(Stage.GC));
  }

  /** A call has been refused for want of a leader. It may have waited for one first. */
  void refused(PendingCall call, @Nullable Principal caller, Reason reason, long nowNanos) {
    if (isSlow(call, nowNanos)) {
      addSlow(call, caller, reason, breakdown(call, nowNanos), nowNanos);
    }
  }

  private boolean isSlow(PendingCall call, long nowNanos) {
    return slowTotals.isSlow(nowNanos - call.arrivalNanos() + call.socketNanos());
  }

  private long gcNanos(PendingCall call, long nowNanos) {
    return Math.max(0, pauses.gcNanos(nowNanos) - call.pausedBefore());
  }

  private Breakdown breakdown(PendingCall call, long nowNanos) {
    long cpu = pauses.within(call.arrivalNanos(), nowNanos, nowNanos).cpuNanos();
    return call.timeline().end(nowNanos, gcNanos(call, nowNanos), cpu);
  }

  private void addSlow(
      PendingCall call,
      @Nullable Principal caller,
      @Nullable Reason outcome,
      Breakdown inside,
      long now) {

    // Only nodes call the meta shard, and its keys mean nothing to an application.
    if (call.header().getShardId() == ShardMap.META_SHARD_ID) {
      return;
    }
    long arrival = call.arrivalNanos();
    Breakdown waits =
        inside.withSocket(
            call.socketNanos(), pauses.within(arrival - call.socketNanos(), arrival, now));
    if (call.priority().isForeground()) {
      slowTotals.add(waits, call.header().getHops() != 0);
    }
    if (slowLog.isSlow(waits.totalNanos())) {
      slowLog.add(
          waits.totalNanos(),
          () -> new SlowCall(call.call(), call.kind(), origin(call, caller), outcome, waits));
    }
  }

  private SlowCall.Origin origin(PendingCall call, @Nullable Principal caller) {
    return new SlowCall.Origin(
        shardOf(call),
        caller == null ? "" : caller.address(),
        caller == null ? "" : caller.name(),
        call.header().getTraceId());
  }

  /** That of the first key, if the caller has named none. */
  private long shardOf(PendingCall call) {
    if (call.header().getShardId() != 0) {
      return call.header().getShardId();
    }
    List<ByteString> keys = SlowCall.keys(call.call());
    return keys.isEmpty() ? 0 : maps.get().find(keys.get(0)).shardId();
  }
}
