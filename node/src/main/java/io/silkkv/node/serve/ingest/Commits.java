package io.silkkv.node.serve.ingest;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.serve.transaction.LockQueue;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.CommitTableResponse.Outcome;
import io.silkkv.v1.Reason;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Proposes ingests, after the checks that apply cannot make: the range in the shard map, and how
 * many disks have the table. Thread-safe.
 */
record Commits(
    ReplicaServer server, ShardMapHolder maps, Function<Shard, String> noSpace, LockQueue locks) {
  private static final long LOCK_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  CompletableFuture<CommitTableResponse> commit(long shardId, Ingest ingest, Set<String> holders) {
    if (shardId <= ShardMap.META_SHARD_ID) {
      throw new IllegalArgumentException("shard_id must name a data shard");
    }
    Shard shard = maps.map().byId(shardId);
    ShardReplica replica = server.replica(shardId);
    if (shard == null || replica == null || !replica.leads()) {
      throw KvErrors.toStatus(KvErrors.notLeader(shardId, null));
    }
    WriteBatch.DeleteRange clear = ingest.clear();
    if (clear != null) {
      checkRange(shard, replica, bytes(clear.start()), bytes(clear.end()));
      if (!replica.engine().acceptsRangeDeletes()) {
        throw KvErrors.toStatus(KvErrors.tooManyRangeDeletes(shardId));
      }
    }
    TableSummary table = ingest.table();
    if (table != null) {
      checkRange(shard, replica, bytes(table.first()), KeyOrder.next(bytes(table.last())));
      String full = noSpace.apply(shard);
      if (!full.isEmpty()) {
        throw KvErrors.toStatus(KvErrors.refused(Reason.DISK_FULL, full));
      }
      if (!isMajority(holders, replica.group().members().voters())
          || !isMajority(holders, shard.wanted())) {
        return CompletableFuture.completedFuture(outcome(Outcome.NOT_STAGED).build());
      }
    }
    return locks
        .inTurn(replica, Access.of(ingest), LOCK_WAIT_NANOS, () -> replica.ingest(ingest))
        .thenApply(waited ->
            response(shardId, result(shardId, waited))
                .setEnd(bytes(Objects.requireNonNullElse(replica.end(), Slice.EMPTY)))
                .build());
  }

  private static CommandResult result(long shardId, LockQueue.Outcome waited) {
    if (waited instanceof LockQueue.Outcome.Logged logged) {
      return logged.result();
    }
    throw KvErrors.toStatus(
        waited instanceof LockQueue.Outcome.Refused refused
            ? KvErrors.overloaded(refused.why() + "; retry later")
            : KvErrors.notLeader(shardId, null));
  }

  /** Past the end of a split, the replica decides: only it knows whether this is a repeat. */
  private static void checkRange(
      Shard shard, ShardReplica replica, ByteString start, ByteString end) {
    Slice guarded = replica.end();
    if (KeyOrder.compare(start, shard.start()) < 0
        || (exceeds(end, shard) && (guarded == null || exceeds(bytes(guarded), shard)))) {
      throw KvErrors.toStatus(
          KvErrors.refused(
              Reason.STALE_EPOCH, "shard " + shard.shardId() + " does not own all of these keys"));
    }
  }

  private static boolean exceeds(ByteString end, Shard shard) {
    return shard.end() != null && KeyOrder.compare(end, shard.end()) > 0;
  }

  private static boolean isMajority(Set<String> holders, Set<String> voters) {
    return 2 * voters.stream().filter(holders::contains).count() > voters.size();
  }

  private static CommitTableResponse.Builder response(long shardId, CommandResult result) {
    return switch (result) {
      case CommandResult.Applied applied -> outcome(Outcome.APPLIED).setVersion(applied.version());
      case CommandResult.ConditionFailed _ -> outcome(Outcome.NOT_STAGED);
      case CommandResult.Moved _ -> outcome(Outcome.SPLIT);
      default ->
          throw KvErrors.toStatus(
              KvErrors.detail(
                  Reason.SESSION_EXPIRED,
                  Applied.MAYBE,
                  "shard " + shardId + " has forgotten whether it ingested this SST file"));
    };
  }

  private static CommitTableResponse.Builder outcome(Outcome outcome) {
    return CommitTableResponse.newBuilder().setOutcome(outcome);
  }

  private static ByteString bytes(Slice key) {
    return ByteString.copyFrom(key.toByteBuffer());
  }
}
