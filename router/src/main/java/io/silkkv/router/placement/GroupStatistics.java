package io.silkkv.router.placement;

import java.util.Set;

/**
 * The state of a Raft group that has a leader.
 *
 * @param leader a node id
 * @param healthy whether it has its shards, and all replicas work on ready nodes with free space
 * @param working the nodes whose replica follows the leader and is intact
 */
public record GroupStatistics(String leader, boolean healthy, Set<String> working) {
  /** Copies the set. */
  public GroupStatistics {
    working = Set.copyOf(working);
  }
}
