package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderMonitor;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis division as a {@link LeaderMonitor} sees it. Ratis' public way to begin an election skips
 * the pre-vote, so this does what its timer does, through private members.
 */
record DivisionFollower(String self, RaftGroupId group, RaftTransport transport)
    implements LeaderMonitor.Follower {
  private static final Logger LOG = LoggerFactory.getLogger(DivisionFollower.class);

  @Override
  public Collection<String> voters() {
    return new DivisionView(() -> transport.division(group)).peers();
  }

  @Override
  public void campaign(BooleanSupplier due) {
    RaftServer.Division division = transport.division(group);
    if (division == null || transport.votesForbidden(group) || !voters().contains(self)) {
      return;
    }
    try {
      synchronized (division) {
        if (isIdleFollower(division)
            && transport.terms().obstacleToCampaign(division) == null
            && due.getAsBoolean()) {
          LOG.info("{}: its leader has hung up, so it campaigns", division.getMemberId());
          var _ = RatisMember.BECOME_CANDIDATE.call(division, false);
        }
      }
    } catch (ReflectiveOperationException failure) {
      LOG.warn("{}: its election waits for the timeout", division.getMemberId(), failure);
    }
  }

  @Override
  public void forgetLeader(BooleanSupplier due) {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return;
    }
    try {
      synchronized (division) {
        if (isIdleFollower(division) && due.getAsBoolean()) {
          Object state = RatisMember.SERVER_STATE.get(division);
          ((AtomicReference<?>) RatisMember.KNOWN_LEADER.get(state)).set(null);
        }
      }
    } catch (ReflectiveOperationException failure) {
      LOG.warn("{}: it may refuse a second pre-vote", division.getMemberId(), failure);
    }
  }

  /** All that Ratis' timer asks but the time; above all, that no append is under way. */
  private static boolean isIdleFollower(RaftServer.Division division)
      throws ReflectiveOperationException {
    Object role = RatisMember.ROLE.get(division);
    Object state = ((AtomicReference<?>) RatisMember.FOLLOWER_STATE.get(role)).get();
    return state != null
        && Boolean.TRUE.equals(RatisMember.IS_ELECTION_DUE.call(state, TimeDuration.ZERO));
  }
}
