package io.silkkv.raftsm.repair;

import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.transfer.ReplicaProgress;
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
 * At the leader: keeps new replicas as learners, without a vote, until they have all shards. They
 * follow the log long before, which is all that Raft waits for. With a vote, the death of one would
 * count against the group during the whole copy. Thread-safe, without locks.
 */
public final class Learners {
  private final long group;
  private final GroupMember member;
  private final PeerCopies copies;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final AtomicReference<@Nullable Promotion> promotion = new AtomicReference<>();

  /** Peers that must be intact up to an index before a change can end. */
  private record Promotion(List<String> peers, long index, CompletableFuture<Void> change) {}

  public Learners(long group, GroupMember member, PeerCopies copies) {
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
    Promotion next = new Promotion(peers, index, new CompletableFuture<>());
    if (peers.isEmpty()) {
      return member.changeMembers(expected, voters);
    }
    // Raft may not know of the first change yet, and would not wait for the shards in this one.
    if (!next.equals(promotion.updateAndGet(now -> isOpen(now) ? now : next))) {
      return CompletableFuture.failedFuture(
          ProposalException.of(
              ProposalException.Reason.NOT_READY,
              "group " + group + ": another change of its members is under way"));
    }
    Map<String, Long> followed = new ConcurrentHashMap<>();
    var _ =
        askAll(peers, (peer, said) -> followed.put(peer, said.followedIndex()))
            .whenComplete((done, silent) -> begin(next, expected, voters, followed));
    return next.change();
  }

  private static boolean isOpen(@Nullable Promotion promotion) {
    return promotion != null && !promotion.change().isDone();
  }

  private void begin(
      Promotion next, Set<String> expected, List<PeerSpec> voters, Map<String, Long> followed) {
    if (next.change().isDone()) {
      return;
    }
    member.holdBack(followed);
    CompletableFuture<Void> change = member.changeMembers(expected, voters);
    var unused =
        change.whenComplete((done, failure) -> {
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
    Promotion now = promotion.get();
    if (now == null || now.change().isDone() || !asking.compareAndSet(false, true)) {
      return;
    }
    Set<String> intact = ConcurrentHashMap.newKeySet();
    var _ =
        askAll(
                now.peers(),
                (peer, said) -> {
                  if (said.intactIndex() >= now.index()) {
                    intact.add(peer);
                  }
                })
            .whenComplete((done, silent) -> {
              if (intact.containsAll(now.peers()) && isOpen(now)) {
                member.letVote();
              }
              asking.set(false);
            });
  }

  private CompletableFuture<Void> askAll(
      List<String> peers, BiConsumer<String, ReplicaProgress> answer) {
    return CompletableFuture.allOf(
        peers.stream()
            .map(peer -> copies.progress(group, peer).thenAccept(said -> answer.accept(peer, said)))
            .toArray(CompletableFuture<?>[]::new));
  }
}
