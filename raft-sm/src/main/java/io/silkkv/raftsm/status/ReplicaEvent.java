package io.silkkv.raftsm.status;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Something rare that happened to a replica and that an operator looks for afterwards.
 *
 * @param kind what happened
 * @param shardId to the replica of which shard; the group's number for what concerns Raft or the
 *     shard set
 * @param details names and values in a fixed order
 */
public record ReplicaEvent(Kind kind, long shardId, Map<String, String> details) {
  /** What can happen. The names, in lower case, are what operators search for. */
  public enum Kind {
    /** This replica learned who leads: {@code leader}. */
    LEADER_CHANGED,
    /** An ordered change of leadership began here: {@code to}. */
    TRANSFER_STARTED,
    /** It ended: {@code to}, {@code millis}, {@code outcome}. */
    TRANSFER_ENDED,
    /** The members of the Raft group changed: {@code index}, {@code voters}. */
    MEMBERS_CHANGED,
    /** This replica has given keys to that of a new shard on the same node: {@code new_shard}. */
    SPLIT,
    /** A leader's log no longer reaches back to what this replica needs: {@code from}. */
    INSTALL_STARTED,
    /** The checkpoint could not be had: {@code from}, {@code cause}. Raft asks again. */
    INSTALL_FAILED,
    /** A checkpoint replaced the engine: {@code index}. */
    INSTALLED,
    /** A part of the engine cannot be read, or the log begins after it: {@code cause}. */
    DAMAGED,
    /** A healthy copy is being fetched: {@code from}, {@code index} that it must reach. */
    REPAIR_STARTED,
    /** No healthy copy could be had: {@code cause}. It is tried again. */
    REPAIR_FAILED,
    /** The damage is gone: {@code from} whom, {@code index}, {@code replayed} log entries. */
    REPAIRED,
    /**
     * A part of the Raft log could not be read at the start: {@code state} (TORN: an end that
     * nobody acknowledged, FLUSHED: nothing that is missed, DAMAGED: no vote until it has caught
     * up), where ({@code at}), how many files were set {@code aside}.
     */
    LOG_CUT,
    /** The replica has again all that it may have acknowledged before, and votes: {@code index}. */
    VOTES_AGAIN,
    /** The replica was taken out of this node and its files were deleted. */
    REMOVED,
    /** The replica lacks something that it had, and does not vote: {@code cause}. */
    VOTE_BANNED,
    /** The shards that a group carries changed: {@code change}. */
    ROSTER_CHANGED,
    /**
     * This leader stepped down because it could not serve: {@code stalled_millis}, {@code to},
     * {@code cause} (disk, replication or apply).
     */
    ABDICATED
  }

  public ReplicaEvent {
    details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
  }

  /**
   * An event.
   *
   * @param details name, value, name, value, ...
   */
  public static ReplicaEvent of(Kind kind, long shardId, String... details) {
    Map<String, String> map = new LinkedHashMap<>();
    for (int i = 0; i + 1 < details.length; i += 2) {
      map.put(details[i], details[i + 1]);
    }
    return new ReplicaEvent(kind, shardId, map);
  }
}
