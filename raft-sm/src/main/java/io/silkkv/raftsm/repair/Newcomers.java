package io.silkkv.raftsm.repair;

import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.transfer.Progress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * At the leader: keeps new replicas from their vote until they have all shards. They follow the log
 * long before, which is all that Raft waits for. With a vote, the death of one would count against
 * the group during the whole copy. Thread-safe, without locks.
 */
public final class Newcomers {
  private final long group;
  private final GroupMember member;
  private final PeerCopies copies;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final AtomicReference<@Nullable Trial> trial = new AtomicReference<>();

  /** Peers that must be whole up to an index before a change can end. */
  private record Trial(List<String> peers, long index, CompletableFuture<Void> change) {}

  public Newcomers(long group, GroupMember member, PeerCopies copies) {
    this.group = group;
    this.member = member;
    this.copies = copies;
  }

  /**
   * As {@link GroupMember#changeMembers}.
   *
   * @param index up to which this replica has applied the log
   */
  public CompletableFuture<Void> change(Set<String> expected, List<PeerSpec> voters, long index) {
    List<String> peers =
        voters.stream().map(PeerSpec::peerId).filter(id -> !expected.contains(id)).toList();
    Trial next = new Trial(peers, index, new CompletableFuture<>());
    if (peers.isEmpty()) {
      return member.changeMembers(expected, voters);
    }
    // Raft may not know of the first change yet, and would make this one without a trial.
    if (!next.equals(trial.updateAndGet(now -> isOpen(now) ? now : next))) {
      return CompletableFuture.failedFuture(
          ProposalException.of(
              ProposalException.Reason.NOT_READY,
              "group " + group + ": another change of its members is under way"));
    }
    Map<String, Long> followed = new ConcurrentHashMap<>();
    var unused =
        askAll(peers, (peer, said) -> followed.put(peer, said.followedIndex()))
            .whenComplete((done, silent) -> begin(next, expected, voters, followed));
    return next.change();
  }

  private static boolean isOpen(@Nullable Trial trial) {
    return trial != null && !trial.change().isDone();
  }

  private void begin(
      Trial next, Set<String> expected, List<PeerSpec> voters, Map<String, Long> followed) {
    if (next.change().isDone()) {
      return;
    }
    member.holdBack(followed);
    CompletableFuture<Void> change = member.changeMembers(expected, voters);
    var unused =
        change.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                next.change().complete(null);
              } else {
                next.change().completeExceptionally(failure);
              }
            });
    unused = next.change().whenComplete((done, failure) -> change.cancel(false));
  }

  /** Call it every 100 ms; never waits. */
  public void tick() {
    Trial now = trial.get();
    if (now == null || now.change().isDone() || !asking.compareAndSet(false, true)) {
      return;
    }
    Set<String> whole = ConcurrentHashMap.newKeySet();
    var unused =
        askAll(
                now.peers(),
                (peer, said) -> {
                  if (said.wholeIndex() >= now.index()) {
                    whole.add(peer);
                  }
                })
            .whenComplete(
                (done, silent) -> {
                  if (whole.containsAll(now.peers()) && isOpen(now)) {
                    member.letVote();
                  }
                  asking.set(false);
                });
  }

  private CompletableFuture<Void> askAll(List<String> peers, BiConsumer<String, Progress> answer) {
    return CompletableFuture.allOf(
        peers.stream()
            .map(peer -> copies.progress(group, peer).thenAccept(said -> answer.accept(peer, said)))
            .toArray(CompletableFuture<?>[]::new));
  }
}
