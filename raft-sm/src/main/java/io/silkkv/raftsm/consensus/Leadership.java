package io.silkkv.raftsm.consensus;

import java.util.Collection;
import java.util.function.Predicate;

/**
 * A read-only view of a Raft member's role, term and voters, which the Raft library implements.
 * Thread-safe.
 */
public interface Leadership {
  /** This node's peer id. */
  String self();

  /** Whether this node leads the group, as far as it knows. */
  boolean leader();

  /** Whether it leads and has applied an entry of its own term. */
  boolean leaderReady();

  /** The current term. */
  long term();

  /** Voting members. */
  Collection<String> peers();

  /** Voting members of the configuration that is being replaced; empty when none is. */
  Collection<String> previousPeers();

  /** Whether these voters are a majority; during a change, of both configurations. */
  default boolean isMajority(Predicate<String> voters) {
    Collection<String> previous = previousPeers();
    return isMajority(voters, peers()) && (previous.isEmpty() || isMajority(voters, previous));
  }

  private static boolean isMajority(Predicate<String> some, Collection<String> all) {
    return all.stream().filter(some).count() > all.size() / 2;
  }
}
