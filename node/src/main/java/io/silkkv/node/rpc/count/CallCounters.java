package io.silkkv.node.rpc.count;

import com.google.protobuf.ByteString;
import io.silkkv.node.access.Caller;
import io.silkkv.node.admission.Overload;
import io.silkkv.node.admission.Shed;
import io.silkkv.node.figures.ClientLoads;
import io.silkkv.node.latency.LatencyHistogram;
import io.silkkv.node.latency.SlowCall;
import io.silkkv.node.rpc.call.CallKind;
import io.silkkv.node.rpc.call.Failures;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.router.Routing;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What became of the calls that clients and other nodes made here. Thread-safe. */
public final class CallCounters {
  private final LongSupplier nanoTime;
  private final CallWaits waits;

  private final Overload overload;
  private final ClientLoads clients = new ClientLoads();
  private final LongAdder served = new LongAdder();
  private final LongAdder leaderless = new LongAdder();
  private final Map<Reason, LongAdder> failed = new EnumMap<>(Reason.class);
  private final Map<CallKind, LatencyHistogram> latencies = new EnumMap<>(CallKind.class);

  public CallCounters(CallWaits waits, LongSupplier nanoTime) {

    this.waits = waits;
    this.nanoTime = nanoTime;
    this.overload = new Overload(nanoTime.getAsLong());
    for (CallKind kind : CallKind.values()) {
      latencies.put(kind, new LatencyHistogram());
    }
    for (Reason reason : Reason.values()) {
      failed.put(reason, new LongAdder());
    }
  }

  /** Calls that were answered, here or by the node that they were forwarded to. */
  public long served() {
    return served.sum();
  }

  /** Calls that failed for a reason. */
  public long failed(Reason reason) {
    LongAdder count = failed.get(reason);
    return count == null ? 0 : count.sum();
  }

  /** Calls that were shed for a reason. */
  public long shed(Shed reason) {
    return overload.shed(reason);
  }

  /** Foreground calls that failed because their group had no leader within reach. */
  public long leaderless() {
    return leaderless.sum();
  }

  /**
   * How long calls took from their arrival to their answer, by kind. Those that ran into their
   * deadline count too; refusals do not, because they are quick and would hide the others.
   */
  public Map<CallKind, LatencyHistogram> latencies() {
    return Collections.unmodifiableMap(latencies);
  }

  /** Where the calls of {@link #latencies} waited. */
  public CallWaits waits() {
    return waits;
  }

  /** Who made the calls. */
  public ClientLoads clients() {
    return clients;
  }

  public Overload overload() {
    return overload;
  }

  public void count(PendingCall call, @Nullable Caller caller, StreamReply.Builder reply) {
    @Nullable Reason reason = reply.hasError() ? reply.getError().getReason() : null;
    boolean inForeground = call.priority().isForeground();
    long queued = 0;
    if (reason == null || reason == Reason.DEADLINE_EXCEEDED) {
      long now = nanoTime.getAsLong();
      LatencyHistogram latency = latencies.get(call.kind());
      if (latency != null) {
        latency.record(now - call.arrivalNanos());
      }
      queued = waits.answered(call, caller, reason != null, now);
    }
    if (reason == null) {
      served.increment();
      if (inForeground) {
        overload.served(queued);
      }
      return;
    }
    LongAdder count = failed.get(reason);
    if (count != null) {
      count.increment();
    }
    Shed shed = call.shedFor();
    if (shed != null || (reason == Reason.OVERLOADED && call.kind() != CallKind.FORWARDED)) {
      overload.count(shed == null ? Shed.LIMIT : shed, 1, inForeground);
    }
    if (inForeground && shed != Shed.CLOSED) {
      overload.waited(queued);
      if (reason == Reason.NO_LEADER || reason == Reason.UNAVAILABLE) {
        leaderless.increment();
        waits.refused(call, caller, reason, nanoTime.getAsLong());
      }
    }
  }

  /**
   * Counts a call for its client, at the node where it arrived. Calls that fail for want of a
   * leader are repeated, and would look like a burst.
   */
  public void attribute(PendingCall call, @Nullable Caller caller, StreamReply reply) {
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

  /** Counts calls that a stream has shed as it read them, and returns their error. */
  public ErrorDetail countReadTooLate(int calls) {
    Objects.requireNonNull(failed.get(Reason.OVERLOADED)).add(calls);
    overload.count(Shed.WAITING, calls, true);
    return Failures.readTooLate(overload.retryMillis(calls, nanoTime.getAsLong()));
  }
}
