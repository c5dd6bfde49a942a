package io.silkkv.node.serve.rpc.count;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.silkkv.node.cluster.load.ClientLoads;
import io.silkkv.node.net.admission.OverloadDetector;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.platform.latency.LatencyHistogram.Counts;
import io.silkkv.node.platform.latency.SlowCall;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.Routing;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What became of the calls that came here. A client's call is timed and counted by the node that
 * took it from the client, whichever node did the work, so the sum of all nodes has it once. Its
 * time is what the client waited, as far as the node can tell: with the wait in the socket, and
 * whatever the answer was. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class CallCounters {
  private final LongSupplier nanoTime;
  private final CallWaits waits;
  private final OverloadDetector overload;
  private final ClientLoads clients = new ClientLoads();
  private final LongAdder answered = new LongAdder();
  private final LongAdder leaderless = new LongAdder();
  private final Map<Reason, LongAdder> failed = new EnumMap<>(Reason.class);
  private final LatencyHistogram[] latencies = new LatencyHistogram[CallKind.values().length];

  // Calls that were served here less those that were taken here, so the usual call needs no count.
  private final LongAdder moreReads = new LongAdder();
  private final LongAdder moreWrites = new LongAdder();

  /**
   * Calls since the node's start.
   *
   * @param latencies of those that it has taken from clients
   * @param answered those of them without an error
   * @param failed the others
   * @param leaderless those of the foreground that failed for want of a leader
   * @param shed whoever had sent them
   * @param servedReads those whose work it has done, also for other nodes, but not in the meta
   *     shard
   */
  public record Totals(
      Map<CallKind, Counts> latencies,
      long answered,
      Map<Reason, Long> failed,
      long leaderless,
      Map<Shed, Long> shed,
      long servedReads,
      long servedWrites) {
    /** Of all writes, or of all reads. */
    public Counts latency(boolean ofWrites) {
      return Maps.filterKeys(latencies, kind -> kind.isWrite() == ofWrites).values().stream()
          .reduce(Counts.NONE, (sum, more) -> sum.plus(1, more));
    }

    public long failures() {
      return failed.values().stream().mapToLong(Long::longValue).sum();
    }

    public long failedFor(Reason reason) {
      return failed.getOrDefault(reason, 0L);
    }

    public long shedFor(Shed... reasons) {
      return Stream.of(reasons).mapToLong(reason -> shed.getOrDefault(reason, 0L)).sum();
    }
  }

  public CallCounters(CallWaits waits, LongSupplier nanoTime) {
    this.waits = waits;
    this.nanoTime = nanoTime;
    this.overload = new OverloadDetector(nanoTime.getAsLong());
    Arrays.setAll(latencies, kind -> new LatencyHistogram());
    for (Reason reason : Reason.values()) {
      failed.put(reason, new LongAdder());
    }
  }

  public Totals totals() {
    Map<CallKind, Counts> times = new EnumMap<>(CallKind.class);
    long[] served = {moreReads.sum(), moreWrites.sum()};
    for (CallKind kind : CallKind.values()) {
      Counts counts = latencies[kind.ordinal()].counts();
      times.put(kind, counts);
      served[kind.isWrite() ? 1 : 0] += kind.isRefusal() ? 0 : counts.count();
    }
    return new Totals(
        times,
        answered.sum(),
        new EnumMap<>(Maps.transformValues(failed, LongAdder::sum)),
        leaderless.sum(),
        Maps.toMap(EnumSet.allOf(Shed.class), overload::shed),
        served[0],
        served[1]);
  }

  /** Where the calls waited that were served, forwarded, or ran into their deadline here. */
  public CallWaits waits() {
    return waits;
  }

  /** Who made the calls. */
  public ClientLoads clients() {
    return clients;
  }

  public OverloadDetector overload() {
    return overload;
  }

  public void count(PendingCall call, @Nullable Principal caller, StreamReply.Builder reply) {
    @Nullable Reason reason = reply.hasError() ? reply.getError().getReason() : null;
    RequestHeader header = call.header();
    boolean taken = header.getHops() == 0 && call.priority().isClientLoad();
    boolean inForeground = call.priority().isForeground();
    boolean refused = reason != null && reason != Reason.DEADLINE_EXCEEDED;
    long now = nanoTime.getAsLong();
    if (taken) {
      CallKind kind = refused ? CallKind.refused(call.call()) : CallKind.of(call);
      time(kind, now - call.arrivalNanos() + call.socketNanos(), reason);
    }
    long queued = 0;
    if (!refused) {
      boolean served =
          call.kind() != CallKind.FORWARDED && header.getShardId() != ShardMap.META_SHARD_ID;
      if (served != taken) {
        (CallKind.of(call).isWrite() ? moreWrites : moreReads).add(served ? 1 : -1);
      }
      queued = waits.answered(call, caller, reason != null, now);
    }
    if (reason == null) {
      if (inForeground) {
        overload.served(queued);
      }
      return;
    }
    Shed shed = call.shedFor();
    if (shed != null || (reason == Reason.OVERLOADED && call.kind() != CallKind.FORWARDED)) {
      overload.count(shed == null ? Shed.LIMIT : shed, 1, inForeground);
    }
    if (inForeground && shed != Shed.CLOSED) {
      overload.waited(queued);
      if (reason == Reason.NO_LEADER || reason == Reason.UNAVAILABLE) {
        leaderless.add(taken ? 1 : 0);
        waits.refused(call, caller, reason, now);
      }
    }
  }

  private void time(CallKind kind, long nanos, @Nullable Reason failure) {
    latencies[kind.ordinal()].record(nanos);
    (failure == null ? answered : Objects.requireNonNull(failed.get(failure))).increment();
  }

  /**
   * Counts a call for its client, at the node where it arrived. Calls that fail for want of a
   * leader are repeated, and would look like a burst.
   */
  public void attribute(PendingCall call, @Nullable Principal caller, StreamReply reply) {
    StreamCall request = call.call();
    // Nothing else needs the encoded size of a get, which is costly beside the get itself.
    long asked = request.hasGet() ? request.getGet().getKey().size() : request.getSerializedSize();
    long bytes = asked + reply.getSerializedSize();
    long keys =
        reply.getScan().getCount()
            + reply.getScan().getEntriesCount()
            + reply.getBatchGet().getValuesCount()
            + call.write().getMutationsCount();
    long work = ClientLoads.work(bytes, keys);
    if (clients.draws(call.arrivalNanos() + request.getCallId(), work)
        && call.header().getHops() == 0
        && call.priority().isClientLoad()
        && (!reply.hasError() || reply.getError().getReason() == Reason.OVERLOADED)) {
      clients.add(
          new ClientLoads.Call(
              caller == null ? "" : caller.name(),
              caller == null ? "" : caller.address(),
              request.hasScan() ? "scan" : call.isWrite() ? "write" : "read",
              firstKey(call),
              bytes,
              work));
    }
  }

  private static ByteString firstKey(PendingCall call) {
    if (call.isWrite()) {
      return call.write().getMutationsCount() == 0
          ? ByteString.EMPTY
          : Routing.key(call.write().getMutations(0));
    }
    List<ByteString> keys = SlowCall.keys(call.call());
    return keys.isEmpty() ? ByteString.EMPTY : keys.get(0);
  }

  /** Counts a call that a stream has shed as it read it. */
  public void countReadTooLate(StreamCall call, RequestHeader header, long socketNanos) {
    if (header.getHops() == 0) {
      time(CallKind.refused(call), socketNanos, Reason.OVERLOADED);
    }
  }

  /** So many such calls are answered now. Returns their error. */
  public ErrorDetail shedReadTooLate(int calls) {
    overload.count(Shed.WAITING, calls, true);
    return CallErrors.readTooLate(overload.retryMillis(calls, nanoTime.getAsLong()));
  }
}
