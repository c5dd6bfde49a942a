package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a group's leader from promoting a learner to a voter as soon as its log has caught up.
 * Ratis decides that by a gap of log entries and offers no hook, so the gap is made one that nobody
 * reaches. Thread-safe; the monitor is a leaf.
 */
public final class PromotionGate {
  @GuardedBy("this")
  private boolean lasts;

  @GuardedBy("this")
  private Map<String, Long> followed = Map.of();

  /** Opens the gate for the leader that is adding a replica. */
  @GuardedBy("this")
  private Runnable release = () -> {};

  /** See {@link io.silkkv.raftsm.group.GroupMember#holdBack}. */
  public synchronized void begin(Map<String, Long> followedByPeer) {
    lasts = true;
    followed = Map.copyOf(followedByPeer);
  }

  public void end() {
    Runnable now;
    synchronized (this) {
      lasts = false;
      now = release;
      release = () -> {};
    }
    now.run();
  }

  /**
   * The leader begins to send to a new replica. One that has followed an earlier leader goes on
   * from there: a checkpoint would outdate the shards that it has fetched.
   *
   * @param wake makes the leader check the replica again
   */
  synchronized void adding(
      RaftServer.Division server, LeaderState leader, FollowerInfo follower, Runnable wake) {
    long index = followed.getOrDefault(follower.getId().toString(), -1L);
    RaftLog log = server.getRaftLog();
    if (index >= Math.max(0, log.getStartIndex()) && index < log.getNextIndex()) {
      follower.setAttemptedToInstallSnapshot();
      follower.setNextIndex(index + 1);
    }
    int usual = RaftServerConfigKeys.stagingCatchupGap(server.getRaftServer().getProperties());
    RatisMember.CATCH_UP_GAP.set(leader, lasts ? Integer.MIN_VALUE : usual);
    release =
        () -> {
          RatisMember.CATCH_UP_GAP.set(leader, usual);
          wake.run();
        };
  }
}
