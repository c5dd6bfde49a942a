package io.silkkv.raftsm;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalBatcher;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.propose.WriteRate;
import io.silkkv.raftsm.propose.WriteRate.Limit;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.ShardMap;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides why a group refuses a write, a read or a change of its shard set now, and words the
 * error. Also gathers its write rates. Null means no refusal. Thread-safe; nothing here blocks.
 */
record GroupRefusals(RaftGroup raft, GroupState state, ProposalOptions options, InstantSource clock)
    implements ProposalBatcher.Limits {
  private static final long RETRY_MILLIS = 10;

  @Nullable ProposalException notLeading(String name) {
    ReplicaState.Role role = raft.role();
    if (role == ReplicaState.Role.STOPPED) {
      return ProposalException.of(Reason.CLOSED, name + " is closed on this node");
    }
    return role == ReplicaState.Role.LEADER ? null : notLeader(name);
  }

  static ProposalException notServed(long shardId) {
    return ProposalException.retryAfter(
        Reason.NOT_READY,
        RETRY_MILLIS,
        "shard " + shardId + " is being split, merged, handed over or repaired");
  }

  /** The write stall: a shard whose engine has stalled refuses its own writes. */
  @Override
  public @Nullable ProposalException refusal(long shardId) {
    ReplicaStore store = state.stores().find(shardId);
    if (store == null || !state.serves(shardId)) {
      return notServed(shardId);
    }
    try {
      return store.engine().acceptsWrites()
          ? null
          : ProposalException.stalled(
              options.retryMillis(),
              "shard " + shardId + ": flushes or compactions are behind; retry later");
    } catch (EngineClosedException replaced) {
      return notServed(shardId);
    }
  }

  /** The meta shard has no limit: it takes little, and the cure of an overload may need it. */
  @Override
  public WriteRate ofShard(long shardId, Command command, int bytes) {
    ReplicaStore store = state.stores().find(shardId);
    if (store == null || shardId == ShardMap.META_SHARD_ID) {
      return WriteRate.UNLIMITED;
    }
    return WriteRate.of(store.engine().writeRate(), Limit.COMPACTION)
        .min(WriteRate.of(raft.hosted().lag().allowedRate(shardId), Limit.FOLLOWER_COMPACTION))
        .min(WriteRate.of(store.expiry().allowedRate(command, bytes), Limit.EXPIRY));
  }

  @Override
  public WriteRate ofGroup() {
    return WriteRate.of(raft.hosted().lag().allowedRate(), Limit.APPLY);
  }

  @Override
  public boolean carries(long shardId) {
    return state.shardSet().served(shardId) != null;
  }

  @Nullable ProposalException ofRead(String name, ReadGate.Outcome outcome) {
    return switch (outcome) {
      case CONFIRMED -> null;
      case NOT_LEADER -> notLeader(name);
      case NOT_READY ->
          ProposalException.retryAfter(
              Reason.NOT_READY, RETRY_MILLIS, name + ": the new leader is not ready yet");
      case TIMED_OUT ->
          ProposalException.retryAfter(
              Reason.NO_LEADER,
              options.retryMillis(),
              name + ": no majority confirms that this replica still leads");
      case OVERLOADED ->
          ProposalException.retryAfter(
              Reason.OVERLOADED,
              options.retryMillis(),
              name + ": too many reads wait for a majority");
    };
  }

  ProposalException notLeader(String name) {
    String leader = raft.leaderPeerId();
    return ProposalException.notLeader(name, raft.peerId().equals(leader) ? null : leader);
  }

  /** Why a change would put data out of reach; null when it would not. */
  @Nullable String harm(ShardSetChange change) {
    if (change instanceof ShardSetChange.Found found && !state.shardSet().founded()) {
      for (long shardId : found.shardIds()) {
        if (shardId != state.shardSet().group() && state.stores().get(shardId).reaches(0)) {
          return "shard " + shardId + " has data, so the group's roster is lost; put a copy back";
        }
      }
    } else if (change instanceof ShardSetChange.Merge merge) {
      for (ReplicaStore store : state.unhealthy()) {
        if (store.shardId() == merge.left() || store.shardId() == merge.right()) {
          return "shard " + store.shardId() + " must be repaired before it is merged";
        }
      }
      for (long shardId : List.of(merge.left(), merge.right())) {
        ReplicaStore store = state.stores().find(shardId);
        if (store != null && doubtsClock(store)) {
          return "shard " + shardId + " must count its downtime before it is merged";
        }
      }
    }
    return null;
  }

  /** See {@link io.silkkv.raftsm.expiry.Timekeeper}. */
  boolean doubtsClock(ReplicaStore store) {
    return store.expiry().clock().isInDoubt(raft.peerId(), clock.millis());
  }
}
