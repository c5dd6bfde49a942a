package io.silkkv.node.serve.rpc.route;

import com.google.protobuf.ByteString;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Epoch;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shard of a call in the current map and compares it with what the caller believes.
 * Thread-safe.
 */
public final class ShardLocator {
  /** Shards behind the one of a key that a refusal may attach. */
  private static final int MAX_HEIRS = 8;

  private final ServingMap serving;
  private final ParkedCalls retries;
  private final Runnable refreshSoon;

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
    moved(call, shardId, serving.inTransit(shardId) ? Stage.MOVE : Stage.LEADER);
  }

  private void moved(PendingCall call, long shardId, Stage stage) {
    if (call.retries() > 0) {
      refreshSoon.run();
    }
    retries.retry(call, stage, CallErrors.moved(shardId));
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
   * Retries a call that changed nothing, until a leader takes it. The node's own calls have other
   * ways: a read of the map asks another node, and a follower read is better off at another
   * replica.
   */
  void awaitLeader(PendingCall call, ErrorDetail refusal) {
    await(call, Stage.LEADER, refusal);
  }

  private void await(PendingCall call, Stage stage, ErrorDetail refusal) {
    if (call.isOwn()) {
      call.fail(refusal);
    } else {
      retries.retry(call, stage, refusal);
    }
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
      case NO_LEADER -> awaitLeader(call, error);
      case NOT_READY -> await(call, serving.inTransit(shardId) ? Stage.MOVE : Stage.LEADER, error);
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
