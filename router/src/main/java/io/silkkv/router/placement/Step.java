package io.silkkv.router.placement;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;

/** One decision of the planner. Its {@code toString} is the action and the reason. */
public sealed interface Step {
  /** What is done, in words. */
  String action();

  /** Why, in words. */
  String reason();

  /** A shard becomes two. */
  record Split(long shardId, ByteString at, String reason) implements Step {
    @Override
    public String action() {
      return "split shard " + shardId + " at " + KeyText.show(at);
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** Two neighbours become one shard. */
  record Merge(long left, long right, String reason) implements Step {
    @Override
    public String action() {
      return "merge shards " + left + " and " + right;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** One replica of a shard goes to another node. */
  record MoveShard(long shardId, String from, String to, long bytes, String reason)
      implements Step {
    @Override
    public String action() {
      return "move shard " + shardId + " from " + from + " to " + to;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** One replica of all shards of a group is moved, added (from is empty) or removed (to is). */
  record MoveGroup(long group, String from, String to, long bytes, String reason) implements Step {
    @Override
    public String action() {
      if (from.isEmpty()) {
        return "add a replica of group " + group + " on " + to;
      }
      return to.isEmpty()
          ? "remove the replica of group " + group + " on " + from
          : "move group " + group + " from " + from + " to " + to;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** A group no longer waits for a new replica. */
  record Withdraw(long group, String node, String reason) implements Step {
    @Override
    public String action() {
      return "withdraw the new replica of group " + group + " on " + node;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** A shard passes to another group on the same nodes. */
  record HandOver(long shardId, long fromGroup, long toGroup, String reason) implements Step {
    @Override
    public String action() {
      return "hand shard " + shardId + " from group " + fromGroup + " to group " + toGroup;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /**
   * The leadership of a group, named by one of its shards, moves. The caller asks the leader for
   * it.
   */
  record TransferLeadership(long group, long shardId, String from, String to, String reason)
      implements Step {
    @Override
    public String action() {
      return "move the leadership of group " + group + " from " + from + " to " + to;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }

  /** The map records a node's zone. */
  record Zone(String node, String zone, String reason) implements Step {
    @Override
    public String action() {
      return zone.isEmpty()
          ? "take " + node + " out of its zone"
          : "put " + node + " into zone " + zone;
    }

    @Override
    public String toString() {
      return action() + ": " + reason;
    }
  }
}
