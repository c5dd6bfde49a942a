package io.silkkv.ops.ingest;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.CommitTableResponse.Outcome;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Brings one piece into the cluster: uploads to the replicas, then a commit at the leader. All
 * attempts have the same id, so it is applied once. Not thread-safe.
 */
final class Delivery {
  private static final long RETRY_MILLIS = 100;

  /** Backpressure is how a busy cluster puts its clients first, so it is borne for long. */
  private static final long BACKPRESSURE_MINUTES = 30;

  /** Nodes drop unused tables, so they are asked again after this time. That renews the lease. */
  private static final Duration CONFIRMATION = Duration.ofMinutes(1);

  private static final Set<Reason> DOWN =
      Set.of(Reason.UNAVAILABLE, Reason.DEADLINE_EXCEEDED, Reason.SHUTTING_DOWN);

  /** How a delivery ends. */
  enum End {
    APPLIED,
    /**
     * It never will be applied to all its range, and the map shows the boundary at which to cut it.
     */
    SPLIT
  }

  private final IngestCalls calls;
  private final Piece piece;
  private final long floor;

  /** The nodes that have staged the table, with the peer ids that they gave. */
  private final Map<NodeInfo, String> holders = new HashMap<>();

  private Deadline confirmed = after(CONFIRMATION);

  /** Whether a commit was sent, which may have been applied. */
  private boolean proposed;

  Delivery(IngestCalls calls, Piece piece, long floor) {
    this.calls = calls;
    this.piece = piece;
    this.floor = floor;
  }

  /**
   * @param timeout how long to retry after a failure
   * @throws OpsException when it gives up; the piece may have been applied
   */
  End run(Duration timeout) throws IOException, InterruptedException {
    Deadline overall = null;
    Deadline limit = null;
    while (true) {
      try {
        End end = attempt(calls.map());
        if (end == End.SPLIT) {
          discard();
        }
        return end;
      } catch (StatusRuntimeException e) {
        AuthFailures.check(e);
        ErrorDetail error = KvErrors.fromStatus(e);
        boolean busy = error.getReason() == Reason.OVERLOADED;
        if (overall == null) {
          overall = after(timeout.plusMinutes(BACKPRESSURE_MINUTES));
        }
        if (limit == null || busy) {
          limit = after(timeout).minimum(overall);
        }
        if ((busy ? overall : limit).isExpired() || error.getReason() == Reason.INVALID_ARGUMENT) {
          throw giveUp(error, e);
        }
        LockSupport.parkNanos(
            TimeUnit.MILLISECONDS.toNanos(Math.max(RETRY_MILLIS, error.getRetryAfterMillis())));
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    }
  }

  private End attempt(ClusterMap map) throws IOException, InterruptedException {
    Shard shard = map.shards().find(piece.range().start());
    boolean fits = piece.range().endIn(shard).equals(piece.range().end());
    if (!fits && !proposed) {
      return End.SPLIT;
    }
    String leader = map.leaders().get(shard.shardId());
    if (leader == null) {
      throw retry(map.whyNoLeader(shard.shardId()));
    }
    CommitTableRequest.Builder request =
        CommitTableRequest.newBuilder()
            .setShardId(shard.shardId())
            .setId(UuidBytes.of(piece.id()))
            .setVersionFloor(floor);
    if (piece.clears()) {
      request.getClearBuilder().setStart(piece.range().start()).setEnd(piece.range().end());
    }
    List<String> down = List.of();
    if (piece.table() != null) {
      down = stage(map.shards(), shard, piece.table());
      if (confirmed.isExpired()) {
        holders.clear();
        confirmed = after(CONFIRMATION);
        down = stage(map.shards(), shard, piece.table());
      }
      request.setTable(piece.table().summary()).addAllHolderPeerIds(holders.values());
    }
    proposed = true;
    Outcome outcome = outcome(calls.commit(map.shards().node(leader), request.build()));
    if (outcome == Outcome.APPLIED) {
      return End.APPLIED;
    } else if (outcome != Outcome.SPLIT) {
      holders.clear();
      throw retry(
          "too few replicas of shard "
              + shard.shardId()
              + " have the SST file; not reachable from here: "
              + down);
    } else if (fits) {
      throw retry("shard " + shard.shardId() + " is being split");
    }
    return End.SPLIT;
  }

  /** A floor names no key, so its shard takes it even if a split has taken a part of the range. */
  private Outcome outcome(CommitTableResponse response) {
    boolean missesKeys =
        piece.changesNoKey()
            && !response.getEnd().isEmpty()
            && KeyOrder.isBefore(response.getEnd(), piece.range().end());
    return missesKeys ? Outcome.SPLIT : response.getOutcome();
  }

  /**
   * A replica that misses a table must fetch its whole shard, so only nodes that are down are left
   * out. Returns their addresses.
   */
  private List<String> stage(ShardMap map, Shard shard, Piece.Table table)
      throws IOException, InterruptedException {
    Map<NodeInfo, Future<String>> uploads = new LinkedHashMap<>();
    for (NodeInfo node : map.nodes()) {
      if (shard.replicaOn(node.nodeId()) != null && !holders.containsKey(node)) {
        uploads.put(node, calls.upload(node, piece.id(), table));
      }
    }
    List<String> down = new ArrayList<>();
    ErrorDetail refusal = null;
    for (Map.Entry<NodeInfo, Future<String>> upload : uploads.entrySet()) {
      NodeInfo node = upload.getKey();
      try {
        holders.put(node, upload.getValue().get());
      } catch (InterruptedException e) {
        uploads.values().forEach(other -> other.cancel(true));
        throw e;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof StatusRuntimeException failure)) {
          throw new IOException("cannot send " + table.file() + ": " + e.getCause(), e);
        }
        AuthFailures.check(failure);
        ErrorDetail error = KvErrors.fromStatus(failure);
        if (DOWN.contains(error.getReason())) {
          down.add(node.address());
        } else {
          refusal =
              error.toBuilder()
                  .setMessage("node " + node.nodeId() + ": " + error.getMessage())
                  .build();
        }
      }
    }
    if (refusal != null) {
      throw KvErrors.toStatus(refusal);
    }
    return down;
  }

  private OpsException giveUp(ErrorDetail error, StatusRuntimeException cause) {
    if (!proposed) {
      discard();
    }
    String why =
        "cannot ingest the keys from "
            + KeyText.show(piece.range().start())
            + " on: "
            + FailedCalls.describe(cause);
    return error.getReason() == Reason.INVALID_ARGUMENT
        ? new OpsException(ExitCode.BAD_INPUT, why, cause)
        : new OpsException(
            ExitCode.UNAVAILABLE,
            why + "; see 'silkkv status', then run the same command again",
            cause);
  }

  private void discard() {
    Piece.Table table = piece.table();
    if (table != null) {
      holders.keySet().forEach(node -> calls.discard(node, piece.id(), table));
    }
  }

  private static Deadline after(Duration time) {
    return Deadline.after(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static StatusRuntimeException retry(String why) {
    return KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, why));
  }
}
