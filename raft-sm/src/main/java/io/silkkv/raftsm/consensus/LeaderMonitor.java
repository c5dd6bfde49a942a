package io.silkkv.raftsm.consensus;

import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a voter has heard of its group's leaders and candidates, and what it has promised.
 *
 * <p>A leader that wants a lease asks for a promise in its requests: no vote for anybody else, the
 * voter included, until the shortest election timeout has passed. Only time or a later leader ends
 * that. A closed connection does not, because a firewall can reset one, and neither does a request
 * that asks for nothing. A voter that restarts has forgotten its promises, so it starts with one.
 *
 * <p>One per group. Thread-safe, without locks.
 */
public final class LeaderMonitor {
  /**
   * A leader's request.
   *
   * @param leader its peer id
   * @param term in which it leads
   * @param at when it came, by the nano clock
   */
  public record Heard(String leader, long term, long at) {}

  /**
   * @param asked the last request of the same term that asked for a promise
   */
  private record Requests(Heard last, @Nullable Heard asked) {}

  private record Candidates(long term, Set<String> peers) {}

  private record LeaseEnd(long term, CompletableFuture<Boolean> known) {}

  private final long promiseNanos;
  private final long startedAt;
  private final LongSupplier nanoTime;
  private final AtomicReference<@Nullable Requests> requests = new AtomicReference<>();

  private final AtomicReference<Candidates> candidates =
      new AtomicReference<>(new Candidates(-1, Set.of()));

  private final AtomicReference<LeaseEnd> leaseEnd =
      new AtomicReference<>(new LeaseEnd(-1, new CompletableFuture<>()));

  /**
   * @param promise the shortest election timeout
   * @param startedAt when the process began to take requests, by the nano clock
   */
  public LeaderMonitor(Duration promise, long startedAt, LongSupplier nanoTime) {
    this.promiseNanos = promise.toNanos();
    this.startedAt = startedAt;
    this.nanoTime = nanoTime;
  }

  /** A request has come, and is not answered yet. */
  public void heard(String leader, long term, boolean asksForPromise) {
    requests.updateAndGet(known -> {
      // A deposed leader is rejected, and must not erase the promise to its successor.
      if (known != null && term < known.last.term) {
        return known;
      }
      // Read here, so that of two requests at once the later time stays.
      Heard next = new Heard(leader, term, nanoTime.getAsLong());
      Heard before = known != null && known.last.term == term ? known.asked : null;
      return new Requests(next, asksForPromise ? next : before);
    });
  }

  /** The last request of the newest leader; null before the first. */
  public @Nullable Heard last() {
    Requests known = requests.get();
    return known == null ? null : known.last;
  }

  /** The request whose promise holds now; null if none does. */
  public @Nullable Heard promise() {
    Requests known = requests.get();
    Heard asked = known == null ? null : known.asked;
    return asked != null && nanoTime.getAsLong() - asked.at < promiseNanos ? asked : null;
  }

  /** Whether a promise of an earlier process may still hold. */
  public boolean hasJustStarted() {
    return nanoTime.getAsLong() - startedAt < promiseNanos;
  }

  /** Whether no promise binds this voter. */
  public boolean mayVote() {
    return !hasJustStarted() && promise() == null;
  }

  /** A candidate asks for this voter's real vote. Call it before the library enters that term. */
  public void askedBy(String candidate, long term) {
    candidates.updateAndGet(known -> {
      Set<String> peers = new HashSet<>(known.term == term ? known.peers : Set.of());
      peers.add(candidate);
      return term < known.term ? known : new Candidates(term, peers);
    });
  }

  /** Those that have asked for a vote in a term, unless a leader of it was heard. */
  public Set<String> candidates(long term) {
    Candidates known = Objects.requireNonNull(candidates.get());
    Heard last = last();
    return known.term == term && (last == null || last.term < term) ? known.peers : Set.of();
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
}
