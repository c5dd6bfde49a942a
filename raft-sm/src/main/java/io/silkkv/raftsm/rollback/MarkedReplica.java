package io.silkkv.raftsm.rollback;

import io.silkkv.raftsm.group.Position;
import java.util.Map;
import java.util.Set;

/** A replica on this node, as the {@link RollbackDetector} sees it. No call waits. */
public interface MarkedReplica {
  long term();

  /** The voters by its own log, with the former ones while they change. */
  Set<String> voters();

  /** The commit index of each member that it has heard of. None ever falls. */
  Map<String, Long> commitIndexes();

  /** The last entry that it has applied. */
  Position applied();

  /** Whether a shard's files hold entries after {@link #applied}, as they may after a kill. */
  boolean hasShardAhead();

  /** Its last durable entry; the term is 0 when it is not known. */
  Position logEnd();

  long committedIndex();

  boolean isBanned();

  /** Keeps it out of elections from now on, until it has caught up with a leader. */
  void ban(String why);
}
