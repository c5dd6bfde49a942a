package io.silkkv.router.placement;

import java.util.Set;

/**
 * The state of a Raft group that has a leader.
 *
 * @param leader a node id
 * @param healthy whether it has its shards, and all replicas work on ready nodes with room
 * @param working the nodes whose replica follows the leader and is whole
 */
public record GroupFigures(String leader, boolean healthy, Set<String> working) {
  /** Keeps its own set. */
  public GroupFigures {
    working = Set.copyOf(working);
  }
}
