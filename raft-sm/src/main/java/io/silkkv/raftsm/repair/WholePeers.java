package io.silkkv.raftsm.repair;

import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.transfer.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the other replicas of a group vouch for. A replica that follows the log while it lacks
 * shards counts towards majorities without having all data. That loses nothing as long as it keeps
 * its log, or so many others are whole that one outlives any minority. Thread-safe, without locks.
 */
public final class WholePeers {
  private final long group;
  private final GroupMember member;
  private final PeerCopies copies;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final AtomicLong vouched = new AtomicLong(-1);

  public WholePeers(long group, GroupMember member, PeerCopies copies) {
    this.group = group;
    this.member = member;
    this.copies = copies;
  }

  /** Enough others had all shards up to this index of the log; -1 before they said so. */
  long vouched() {
    return vouched.get();
  }

  /** Asks again, unless an answer is outstanding. Never waits. */
  void refresh() {
    if (asking.compareAndSet(false, true)) {
      var unused = askVoters().whenComplete((answers, failure) -> asking.set(false));
    }
  }

  /** As {@link #vouched}, by what they say now. Blocks. */
  long vouchedNow() {
    return enough(askVoters().join());
  }

  /**
   * Whether this replica may go on from a peer's roster before it has the shards. A silent voter is
   * no obstacle, because then the group needs this one most. Blocks.
   */
  public boolean allowFollowing(String source) {
    // A leader of an older release would give a new replica its vote at once.
    if (ask(source).join().isEmpty()) {
      return false;
    }
    long lacking = askVoters().join().stream().filter(Progress::needsCopy).count();
    return !member.votes() || member.otherVoters().size() - lacking >= needed();
  }

  /** Makes a peer lead, unless it says that it waits for a copy of a shard. */
  public CompletableFuture<Void> handOver(String peerId) {
    return ask(peerId)
        .thenCompose(
            said -> {
              if (said.filter(Progress::needsCopy).isPresent()) {
                throw ProposalException.of(
                    ProposalException.Reason.NOT_READY,
                    "group " + group + ": " + peerId + " cannot lead while it fetches shards");
              }
              return member.transferLeadership(peerId);
            });
  }

  private CompletableFuture<List<Progress>> askVoters() {
    List<CompletableFuture<Optional<Progress>>> answers =
        member.otherVoters().stream().map(this::ask).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              List<Progress> all = answers.stream().flatMap(each -> each.join().stream()).toList();
              vouched.accumulateAndGet(enough(all), Math::max);
              return all;
            });
  }

  private long enough(List<Progress> answers) {
    return answers.stream()
        .map(Progress::wholeIndex)
        .sorted(Comparator.reverseOrder())
        .skip(needed() - 1L)
        .findFirst()
        .orElse(-1L);
  }

  /** One more than may fail. Nothing rests on a replica without a vote. */
  private int needed() {
    return member.votes() ? Math.max(1, (member.members().voters().size() + 1) / 2) : 1;
  }

  private CompletableFuture<Optional<Progress>> ask(String peerId) {
    return copies.progress(group, peerId).exceptionally(silent -> Optional.empty());
  }
}
