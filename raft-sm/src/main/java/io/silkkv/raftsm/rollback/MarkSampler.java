package io.silkkv.raftsm.rollback;

import io.silkkv.raftsm.group.Position;
import java.util.Map;
import java.util.Set;

/**
 * Makes marks of the commit indexes that one replica hears from its leader, or as the leader.
 *
 * <p>Those indexes have no term, and Raft's library never lowers one, though a member may have been
 * added anew or have given entries up. So only an index that rises counts, and only once the
 * replica has applied an entry of the current term. By then it has all old values that its leader
 * has, so a rise is the answer of that peer to that leader, about an entry of that term.
 *
 * <p>Not thread-safe.
 */
final class MarkSampler {
  private final long group;
  private final String self;
  private final MarkedReplica replica;
  private final MarkStore marks;

  /** The first entry of the current term that was seen applied. */
  private Position since = Position.NONE;

  private Map<String, Long> seen = Map.of();

  MarkSampler(long group, String self, MarkedReplica replica, MarkStore marks) {
    this.group = group;
    this.self = self;
    this.replica = replica;
    this.marks = marks;
  }

  MarkedReplica replica() {
    return replica;
  }

  /** Whether a rise would go unnoticed, because no sample is of the current term. */
  boolean needsBaseline() {
    long term = replica.term();
    return since.term() != term && replica.applied().term() == term;
  }

  void sample() {
    Position applied = replica.applied();
    Map<String, Long> heard = replica.commitIndexes();
    // Asked after the indexes, which are thus of no later term.
    long term = replica.term();
    if (since.term() == term) {
      heard.forEach(this::note);
    } else if (applied.term() == term) {
      since = applied;
    }
    seen = heard;
    if (applied.index() >= 0 && applied.index() <= heldIndex()) {
      marks.raise(new Mark(group, self, applied));
    }
    dropFormerVoters();
  }

  private void note(String peer, long index) {
    if (!peer.equals(self)
        && index > seen.getOrDefault(peer, Long.MAX_VALUE)
        && index >= Math.max(0, since.index())) {
      marks.raise(new Mark(group, peer, new Position(since.term(), index)));
    }
  }

  /** A member that is removed deletes its log, and may come back with an empty one. */
  private void dropFormerVoters() {
    Set<String> voters = replica.voters();
    marks.ofGroup(group).stream()
        .filter(mark -> !voters.contains(mark.peer()))
        .forEach(marks::remove);
  }

  /** The last entry that is both committed and durable here. */
  long heldIndex() {
    return Math.min(replica.committedIndex(), replica.logEnd().index());
  }
}
