package io.silkkv.raftsm.consensus;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a follower's last contact with its leader, and starts an early election once that leader
 * has closed its stream.
 *
 * <p>Silence may be a pause, so the library waits a random time beyond the shortest election
 * timeout. A leader whose stream has ended, and that opens no other, is most likely dead. Its
 * followers then campaign as soon as that timeout has passed, one after the other. The library's
 * own timer could fire at the same moment, and the election begins with a pre-vote, so a wrong
 * guess endangers no lease and deposes no leader that a majority hears.
 *
 * <p>One per group. Thread-safe, without locks.
 */
public final class LeaderMonitor {
  /** Voters heard the last request a little later, or count from the end of its fsync. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Between two followers: the first one's pre-vote must reach the second in this time. */
  private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A candidate that has this voter's pre-vote is left alone for so long. */
  private static final long ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /**
   * A leader's request.
   *
   * @param leader its peer id
   * @param term in which it leads
   * @param at when it came, by the nano clock
   */
  public record Heard(String leader, long term, long at) {}

  private record LeaseEnd(long term, CompletableFuture<Boolean> known) {}

  /** This node's member of the group. */
  public interface Follower {
    String self();

    /** Empty while the group is not here. */
    Collection<String> voters();

    /**
     * Begins an election with its pre-vote, if this member follows and may campaign.
     *
     * @param due asked last, while the member takes no request
     */
    void campaign(BooleanSupplier due);

    /**
     * Lets this member forget its leader, as a candidate does. Ratis takes a granted pre-vote for a
     * sign of life of the known leader, and would refuse all further rounds for an election
     * timeout.
     *
     * @param due asked last, while the member takes no request
     */
    default void forgetLeader(BooleanSupplier due) {}
  }

  private final long group;
  private final Follower follower;
  private final long promiseNanos;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService timer;
  private final AtomicReference<@Nullable Heard> last = new AtomicReference<>();

  /** The last request after which a stream ended. A leader has more than one stream. */
  private final AtomicReference<@Nullable Heard> beforeEnd = new AtomicReference<>();

  private final AtomicReference<LeaseEnd> leaseEnd =
      new AtomicReference<>(new LeaseEnd(-1, new CompletableFuture<>()));

  private volatile long supportedAt;

  /** The term of the last candidate that is likely to win. */
  private volatile long successorTerm = -1;

  /**
   * @param promise the shortest election timeout
   * @param timer may wait for the library's lock
   */
  public LeaderMonitor(
      long group,
      Follower follower,
      Duration promise,
      LongSupplier nanoTime,
      ScheduledExecutorService timer) {
    this.group = group;
    this.follower = follower;
    this.promiseNanos = promise.toNanos();
    this.nanoTime = nanoTime;
    this.timer = timer;
    this.supportedAt = nanoTime.getAsLong() - ELECTION_NANOS;
  }

  /** A request has come, and is not answered yet. */
  public void heard(String leader, long term) {
    Heard next = new Heard(leader, term, nanoTime.getAsLong());
    // A deposed leader is rejected, and must not erase the promise to its successor.
    last.updateAndGet(known -> known != null && term < known.term ? known : next);
  }

  /** The last request of the newest leader; null before the first. */
  public @Nullable Heard last() {
    return last.get();
  }

  /**
   * Whether the leader of a term has ended its lease for good, by its vote or by saying so. Whoever
   * learns the answer completes it. Only the newest term is remembered.
   */
  public CompletableFuture<Boolean> leaseEnded(long term) {
    LeaseEnd asked = new LeaseEnd(term, new CompletableFuture<>());
    LeaseEnd newest = leaseEnd.updateAndGet(known -> known.term >= term ? known : asked);
    return (newest.term == term ? newest : asked).known;
  }

  /** This member has given a candidate its pre-vote. */
  public void supported() {
    supportedAt = nanoTime.getAsLong();
  }

  /**
   * A candidate is likely to win, and gets the usual time however slow it is: an early election
   * would depose it before its first heartbeat. Either it has this member's real vote, or it asked
   * for that while the promise held, which means that the leader hands over.
   */
  public void expectSuccessor(long candidateTerm) {
    successorTerm = candidateTerm;
  }

  /** A stream has ended that brought requests of this peer. Never waits. */
  public void hungUp(String peerId) {
    Heard heard = last.get();
    if (heard == null || !heard.leader.equals(peerId) || heard.equals(beforeEnd.getAndSet(heard))) {
      return;
    }
    List<String> rivals =
        follower.voters().stream().filter(id -> !id.equals(peerId)).sorted().toList();
    int place = rivals.indexOf(follower.self());
    if (place >= 0) {
      BooleanSupplier gone = () -> isVacantSince(heard);
      long wait = heard.at + promiseNanos - nanoTime.getAsLong();
      Runnable forget =
          () -> {
            if (gone.getAsBoolean()) {
              follower.forgetLeader(gone);
            }
          };
      var _ = timer.schedule(forget, wait, TimeUnit.NANOSECONDS);
      // By group, so that one survivor does not get all the leaderships.
      int rank = Math.floorMod(place + group, rivals.size());
      long first = heard.at + promiseNanos + MARGIN_NANOS + rank * STAGGER_NANOS;
      // Periods differ, so two that have split a vote do not collide again.
      campaignAt(first, (rivals.size() + rank) * STAGGER_NANOS, heard);
    }
  }

  private boolean isVacantSince(Heard heard) {
    return heard.equals(last.get()) && successorTerm <= heard.term;
  }

  /** Repeats, as others may have heard the leader later; in the end the library's timer remains. */
  private void campaignAt(long at, long period, Heard heard) {
    if (at - heard.at > 2 * promiseNanos) {
      return;
    }
    Runnable attempt =
        () -> {
          if (isVacantSince(heard)) {
            follower.campaign(
                () -> isVacantSince(heard) && nanoTime.getAsLong() - supportedAt >= ELECTION_NANOS);
            campaignAt(nanoTime.getAsLong() + period, period, heard);
          }
        };
    var _ = timer.schedule(attempt, at - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
  }
}
