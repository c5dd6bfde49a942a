package io.silkkv.raftsm.consensus;

import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.pulse.Vacancy;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the leaders that the {@link Pulse} suspects, in all groups of a node together. Voters
 * tell each other their {@link Vacancy vacancies}, which does the work of Raft's pre-vote. Once a
 * majority of one term has, the one with the longest log campaigns. If that fails, they agree again
 * in the new term. Raft's own timers remain, for all that this misses.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A voter that has promised a lease neither tells a vacancy nor campaigns. Safety needs no
 *       more: vacancies may be wrong, late or lost.
 *   <li>No voter begins an election on its own suspicion. Like the target of a transfer, it repeats
 *       one that a voter leaves unanswered.
 *   <li>A voter that a candidate has asked leaves it all the time that it needs, until that
 *       candidate gives up or is suspected.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Elections implements Pulse.Listener {
  /** Between two looks at a vacancy that is not filled. It grows with the time since any news. */
  private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final int POLLS_PER_WAIT = 32;

  /** How long a majority waits for the other voters. They are two ticks behind at most. */
  private static final long LAST_VOTER_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** Before the third campaign in a row. It doubles with each further one. */
  private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int MAX_DOUBLINGS = 5;

  private static final Comparator<Vacancy> BY_LOG =
      Comparator.comparingLong((Vacancy each) -> each.logEnd().term())
          .thenComparingLong(each -> each.logEnd().index());

  /** This node's member of a group, as a voter. Its methods may wait for the library's locks. */
  public interface Voter {
    /** Null unless it is a follower that may vote and campaign. */
    @Nullable Vacancy vacancy();

    /**
     * Raises the term and asks for votes, if it still follows in this term and nothing is in the
     * way. Returns whether it has.
     *
     * @param due asked last, while the member takes no request
     */
    boolean campaign(long term, BooleanSupplier due);
  }

  private final Pulse pulse;
  private final ScheduledExecutorService thread;
  private final Executor campaigns;
  private final LongSupplier nanoTime;
  private final Map<UUID, Seat> seats = new ConcurrentSkipListMap<>();
  private final Runnable round = new PeriodicTask("agreeing on elections", this::round);

  // Below: confined to the thread.
  private @Nullable Future<?> poll;
  private long newsAt;

  /**
   * @param campaigns starts each task at once, because each waits for an fsync
   */
  public Elections(
      Pulse pulse, ScheduledExecutorService thread, Executor campaigns, LongSupplier nanoTime) {
    this.pulse = pulse;
    this.thread = thread;
    this.campaigns = campaigns;
    this.nanoTime = nanoTime;
  }

  public void add(UUID group, Leadership view, LeaderMonitor monitor, Voter voter) {
    seats.put(group, new Seat(group, view, monitor, voter));
  }

  public void remove(UUID group) {
    seats.remove(group);
  }

  @Override
  public void changed(String peerId, Liveness liveness) {
    if (liveness == Liveness.SUSPECT || pulse.wasSuspected(peerId)) {
      vacanciesChanged();
    }
  }

  @Override
  public void vacanciesChanged() {
    thread.execute(() -> {
      newsAt = nanoTime.getAsLong();
      round.run();
    });
  }

  private void round() {
    if (poll != null) {
      poll.cancel(false);
    }
    List<Seat> troubled = seats.values().stream().filter(Seat::isTroubled).toList();
    long now = nanoTime.getAsLong();
    if (!troubled.isEmpty()) {
      long pause =
          Math.clamp((now - newsAt) / POLLS_PER_WAIT, MIN_POLL_NANOS, Pulse.PERIOD.toNanos());
      poll = thread.schedule(round, pause, TimeUnit.NANOSECONDS);
    }
    Map<Seat, Vacancy> vacant = new LinkedHashMap<>();
    for (Seat seat : troubled) {
      Vacancy own = seat.vacancy();
      if (own != null) {
        vacant.put(seat, own);
      }
    }
    pulse.tell(List.copyOf(vacant.values()));
    vacant.forEach((seat, own) -> seat.campaignIfBest(own, now));
  }

  /** One group. Confined to the thread, but for the volatile fields. */
  private final class Seat {
    private final UUID group;
    private final Leadership view;
    private final LeaderMonitor monitor;
    private final Voter voter;
    private volatile boolean campaigning;
    private volatile long campaignTerm = -1;
    private volatile long campaignedAt = nanoTime.getAsLong();

    /** The term in which a majority has last agreed, and since when. */
    private long agreedTerm = -1;

    private long agreedAt;

    Seat(UUID group, Leadership view, LeaderMonitor monitor, Voter voter) {
      this.group = group;
      this.view = view;
      this.monitor = monitor;
      this.voter = voter;
    }

    /** Whether its leader is suspected. If only others say so, it has the leader asked. */
    boolean isTroubled() {
      LeaderMonitor.Heard last = monitor.last();
      if (last == null || view.leader()) {
        return false;
      }
      // A leader that comes back from a pause does not end the election that it has caused.
      if (pulse.liveness(last.leader()) == Liveness.SUSPECT
          || (view.term() > last.term() && pulse.wasSuspected(last.leader()))) {
        return true;
      }
      if (view.peers().stream().anyMatch(peer -> pulse.vacancyAt(peer, group) != null)) {
        pulse.expect(last.leader());
      }
      return false;
    }

    @Nullable Vacancy vacancy() {
      Vacancy own = voter.vacancy();
      return own != null && isFree(own.term()) ? own : null;
    }

    /** One that has lost waits for no rival, or two that split the vote would wait for ever. */
    private boolean isFree(long term) {
      return monitor.mayVote()
          && (term == campaignTerm
              || monitor.candidates(term).stream().allMatch(c -> isOut(c, term)));
    }

    private boolean isOut(String candidate, long term) {
      Vacancy told = pulse.vacancyAt(candidate, group);
      return pulse.liveness(candidate) == Liveness.SUSPECT || (told != null && told.term() >= term);
    }

    void campaignIfBest(Vacancy own, long now) {
      NavigableMap<String, Vacancy> agreeing = new TreeMap<>(Map.of(view.self(), own));
      var voters = new TreeSet<>(view.peers());
      voters.addAll(view.previousPeers());
      for (String peer : voters) {
        Vacancy told = pulse.vacancyAt(peer, group);
        // After an outage of all links, the leader's may just be the last to come back.
        if (told != null && told.term() == own.term() && !pulse.wasSuspected(peer)) {
          agreeing.put(peer, told);
        }
      }
      if (!view.isMajority(agreeing::containsKey)) {
        return;
      }
      if (agreedTerm != own.term()) {
        agreedTerm = own.term();
        agreedAt = now;
      }
      // Voters that know different majorities would choose two candidates.
      boolean knowsAll =
          voters.stream().allMatch(peer -> agreeing.containsKey(peer) || pulse.wasSuspected(peer));
      if (!campaigning
          && (knowsAll || now - agreedAt >= LAST_VOTER_NANOS)
          && best(agreeing).equals(view.self())
          && now - campaignedAt >= backoff(own.term())) {
        campaign(own.term());
      }
    }

    /** Among equal logs by group, so that one survivor does not get all the leaderships. */
    private String best(NavigableMap<String, Vacancy> agreeing) {
      List<Map.Entry<String, Vacancy>> ranked = new ArrayList<>(agreeing.entrySet());
      Collections.rotate(ranked, -Math.floorMod(group.getLeastSignificantBits(), ranked.size()));
      return Collections.max(ranked, Map.Entry.comparingByValue(BY_LOG)).getKey();
    }

    private long backoff(long term) {
      LeaderMonitor.Heard last = monitor.last();
      long failed = last == null ? 0 : term - last.term();
      return failed < 2 ? 0 : BACKOFF_NANOS << Math.min(failed - 2, MAX_DOUBLINGS);
    }

    private void campaign(long term) {
      campaigning = true;
      campaigns.execute(() -> {
        try {
          if (voter.campaign(term, () -> isTroubled() && isFree(term))) {
            campaignTerm = term + 1;
            campaignedAt = nanoTime.getAsLong();
          }
        } finally {
          campaigning = false;
        }
      });
    }
  }
}
