package io.silkkv.raftsm.group;

import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This replica's membership and election controls, which the Raft library implements. Thread-safe.
 */
public interface GroupMember {
  /** Whether this replica believes to lead. */
  boolean leads();

  /** Peer ids of the others that have a vote; the leader is the last, to spare it. */
  List<String> otherVoters();

  /**
   * Peer ids of the other voters that answered this leader lately, those with most of the log
   * first; empty at a replica that does not lead.
   */
  List<String> successors();

  /** Whether this replica is a voter: while it is behind, the shard has lost redundancy. */
  boolean votes();

  /** Whether this replica leads and a voter has not answered it lately. */
  boolean missesVoters();

  /** Who votes. */
  GroupMembers members();

  /**
   * Makes the group consist of the given voters. New ones receive the log, or a checkpoint, before
   * they get a vote; they must have the group already, with no members. Completes when the new
   * configuration is committed; fails when this replica does not lead, when the voters are not the
   * expected ones any more, when another change is under way, or when a new one does not answer.
   * Cancelling the future gives the change up, unless it is in the log already; {@link #members} is
   * not settled until it has ended either way.
   */
  CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters);

  /**
   * Until {@link #letVote}, a change gives no new replica its vote.
   *
   * @param followed up to which index some of them have the log, as after a change of the leader
   */
  void holdBack(Map<String, Long> followed);

  /** New replicas get their vote once they have the log. */
  void letVote();

  /**
   * Whether this replica may vote and campaign. Only forbidding it works before the group is there;
   * call {@link #enforce} then.
   */
  void mayVote(boolean allowed);

  /**
   * The group is there: what was forbidden before holds for it from now on. A leader that may not
   * vote steps down.
   */
  void enforce();

  /** Makes another replica lead; fails with a {@link ProposalException}. */
  CompletableFuture<Void> transferLeadership(String peerId);
}
