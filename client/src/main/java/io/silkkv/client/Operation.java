package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call of the application, from its start to its outcome over any number of attempts. Made by
 * the application's thread; afterwards everything but the future belongs to one I/O thread at a
 * time.
 */
abstract class Operation<T> {
  private static final int TRACE_ID_CHARS = 64;

  private final CompletableFuture<T> future = new CompletableFuture<>();
  private final int weight;

  // Also read by a caller that waits.
  private volatile long deadlineNanos;

  private String traceId = "";
  private boolean awaited;
  private boolean own;
  private boolean movable;

  /** The attempt timeout of an urgent call; 0 for any other. */
  private long urgentAttemptNanos;

  private int attempts;
  private int atOnce;
  private int delayed;
  private boolean maybeApplied;
  private boolean owesToken;
  private boolean paidToken;
  private @Nullable ErrorDetail lastFailure;
  private @Nullable Attempt attempt;
  private @Nullable Attempt scout;
  private @Nullable String avoidedNode;
  private ReadMode readMode = ReadMode.LEADER;

  // Replicas that were not fresh enough for this read, since one was asked that all had refused.
  private final Set<String> staleNodes = new HashSet<>();

  // Null until a node refuses the credentials, which few calls see.
  private @Nullable Set<String> deniers;

  /**
   * @param deadlineNanos on the client's clock
   * @param weight bytes that count as in flight
   */
  Operation(long deadlineNanos, int weight) {
    this.deadlineNanos = deadlineNanos;
    this.weight = weight;
  }

  /** The shard that the call goes to by this map. Called before each {@link #fill}. */
  abstract Shard target(ShardMap map);

  /** Puts the request into a stream call. */
  abstract void fill(StreamCall.Builder call, RequestHeader header);

  /** Whether a reply fits this call; {@link #decode} is asked only then. */
  abstract boolean accepts(StreamReply reply);

  /** The outcome in a reply. */
  abstract T decode(StreamReply reply);

  /** What the call is, for messages. */
  String what() {
    return name();
  }

  /** What kind of call it is, for {@link CallListener}. */
  abstract String name();

  /**
   * Whether the request may name the target shard and its epoch. When its keys reach over several
   * shards, routing is left to the node.
   */
  boolean namesShard() {
    return true;
  }

  /** Calls to make in the place of this one, which completes when they do; null for none. */
  @Nullable List<Operation<T>> split(ShardMap map) {
    return null;
  }

  /** Like {@link #split}, after a node found the call too large. */
  @Nullable List<Operation<T>> splitSmaller() {
    return null;
  }

  /** The call that this one is a part of; null when the application made it. */
  @Nullable Operation<?> parent() {
    return null;
  }

  /** How this call completes now that a part ended; null while it still waits for others. */
  @Nullable Runnable partEnded() {
    return null;
  }

  /** Parts that could not start before the one that has ended; null for none. */
  @Nullable List<Operation<T>> furtherParts() {
    return null;
  }

  /** The node that has what the call needs, whoever leads; null when there is no such node. */
  @Nullable String wantedNode() {
    return null;
  }

  /** Whether a failed attempt may have changed data. */
  boolean isWrite() {
    return false;
  }

  /** Whether nobody waits for the outcome any more. */
  final boolean isObsolete() {
    Operation<?> whole = parent();
    return future.isDone() || (whole != null && whole.isObsolete());
  }

  /** How a reply that fits completes the future. */
  final Runnable completion(StreamReply reply) {
    T outcome = decode(reply);
    return () -> future.complete(outcome);
  }

  final CompletableFuture<T> future() {
    return future;
  }

  /** Whether a thread of the application is blocked until it ends. */
  final boolean isAwaited() {
    return awaited;
  }

  /** Before the start. */
  final void awaited() {
    awaited = true;
  }

  /** Before the start: its future may complete on any of the {@link IoThreads}. */
  final void movable() {
    movable = true;
  }

  final boolean isMovable() {
    return movable;
  }

  /** Whether it holds a place in the {@link InFlightLimit}. */
  final boolean holdsPermit() {
    return !own && parent() == null;
  }

  /** Before the start: marks it as the client's own, which bypasses the {@link InFlightLimit}. */
  final void ofTheClient() {
    own = true;
  }

  /**
   * Before the start: a TTL runs while this call waits. So it is no background call, is sent before
   * the calls that wait for the connection, and has an attempt timeout of its own.
   */
  final Operation<T> urgent(long attemptNanos) {
    urgentAttemptNanos = attemptNanos;
    return this;
  }

  final boolean isUrgent() {
    return urgentAttemptNanos != 0;
  }

  /** Whether it renews or frees something that the client holds, and so never waits for others. */
  boolean isHousekeeping() {
    return own && isUrgent();
  }

  /** Its next attempt adds to the load, and needs a token of the {@link RetryBudget}. */
  final void chargeToken() {
    owesToken = !isHousekeeping();
  }

  final boolean owesToken() {
    return owesToken;
  }

  final void paidToken() {
    owesToken = false;
    paidToken = true;
  }

  final boolean hasPaidToken() {
    return paidToken;
  }

  /** How long one attempt may take. */
  final long attemptNanos(ClientOptions options) {
    return isUrgent() ? urgentAttemptNanos : options.attemptNanos();
  }

  /** Goes on with the next step of the call, as if it were a new one. */
  final void restart(long nextDeadlineNanos) {
    deadlineNanos = nextDeadlineNanos;
    attempt = null;
    attempts = 0;
    atOnce = 0;
    delayed = 0;
    maybeApplied = false;
    lastFailure = null;
  }

  /** Whether an earlier step has changed keys, whatever becomes of the present one. */
  boolean isPartlyApplied() {
    return false;
  }

  /** Whether another call is under way that makes this one's change. */
  final void carried(boolean underWay) {
    maybeApplied = underWay;
  }

  final long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether it is too late to send this call, where calls now take this long. */
  boolean lacksTime(long nowNanos, long latencyNanos) {
    return deadlineNanos() - nowNanos < latencyNanos;
  }

  final int weight() {
    return weight;
  }

  /** For listeners, once the future is done. */
  final int retries() {
    return Math.max(0, attempts - 1);
  }

  /** Before it starts. */
  final void trace(@Nullable String id) {
    traceId = id == null ? "" : id.substring(0, Math.min(id.length(), TRACE_ID_CHARS));
  }

  /** Empty outside of a trace. */
  final String traceId() {
    Operation<?> whole = parent();
    return whole == null ? traceId : whole.traceId();
  }

  final int attempts() {
    return attempts;
  }

  final @Nullable Attempt attempt() {
    return attempt;
  }

  final void begin(Attempt started) {
    attempt = started;
    attempts++;
  }

  final void endAttempt() {
    attempt = null;
  }

  /** The second attempt that runs beside {@link #attempt}; see {@link Scouts}. */
  final @Nullable Attempt scout() {
    return scout;
  }

  final void beginScout(Attempt started) {
    scout = started;
  }

  /**
   * @param scoutMaybeApplied whether it may have changed data, or still may
   */
  final void endScout(boolean scoutMaybeApplied) {
    scout = null;
    maybeApplied |= isWrite() && scoutMaybeApplied;
  }

  /** Notes a failed attempt and what it may have done. */
  final void failed(ErrorDetail failure, boolean attemptMaybeApplied) {
    lastFailure = failure;
    maybeApplied |= isWrite() && attemptMaybeApplied;
  }

  /** What kept the call waiting, when no attempt was possible. */
  final void blocked(ErrorDetail failure) {
    lastFailure = failure;
  }

  final @Nullable ErrorDetail lastFailure() {
    return lastFailure;
  }

  final boolean maybeApplied() {
    return maybeApplied;
  }

  /** Whether the node just failed this call, or refused its credentials. */
  final boolean avoids(String nodeId) {
    return nodeId.equals(avoidedNode) || (deniers != null && deniers.contains(nodeId));
  }

  final void avoid(@Nullable String nodeId) {
    avoidedNode = nodeId;
  }

  /** Before the start: who may answer. */
  final Operation<T> reading(ReadMode mode) {
    readMode = mode;
    return this;
  }

  final ReadMode readMode() {
    return readMode;
  }

  final Set<String> staleNodes() {
    return staleNodes;
  }

  /** Notes that a node refused the credentials; returns how many different ones have. */
  final int deniedBy(String nodeId) {
    if (deniers == null) {
      deniers = new HashSet<>();
    }
    deniers.add(nodeId);
    return deniers.size();
  }

  /** Retries so far that did not wait. */
  final int atOnce() {
    return atOnce;
  }

  final void countAtOnce() {
    atOnce++;
  }

  /** Retries so far that waited. */
  final int delayed() {
    return delayed;
  }

  final void countDelayed() {
    delayed++;
    atOnce = 0;
  }
}
