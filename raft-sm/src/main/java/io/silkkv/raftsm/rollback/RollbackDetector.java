package io.silkkv.raftsm.rollback;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.group.LossTerms;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.SingleFlightTask;
import io.silkkv.raftsm.status.ReplicaListener;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out that this node was put back to a snapshot or a copy of its disks. Its files agree with
 * each other then, so only its peers can know. Nodes remember {@linkplain Mark how far each voter
 * has come}, and tell each other before a vote or an entry passes between them.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A node judges only itself, by its log as it is when a mark arrives. A mark is older than
 *       that, so neither a delay nor a crash makes an honest node fail.
 *   <li>One lost entry bans all replicas of the node from voting. They went back together, and the
 *       peers' marks of a quiet group are too old to show it. So each message also has the marks of
 *       the receiver that have moved last, in whichever group.
 *   <li>No leader replaces an entry that this node knows to be committed, unless a person has
 *       accepted its loss and no shard has it yet. The node stops, and keeps the only copy.
 * </ol>
 *
 * <p>Thread-safe. Only {@link #close} waits for the disk.
 */
public final class RollbackDetector {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackDetector.class);

  /** A save takes two fsyncs, so that is one in a second while the node's logs grow. */
  private static final int TICKS_PER_SAVE = 20;

  /** More than one, because the receiver may have left a group, or be a learner in it. */
  private static final int LATEST_MARKS = 8;

  /** With fewer, every voter has every committed entry, and a ban would only prevent a leader. */
  private static final int VOTERS_FOR_BAN = 3;

  private final String self;
  private final MarkStore marks;
  private final ReplicaListener listener;
  private final SingleFlightTask saves;

  /** By group. Changed under the lock, which also guards the samplers' state. */
  private final Map<Long, MarkSampler> groups = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private boolean started;

  /** How this process has found that it went back; null if it has not. */
  @GuardedBy("this")
  private @Nullable String finding;

  /** Confined to the thread that ticks. */
  private int ticks;

  /**
   * @param self this node's peer id
   * @param background may wait for the disk
   */
  public RollbackDetector(
      String self, MarkStore marks, ReplicaListener listener, Executor background) {
    this.self = self;
    this.marks = marks;
    this.listener = listener;
    this.saves = new SingleFlightTask(background);
  }

  /** A replica has opened its log. May be repeated. */
  public synchronized void add(long group, MarkedReplica replica) {
    MarkSampler before = groups.get(group);
    if (before != null && before.replica().equals(replica)) {
      return;
    }
    Mark own = marks.find(group, self);
    Position end = replica.logEnd();
    if (own != null && (end.index() < own.entry().index() || end.term() < own.entry().term())) {
      marks.remove(own);
    }
    // The node may have had this group after its snapshot was taken.
    if (finding != null && before == null && isCatchingUp()) {
      ban(replica, finding);
    }
    groups.put(group, new MarkSampler(group, self, replica, marks));
  }

  private boolean isCatchingUp() {
    return groups.values().stream().anyMatch(each -> each.replica().isBanned());
  }

  /** All replicas that were on the disk are added. Until now no message could be judged. */
  public synchronized void start() {
    marks.removeIf(mark -> !groups.containsKey(mark.group()));
    started = true;
  }

  /** A replica leaves the node. */
  public synchronized void remove(long group) {
    groups.remove(group);
    marks.ofGroup(group).forEach(marks::remove);
  }

  /** What a peer is told before anything else in a call of a group. */
  public synchronized List<Mark> marksFor(String peer, long group) {
    sample(group);
    return Stream.concat(marks.ofGroup(group).stream(), marks.latestOf(peer, LATEST_MARKS).stream())
        .distinct()
        .toList();
  }

  /**
   * A peer has sent marks in a call of a group. Those of third members are kept and passed on,
   * because among five a candidate and its voter may both know nothing.
   *
   * @return false if they cannot be judged yet, and so the call must fail
   */
  public synchronized boolean hear(String sender, long group, List<Mark> told) {
    if (!started || !groups.containsKey(group)) {
      return false;
    }
    for (Mark mark : told) {
      MarkSampler local = groups.get(mark.group());
      if (local == null || !local.replica().voters().contains(mark.peer())) {
        continue;
      }
      if (!mark.peer().equals(self)) {
        marks.raise(mark);
      } else if (hasLost(local.replica(), mark.entry())) {
        wentBack(local.replica(), mark, sender);
      }
    }
    return true;
  }

  /**
   * Whether a replica lacks a marked entry, and that is news. An entry of a later term settles it:
   * the log is then a later leader's, which had all that is not lost for good.
   */
  private static boolean hasLost(MarkedReplica replica, Position marked) {
    Position end = replica.logEnd();
    return Math.max(end.index(), replica.applied().index()) < marked.index()
        && end.term() <= marked.term()
        && !isAfterAcceptedLoss(replica.term(), marked.term())
        && !replica.isBanned();
  }

  private static boolean isAfterAcceptedLoss(long term, long earlier) {
    return term > earlier && !LossTerms.lastLoss(0, term).equals(LossTerms.lastLoss(0, earlier));
  }

  @GuardedBy("this")
  private void wentBack(MarkedReplica replica, Mark mark, String witness) {
    String why =
        "this node has gone back in time, as after a restore from a snapshot or a copy: it lacks "
            + mark
            + ", and "
            + witness
            + " knows that it had it";
    if (finding == null) {
      finding = why;
      LOG.error("{}. See docs/operate/runbooks.md#a-node-was-rolled-back", why);
      groups.values().forEach(each -> ban(each.replica(), why));
    } else {
      ban(replica, why);
    }
  }

  private void ban(MarkedReplica replica, String why) {
    Set<String> voters = replica.voters();
    long lastTerm = Math.max(replica.logEnd().term(), replica.applied().term());
    boolean givenUp = lastTerm > 0 && isAfterAcceptedLoss(replica.term(), lastTerm);
    if (!givenUp && (voters.size() >= VOTERS_FOR_BAN || !voters.contains(self))) {
      replica.ban(why);
    }
  }

  /** Whether a replica may vote, and count answers as a candidate or a leader. */
  public boolean mayElect(long group) {
    MarkSampler local = groups.get(group);
    return local != null && !local.replica().isBanned();
  }

  /** The highest commit index that a replica may report: its peers make a mark of that. */
  public long heldIndex(long group) {
    MarkSampler local = groups.get(group);
    return local == null ? -1 : local.heldIndex();
  }

  /**
   * The last committed entry that a leader must have; null if that leader is deposed, and so need
   * not. After a kill, only this node's own mark still tells what it had applied.
   */
  public @Nullable Position requiredOf(long leaderTerm, long group) {
    MarkSampler local = groups.get(group);
    if (local == null) {
      return null;
    }
    Position required = local.replica().applied();
    Mark own = marks.find(group, self);
    if (own != null
        && own.entry().index() > required.index()
        && (!isAfterAcceptedLoss(leaderTerm, own.entry().term())
            || local.replica().hasShardAhead())) {
      required = own.entry();
    }
    // The term is asked for last: a later leader may have committed the entry meanwhile.
    return leaderTerm < Math.max(required.term(), local.replica().term()) ? null : required;
  }

  /** Stops the node: a leader lacks the entry that was {@linkplain #requiredOf required} of it. */
  public void leaderLacks(String leader, long group, Position committed) {
    var remedy =
        new IllegalStateException(
            "the group has lost acknowledged writes, because a node was rolled back or a loss was"
                + " accepted. Keep this data directory, which may have their only copy. Start this"
                + " node on an empty one, and recover what you need from the old one:"
                + " see docs/operate/runbooks.md#a-leader-lacks-committed-entries");
    // So that the node's log ends with it.
    remedy.setStackTrace(new StackTraceElement[0]);
    Mark own = new Mark(group, self, committed);
    listener.fatal(
        "this node has the committed " + own + ", which its leader " + leader + " lacks", remedy);
  }

  /** Call it every 100 ms. */
  public void tick() {
    synchronized (this) {
      groups.values().stream().filter(MarkSampler::needsBaseline).forEach(MarkSampler::sample);
    }
    if (++ticks % TICKS_PER_SAVE == 0) {
      saves.begin(this::save);
    }
  }

  /** Stores the marks for the last time. */
  public void close() {
    save();
    marks.close();
  }

  private void save() {
    groups.keySet().forEach(this::sample);
    marks.save();
  }

  private synchronized void sample(long group) {
    MarkSampler local = groups.get(group);
    if (local != null) {
      local.sample();
    }
  }
}
