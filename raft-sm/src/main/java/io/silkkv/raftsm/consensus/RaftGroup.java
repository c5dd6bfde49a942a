package io.silkkv.raftsm.consensus;

import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.propose.ProposalSink;
import io.silkkv.raftsm.status.ReplicaState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * This node's member of one group of the {@link Consensus}. Entries are numbered from 0, and each
 * leader begins its term with one of its own. Thread-safe; only {@link #append} may wait, briefly.
 */
public interface RaftGroup extends ProposalSink {
  /** What applies its entries. */
  HostedGroup hosted();

  /** Its voters and elections. */
  GroupMember member();

  /** Its lease. */
  ReadGate gate();

  /** {@code STOPPED} once it is closed, also by its own removal from the voters. */
  ReplicaState.Role role();

  /** Whether it leads and has applied an entry of its own term. */
  boolean leaderReady();

  long term();

  /** Who leads, as far as it knows; null when it knows nobody. */
  @Nullable String leaderPeerId();

  /** This member's own id. */
  String peerId();

  long committedIndex();

  /** See {@link StallDetector#stalled}. */
  Duration stalled();

  /** See {@link StallDetector#hasJustFailedToReplicate}. */
  boolean hasJustFailedToReplicate();

  /** The first entry that is kept; -1 while there is none. */
  long firstIndex();

  /** The last entry, committed or not; also of a replica that has closed itself. */
  long lastIndex();

  @Override
  default long roundTripNanos() {
    return gate().roundTripNanos();
  }
}
