package io.silkkv.raftsm.member;

import java.util.Set;

/**
 * Who votes in a Raft group, as one replica knows it.
 *
 * @param voters peer ids
 * @param settled whether this configuration is committed and no other one is on its way
 */
public record GroupMembers(Set<String> voters, boolean settled) {
  public GroupMembers {
    voters = Set.copyOf(voters);
  }
}
