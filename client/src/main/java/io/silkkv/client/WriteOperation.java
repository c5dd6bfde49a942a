package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An atomic batch; all its attempts carry the same session number. That belongs to the shard of its
 * first change, its home, whichever other shards it reaches. So a split that spreads its keys
 * between two attempts does not make it a new write.
 */
final class WriteOperation<T> extends Operation<T> {
  private static final Set<Reason> CONTENTION =
      Set.of(Reason.CONFLICT, Reason.DEADLINE_EXCEEDED, Reason.OVERLOADED);

  /** The margin of a write is this part of its time, up to {@link #MAX_MARGIN_NANOS}. */
  private static final int MARGIN_PART = 5;

  private static final long MAX_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final @Nullable ShardwiseDelete range;
  private final Function<WriteResponse, T> outcome;
  private final WriteKeys keys;

  /** As the caller made it: of a range deletion, with the whole range. */
  private final WriteRequest whole;

  private WriteRequest request;
  private boolean commit;

  private boolean renewed;
  private boolean answered;
  private boolean partlyApplied;
  private long marginNanos;
  private WriteSessions.@Nullable Ticket ticket;

  /**
   * @param request without header and session, checked
   * @param outcome what the caller wants to know of the result
   */
  WriteOperation(WriteRequest request, Function<WriteResponse, T> outcome, long deadlineNanos) {
    this(request, null, outcome, deadlineNanos);
  }

  /**
   * @param range decides, for each attempt, which part of the request's range it deletes; null when
   *     the request stays as it is
   */
  WriteOperation(
      WriteRequest request,
      @Nullable ShardwiseDelete range,
      Function<WriteResponse, T> outcome,
      long deadlineNanos) {
    super(deadlineNanos, request.getSerializedSize());

    this.whole = request;
    this.request = request;
    this.keys = WriteKeys.of(request);
    this.range = range;
    this.outcome = outcome;
  }

  /** Before the start: it goes by the name of a commit, for listeners and at the node. */
  WriteOperation<T> asCommit() {
    commit = true;
    return this;
  }

  @Override
  Shard target(ShardMap map) {
    if (range != null) {
      request = range.in(map);
    }
    return map.find(Routing.homeKey(request));
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    WriteRequest.Builder attempt = request.toBuilder().setHeader(header);
    if (ticket != null) {
      attempt.setSession(ticket.attempt());
    }

    if (range != null) {
      attempt.setPartOf(whole.getMutations(0).getDeleteRange());
    }
    if (commit) {
      call.setCommit(attempt);
    } else {
      call.setWrite(attempt);
    }
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasWrite();
  }

  @Override
  T decode(StreamReply reply) {
    return outcome.apply(reply.getWrite());
  }

  @Override
  boolean isWrite() {
    return true;
  }

  @Override
  String what() {
    if (partlyApplied) {
      return "rest of the range delete";
    }
    int changes = request.getMutationsCount();
    return (commit ? "commit" : "write") + (changes == 1 ? "" : " of " + changes + " changes");
  }

  @Override
  String name() {
    if (commit) {
      return "commit";
    }
    if (request.getMutationsCount() > 1 || request.getConditionsCount() > 0) {
      return "write";
    }
    return request.getMutations(0).getKindCase().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The client has taken the call over. */
  void started(long nowNanos) {
    marginNanos = Math.min((deadlineNanos() - nowNanos) / MARGIN_PART, MAX_MARGIN_NANOS);
  }

  /**
   * Whether a write that contention has held up should fail instead of being sent. So far it has
   * changed nothing for certain, and an attempt that the deadline cuts short would leave that open.
   * A renewal has nothing to lose.
   */
  boolean isTooLate(long nowNanos) {
    return isTooLate(nowNanos, 0);
  }

  /** Like {@link #isTooLate(long)}, where writes now take this long. */
  boolean isTooLate(long nowNanos, long latencyNanos) {
    return !isUrgent()
        && !maybeApplied()
        && deadlineNanos() - nowNanos < Math.max(marginNanos, latencyNanos + latencyNanos / 2);
  }

  @Override
  boolean lacksTime(long nowNanos, long latencyNanos) {
    return wasContended()
        ? isTooLate(nowNanos, latencyNanos)
        : super.lacksTime(nowNanos, latencyNanos);
  }

  /** Whether a node refused the last attempt because of other calls. */
  boolean wasContended() {
    ErrorDetail last = lastFailure();
    return last != null && CONTENTION.contains(last.getReason());
  }

  WriteRequest request() {
    return request;
  }

  WriteKeys keys() {
    return keys;
  }

  /** After a success: turns to the next shard of a range deletion; false when the write is done. */
  boolean advance(long nowNanos) {
    if (range == null || !range.advance()) {
      return false;
    }
    renewed = false;
    partlyApplied = true;
    restart(nowNanos + range.nanosPerShard());
    return true;
  }

  @Override
  boolean isPartlyApplied() {
    return partlyApplied;
  }

  /** Its outcome is known, whatever became of earlier attempts. */
  void answered() {
    answered = true;
  }

  /** What keeps the attempts so far from being applied; null when none can be. */
  FenceOperation.@Nullable Target fence() {
    if (ticket == null || answered) {
      return null;
    }
    ByteString key = Routing.homeKey(request);
    return new FenceOperation.Target(ticket.stamp(), key.isEmpty() ? KeyOrder.next(key) : key);
  }

  WriteSessions.@Nullable Ticket ticket() {
    return ticket;
  }

  void setTicket(WriteSessions.@Nullable Ticket given) {
    ticket = given;
  }

  /** Starts over under another session; only once, so that it ends. */
  boolean renewTicket() {
    if (renewed) {
      return false;
    }
    renewed = true;
    ticket = null;
    return true;
  }
}
