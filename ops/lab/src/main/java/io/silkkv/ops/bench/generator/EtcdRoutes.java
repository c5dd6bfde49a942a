package io.silkkv.ops.bench.generator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member of etcd for each attempt, by the rules of SilkKV's client. Attempts go to the
 * leader. A member that fails one, or is silent for the attempt timeout, is avoided until it
 * answers a probe. A late attempt or a new term starts a search for the leader. Thread-safe; the
 * lock is a leaf.
 */
final class EtcdRoutes {
  private static final long SILENCE_NANOS = PeerRetries.ATTEMPT_TIMEOUT.toNanos();

  /** After this time an attempt is late. It is also the least time between two probes. */
  private static final long LATE_NANOS = SILENCE_NANOS / 8;

  /** A member's answer to a probe. */
  record Status(long term, boolean leads) {}

  private record Attempt(Member at, int leader, long sentNanos, CompletableFuture<?> result) {}

  /** Guarded by the routes. */
  private static final class Member {
    final int index;
    boolean avoided;
    long heardNanos;
    long probedNanos;

    Member(int index, long now) {
      this.index = index;
      this.heardNanos = now;
      this.probedNanos = now - LATE_NANOS;
    }
  }

  private final List<Member> members;
  private final IntFunction<CompletableFuture<Status>> probe;
  private final LongSupplier nanoClock;

  /** Each stays for the attempt timeout at most. */
  @GuardedBy("this")
  private final Set<Attempt> open = new HashSet<>();

  @GuardedBy("this")
  private int leader;

  @GuardedBy("this")
  private long leaderTerm;

  @GuardedBy("this")
  private long newestTerm;

  /**
   * @param probe asks a member for its status, with a deadline
   */
  EtcdRoutes(
      int size, int leader, IntFunction<CompletableFuture<Status>> probe, LongSupplier nanoClock) {
    this.members =
        IntStream.range(0, size).mapToObj(i -> new Member(i, nanoClock.getAsLong())).toList();
    this.leader = leader;
    this.probe = probe;
    this.nanoClock = nanoClock;
  }

  /** Makes one attempt. It fails early when a retry would have a better route. */
  <T> CompletableFuture<T> send(IntFunction<CompletableFuture<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Attempt attempt = begin(result);
    var _ =
        request
            .apply(attempt.at().index)
            .whenComplete((reply, error) -> {
              end(attempt, error);
              if (error == null) {
                result.complete(reply);
              } else {
                result.completeExceptionally(error);
              }
            });
    return result;
  }

  private synchronized Attempt begin(CompletableFuture<?> result) {
    Member chosen = members.get(leader);
    for (int i = 1; i <= members.size() && chosen.avoided; i++) {
      chosen = members.get((leader + i) % members.size());
    }
    Attempt attempt = new Attempt(chosen, leader, nanoClock.getAsLong(), result);
    open.add(attempt);
    return attempt;
  }

  private synchronized void end(Attempt attempt, @Nullable Throwable error) {
    boolean awaited = open.remove(attempt);
    if (error == null) {
      attempt.at().heardNanos = nanoClock.getAsLong();
    } else if (awaited) {
      attempt.at().avoided = true;
    }
  }

  /** Takes the Raft term of a reply. */
  synchronized void sawTerm(long term) {
    newestTerm = Math.max(newestTerm, term);
  }

  /** Call it every few milliseconds. */
  void tick() {
    long now = nanoClock.getAsLong();
    for (Attempt attempt : takeMisrouted(now)) {
      attempt.result().completeExceptionally(new IOException("silent member, or new leader"));
    }
    for (Member member : takeDueProbes(now)) {
      var _ = probe.apply(member.index).thenAccept(status -> answered(member, status));
    }
  }

  private synchronized List<Attempt> takeMisrouted(long now) {
    Set<Member> silent = new HashSet<>();
    for (Attempt attempt : open) {
      if (Math.min(now - attempt.sentNanos(), now - attempt.at().heardNanos) >= SILENCE_NANOS) {
        silent.add(attempt.at());
        attempt.at().avoided = true;
      }
    }
    List<Attempt> misrouted = new ArrayList<>();
    for (Attempt attempt : open) {
      if (silent.contains(attempt.at()) || (attempt.leader() != leader && isLate(attempt, now))) {
        misrouted.add(attempt);
      }
    }
    misrouted.forEach(open::remove);
    open.removeIf(attempt -> now - attempt.sentNanos() >= SILENCE_NANOS);
    return misrouted;
  }

  private synchronized List<Member> takeDueProbes(long now) {
    boolean search = newestTerm > leaderTerm || open.stream().anyMatch(each -> isLate(each, now));
    List<Member> due = new ArrayList<>();
    for (Member member : members) {
      if ((search || member.avoided) && now - member.probedNanos >= LATE_NANOS) {
        member.probedNanos = now;
        due.add(member);
      }
    }
    return due;
  }

  private static boolean isLate(Attempt attempt, long now) {
    return now - attempt.sentNanos() >= LATE_NANOS;
  }

  private synchronized void answered(Member member, Status status) {
    member.avoided = false;
    // A stalled leader still claims its old term.
    if (status.leads() && status.term() >= leaderTerm) {
      leader = member.index;
      leaderTerm = status.term();
    }
  }
}
