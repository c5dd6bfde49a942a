package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.Elections;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.pulse.Vacancy;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis division as {@link Elections} see it. Ratis' public way to begin an election works only
 * in the name of a leader, and only with an entry of its term, so this uses private members.
 */
record DivisionVoter(RaftServer.Division division, RaftTransport transport)
    implements Elections.Voter {
  private static final Logger LOG = LoggerFactory.getLogger(DivisionVoter.class);

  @Override
  public @Nullable Vacancy vacancy() {
    // Before the role: a candidate has its role first, and then its term.
    long term = division.getInfo().getCurrentTerm();
    if (!mayCampaign()) {
      return null;
    }
    TermIndex end = division.getRaftLog().getLastEntryTermIndex();
    if (end == null) {
      var snapshot = division.getStateMachine().getLatestSnapshot();
      end = snapshot == null ? null : snapshot.getTermIndex();
    }
    return end == null
        ? null
        : new Vacancy(group().getUuid(), term, new Position(end.getTerm(), end.getIndex()));
  }

  private boolean mayCampaign() {
    return division.getInfo().isAlive()
        && division.getInfo().isFollower()
        && division.getRaftConf().getCurrentPeers().stream()
            .anyMatch(peer -> peer.getId().equals(division.getId()))
        && !transport.votesForbidden(group())
        && !transport.hasAbdicated(group());
  }

  @Override
  public boolean campaign(long term, BooleanSupplier due) {
    try {
      synchronized (division) {
        if (!mayCampaign()
            || division.getInfo().getCurrentTerm() != term
            || !isIdleFollower()
            || transport.terms().obstacleToCampaign(division) != null
            || !due.getAsBoolean()) {
          return false;
        }
        var _ = RatisMember.BECOME_CANDIDATE.call(division, true);
      }
      LOG.info("{}: a majority has lost its leader, so it campaigns", division.getMemberId());
    } catch (ReflectiveOperationException failure) {
      LOG.warn("{}: its election waits for the timeout", division.getMemberId(), failure);
      transport.electionOmitted(group());
    }
    return true;
  }

  /** All that Ratis' timer asks but the time; above all, that no append is under way. */
  private boolean isIdleFollower() throws ReflectiveOperationException {
    Object role = RatisMember.ROLE.get(division);
    Object state = ((AtomicReference<?>) RatisMember.FOLLOWER_STATE.get(role)).get();
    return state != null
        && Boolean.TRUE.equals(RatisMember.IS_ELECTION_DUE.call(state, TimeDuration.ZERO));
  }

  private RaftGroupId group() {
    return division.getMemberId().getGroupId();
  }
}
