package io.silkkv.raftsm.repair;

import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks up to which index enough other replicas of a group have all its shards. A replica that
 * follows the log while it lacks shards counts towards majorities without having all data. That
 * loses nothing as long as it keeps its log, or so many others are intact that one outlives any
 * minority. Thread-safe, without locks.
 */
public final class IntactPeers {
  private final long group;
  private final GroupMember member;
  private final PeerCopies copies;
  private final ApplyLag lag;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final AtomicLong intactIndex = new AtomicLong(-1);

  public IntactPeers(long group, GroupMember member, PeerCopies copies, ApplyLag lag) {
    this.group = group;
    this.member = member;
    this.copies = copies;
    this.lag = lag;
  }

  /** Enough others had all shards up to this index of the log; -1 before they said so. */
  long intactIndex() {
    return intactIndex.get();
  }

  /** Asks again, unless an answer is outstanding. Never waits. */
  void refresh() {
    if (asking.compareAndSet(false, true)) {
      var _ = askVoters().whenComplete((answers, failure) -> asking.set(false));
    }
  }

  /** As {@link #intactIndex}, by what they say now. Blocks. */
  long intactIndexNow() {
    return enough(askVoters().join());
  }

  /**
   * Whether this replica may go on from a peer's shard set before it has the shards. A silent voter
   * is no obstacle, because then the group needs this one most. Blocks.
   */
  public boolean allowFollowing(String source) {
    if (ask(source).join().isEmpty()) {
      return false;
    }
    long lacking = askVoters().join().stream().filter(ReplicaProgress::needsCopy).count();
    return !member.votes() || member.otherVoters().size() - lacking >= needed();
  }

  /** Makes the first of these peers lead that can. Fails as the last attempt did. */
  public CompletableFuture<Void> handOver(List<String> peerIds) {
    if (peerIds.isEmpty()) {
      return refuse("no voter can take the leadership");
    }
    List<String> others = peerIds.subList(1, peerIds.size());
    return ask(peerIds.get(0))
        .thenCompose(said -> transfer(peerIds.get(0), said.orElse(ReplicaProgress.NONE)))
        .exceptionallyCompose(failure ->
            others.isEmpty() || !member.leads()
                ? CompletableFuture.failedFuture(failure)
                : handOver(others));
  }

  private CompletableFuture<Void> transfer(String peerId, ReplicaProgress progress) {
    if (progress.needsCopy()) {
      return refuse(peerId + " cannot lead while it fetches shards");
    }
    long millis = lag.of(peerId).lagMillis();
    return ApplyLag.isFar(millis)
        ? refuse(peerId + " cannot lead while it applies its log " + millis + " ms late")
        : member.transferLeadership(peerId);
  }

  private CompletableFuture<Void> refuse(String why) {
    return CompletableFuture.failedFuture(
        ProposalException.of(ProposalException.Reason.NOT_READY, "group " + group + ": " + why));
  }

  private CompletableFuture<List<ReplicaProgress>> askVoters() {
    List<CompletableFuture<Optional<ReplicaProgress>>> answers =
        member.otherVoters().stream().map(this::ask).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          List<ReplicaProgress> all =
              answers.stream().flatMap(each -> each.join().stream()).toList();
          intactIndex.accumulateAndGet(enough(all), Math::max);
          return all;
        });
  }

  private long enough(List<ReplicaProgress> answers) {
    return answers.stream()
        .map(ReplicaProgress::intactIndex)
        .sorted(Comparator.reverseOrder())
        .skip(needed() - 1L)
        .findFirst()
        .orElse(-1L);
  }

  /** One more than may fail. Nothing rests on a replica without a vote. */
  private int needed() {
    return member.votes() ? Math.max(1, (member.members().voters().size() + 1) / 2) : 1;
  }

  private CompletableFuture<Optional<ReplicaProgress>> ask(String peerId) {
    return copies
        .progress(group, peerId)
        .thenApply(Optional::of)
        .exceptionally(silent -> Optional.empty());
  }
}
