package io.silkkv.node.serve.rpc.route;

import com.google.protobuf.ByteString;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Epoch;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shard of a call in the current map and compares it with what the caller believes.
 * Thread-safe.
 */
public final class ShardLocator {
  /** Shards behind the one of a key that a refusal may attach. */
  private static final int MAX_HEIRS = 8;

  /** An election that has not ended so long after a suspicion is not about to. */
  private static final long FRESH_SUSPICION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ServingMap serving;
  private final ParkedCalls retries;
  private final Runnable refreshSoon;

  /** When a peer last became a suspect. */
  private volatile long suspectedNanos;

  /**
   * @param refreshSoon asked to read the map again when a caller seems to know a newer one
   */
  public ShardLocator(ServingMap serving, ParkedCalls retries, Runnable refreshSoon) {
    this.serving = serving;
    this.retries = retries;
    this.refreshSoon = refreshSoon;
  }

  public ShardMap map() {
    return serving.get();
  }

  public void refreshSoon() {
    refreshSoon.run();
  }

  /**
   * The shard that holds a key.
   *
   * @return null when the caller's routing does not fit; the call is answered or retried then
   */
  public @Nullable Shard shardOf(PendingCall call, ByteString key) {
    ShardMap map = serving.get();
    if (call.header().getShardId() == ShardMap.META_SHARD_ID && call.call().hasGet()) {
      // The meta shard has its own key space: its keys can be read, by who names it.
      return map.meta();
    }
    Shard shard = map.find(key);
    return fits(call, map, shard, key) ? shard : null;
  }

  /**
   * Compares the caller's routing with the shard that its key is in.
   *
   * @return false when it does not fit; the call is answered or retried then
   */
  public boolean fits(PendingCall call, ShardMap map, Shard shard, ByteString key) {
    RequestHeader header = call.header();
    long shardId = header.getShardId();
    if (shardId == 0) {
      return true;
    }
    if (shardId == shard.shardId() && (!header.hasEpoch() || same(header.getEpoch(), shard))) {
      return true;
    }
    ErrorDetail fault = Routing.checkHeader(map, header, key, reach(map, shard, header));
    if (fault == null) {
      call.fail(
          CallErrors.badField(
              "header.shard_id",
              "shard " + shardId + " holds the cluster's own data: only Get may name it"));
      return false;
    }
    Shard believed = map.byId(shardId);
    // Each new shard of a key has a higher id, so an unknown lower one was merged away.
    if (believed == null ? shardId > shard.shardId() : isNewer(header.getEpoch(), believed)) {
      // Refused now, the caller would take this node's older routing.
      refreshSoon.run();
      retries.retry(call, Stage.MOVE, fault);
    } else {
      call.fail(fault);
    }
    return false;
  }

  /**
   * The end of the shards that may have been split off the caller's. It needs them all to replace
   * its own without loading the map.
   */
  private static @Nullable ByteString reach(ShardMap map, Shard shard, RequestHeader header) {
    long known = header.getEpoch().getRangeVersion();
    ByteString end = shard.end();
    for (int i = 0; i < MAX_HEIRS && end != null; i++) {
      Shard next = map.find(end);
      if (known == 0 || next.epoch().rangeVersion() <= known) {
        break;
      }
      end = next.end();
    }
    return end;
  }

  /** Retries a call for keys that their shard does not hold here, any more or yet. */
  public void moved(PendingCall call, long shardId) {
    moved(call, shardId, Stage.MOVE);
  }

  /**
   * Retries a call at a node that is believed to lead, but is gaining or losing the shard or the
   * leadership.
   */
  void notLeading(PendingCall call, long shardId) {
    moved(call, shardId, stageOf(shardId));
  }

  private Stage stageOf(long shardId) {
    return serving.inTransit(shardId) ? Stage.MOVE : Stage.LEADER;
  }

  private void moved(PendingCall call, long shardId, Stage stage) {
    if (call.retries() > 0) {
      refreshSoon.run();
    }
    hold(call, shardId, stage, CallErrors.moved(shardId));
  }

  /** Fails a call that changed nothing; retries it while its shard passes to another owner. */
  public void notServed(PendingCall call, long shardId, ErrorDetail refusal) {
    if (serving.inTransit(shardId)) {
      retries.retry(call, Stage.MOVE, refusal);
    } else {
      call.fail(refusal);
    }
  }

  /**
   * Retries a call that changed nothing, until a leader takes it; or fails it, if it cannot wait.
   */
  void awaitLeader(PendingCall call, long shardId, ErrorDetail refusal) {
    await(call, shardId, Stage.LEADER, refusal);
  }

  /**
   * The node's own reads have other ways: a read of the map asks another node, and a follower read
   * is better off at another replica, unless all wait for an election.
   */
  boolean mayWait(PendingCall call, long shardId) {
    return !call.isOwn()
        || call.call().hasPart()
        || (call.call().hasReadIndex()
            && call.arrivalNanos() - suspectedNanos < FRESH_SUSPICION_NANOS
            && serving.mayElect(shardId));
  }

  private void await(PendingCall call, long shardId, Stage stage, ErrorDetail refusal) {
    if (mayWait(call, shardId)) {
      hold(call, shardId, stage, refusal);
    } else {
      call.fail(refusal);
    }
  }

  /** A forwarded call may find a relay at its first node, and a step keeps other shards locked. */
  private void hold(PendingCall call, long shardId, Stage stage, ErrorDetail refusal) {
    if (stage == Stage.LEADER
        && call.header().getHops() == 0
        && !call.call().hasPart()
        && !call.call().hasPin()
        && serving.mayElect(shardId)) {
      retries.retryAfterElection(call, refusal);
    } else {
      retries.retry(call, stage, refusal);
    }
  }

  /** A peer has another liveness than before. */
  void pulseChanged(Liveness liveness, long nowNanos) {
    if (liveness == Liveness.SUSPECT) {
      suspectedNanos = nowNanos;
    }
    wake();
  }

  /** See {@link ParkedCalls#wake}. */
  void wake() {
    retries.wake();
  }

  /** See {@link ParkedCalls#onWake}. */
  void onWake(Runnable listener) {
    retries.onWake(listener);
  }

  /** Retries a batch whose earlier copy is committed, until its session has the versions. */
  public void awaitVersions(PendingCall call, ErrorDetail refusal) {
    retries.retry(call, Stage.LOCK, refusal);
  }

  /** Retries a read once its shard has logged the present time. */
  public void awaitTime(PendingCall call, Replica leader) {
    leader.logTime(retries::wake);
    String why =
        "the read met an expired key, and shard " + leader.shardId() + " has yet to log its expiry";
    retries.retryUntilDeadline(call, Stage.OTHER, KvErrors.refused(Reason.UNAVAILABLE, why));
  }

  /** Fails or retries a call that its replica refused. */
  public void refused(PendingCall call, long shardId, ProposalException refusal) {
    ErrorDetail error = CallErrors.of(refusal, call, shardId);
    switch (refusal.reason()) {
      case NO_LEADER -> awaitLeader(call, shardId, error);
      case NOT_READY -> await(call, shardId, stageOf(shardId), error);
      case CLOSED -> notServed(call, shardId, error);
      default -> {
        if (refusal.isShed()) {
          call.shed(Shed.WAITING, error);
        } else if (refusal.isStall()) {
          call.shed(Shed.STALL, error);
        } else {
          call.fail(error);
        }
      }
    }
  }

  private static boolean same(Epoch epoch, Shard shard) {
    return epoch.getRangeVersion() == shard.epoch().rangeVersion()
        && epoch.getMembershipVersion() == shard.epoch().membershipVersion();
  }

  private static boolean isNewer(Epoch epoch, Shard shard) {
    return epoch.getRangeVersion() > shard.epoch().rangeVersion()
        || epoch.getMembershipVersion() > shard.epoch().membershipVersion();
  }
}
