package io.silkkv.raftsm.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.SingleFlightTask;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a running replica takes part in elections: keeps its {@link GroupMember} and its stored
 * {@link VoteBan} in step. A ban that begins while it runs holds at once and is stored afterwards,
 * because the news comes on a thread that must not wait. Thread-safe.
 */
public final class VotingRight {
  private static final Logger LOG = LoggerFactory.getLogger(VotingRight.class);

  private final long group;
  private final VoteBan stored;
  private final GroupMember member;
  private final ReplicaListener listener;
  private final SingleFlightTask writes;

  /** Set after votes are forbidden, and cleared after they are allowed. */
  private volatile @Nullable String ban;

  /** Whether the files say the same as {@link #ban}. */
  private volatile boolean durable = true;

  @GuardedBy("this")
  private boolean failing;

  /**
   * @param member already forbidden to vote, if a ban is stored
   */
  VotingRight(
      long group, VoteBan stored, GroupMember member, ReplicaListener listener, Executor background)
      throws IOException {
    this.group = group;
    this.stored = stored;
    this.member = member;
    this.listener = listener;
    this.writes = new SingleFlightTask(background);
    if (stored.inForce()) {
      ban = "it may have lost log entries";
    }
  }

  /** Why the replica may not vote; null if it may. */
  public @Nullable String ban() {
    return ban;
  }

  /** Begins a ban, unless there is one. Never waits; calls must not overlap. */
  public void suspend(String why) {
    if (ban == null) {
      member.mayVote(false);
      durable = false;
      ban = why;
      listener.event(ReplicaEvent.of(ReplicaEvent.Kind.VOTE_BANNED, group, "cause", why));
      writes.begin(this::store);
    }
  }

  /** Repeats what a ban has not achieved yet. Never waits. */
  void tick() {
    if (ban != null && !durable) {
      writes.begin(this::store);
    }
    if (ban != null && member.leads()) {
      member.enforce();
    }
  }

  private synchronized void store() {
    String why = ban;
    if (why == null || durable) {
      return;
    }
    try {
      stored.lost(why, Set.of());
      durable = true;
      failing = false;
    } catch (IOException failure) {
      if (!failing) {
        LOG.warn("group {}: its vote ban cannot be stored yet", group, failure);
      }
      failing = true;
    }
  }

  /** Ends a ban: the replica has applied all that a leader had committed after that began. */
  public synchronized void caughtUp(long index) {
    if (ban == null) {
      return;
    }
    try {
      stored.lift();
      member.mayVote(true);
      ban = null;
      listener.event(
          ReplicaEvent.of(ReplicaEvent.Kind.VOTES_AGAIN, group, "index", Long.toString(index)));
    } catch (IOException e) {
      LOG.error("group {}: still does not vote, its ban cannot be deleted", group, e);
    }
  }
}
