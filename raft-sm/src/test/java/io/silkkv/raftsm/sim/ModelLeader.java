package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.consensus.FollowerAcks;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.sim.ModelGroup.Answer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link ModelGroup} during one term in which it leads. */
final class ModelLeader {
  static final Duration TRANSFER_LIMIT = Duration.ofSeconds(5);

  private static final Duration LEASE_PAUSE = TRANSFER_LIMIT.plusSeconds(10);
  private static final int ENTRIES_PER_REQUEST = 64;

  /** A learner that lags by no more has caught up. */
  private static final int CATCH_UP_GAP = 1_000;

  private final ModelGroup group;
  private final ModelLog log;
  private final long term;
  private final long firstIndex;
  private final SortedMap<String, Follower> followers = new TreeMap<>();
  private final SortedMap<Long, Proposal> proposals = new TreeMap<>();
  private long calls;
  private boolean ended;

  /** Entries at the end of the log whose sync is under way. */
  private int syncing;

  /** The voters to come, while learners catch up. */
  private @Nullable Voters staged;

  private @Nullable CompletableFuture<Void> change;
  private @Nullable String successor;

  /** Writes go on until the successor has this entry. */
  private long committedAtTransfer;

  /** By the world's clock. */
  private long transferEnds;

  private final class Follower {
    final String peerId;
    final String address;
    final FollowerAcks acks;
    long next = log.lastIndex() + 1;
    long matched = -1;
    long told = -1;
    long sentAt = group.now();
    long answeredAt = group.now();
    boolean answered;

    /** A learner is offered a checkpoint before anything else. */
    boolean isNew;

    Follower(String peerId, String address) {
      this.peerId = peerId;
      this.address = address;
      this.acks = new FollowerAcks(peerId, term);
    }

    boolean answeredWithin(Duration time) {
      return group.now() - answeredAt <= time.toNanos();
    }
  }

  ModelLeader(ModelGroup group) {
    this.group = group;
    this.log = group.log;
    this.term = log.term;
    this.firstIndex = log.lastIndex() + 1;
  }

  void begin() {
    log.voters().all().forEach(this::add);
    configure(log.voters().current(), log.voters().previous());
  }

  private void add(String peerId, String address) {
    if (!peerId.equals(group.peerId()) && !followers.containsKey(peerId)) {
      Follower follower = new Follower(peerId, address);
      followers.put(peerId, follower);
      Runnable tell =
          () -> {
            if (follower.told < group.applied()) {
              send(follower);
            }
          };
      group.gate().register(follower.acks, () -> send(follower), tell);
    }
  }

  long matchIndex(String peerId) {
    return followers.containsKey(peerId) ? followers.get(peerId).matched : -1;
  }

  boolean isReady() {
    return group.applied() >= firstIndex;
  }

  void tick() {
    Duration silence = group.settings().electionTimeoutMax();
    if (!log.voters()
        .hasMajority(
            peer -> !followers.containsKey(peer) || followers.get(peer).answeredWithin(silence))) {
      group.stepDown();
      return;
    }
    for (Follower follower : followers.values()) {
      boolean owesWatchersACommit =
          follower.matched >= group.applied()
              && follower.told < group.applied()
              && group.gate().isWatched();
      if (owesWatchersACommit
          || group.now() - follower.sentAt
              >= group.settings().electionTimeoutMin().toNanos() * 2 / 5) {
        send(follower);
      }
    }
    if (group.world.now() >= transferEnds) {
      successor = null;
    }
    stage();
    // A stall may have ended.
    advance();
  }

  void append(Proposal proposal) {
    if (!isReady() || (successor != null && matchIndex(successor) >= committedAtTransfer)) {
      proposal.fail(group.notReady("its leader is coming or going"));
    } else {
      group.hosted().replayed().begin(log::lastIndex);
      proposal.markAppended(group.now());
      proposals.put(log.lastIndex() + 1, proposal);
      append(new ModelLog.Entry(term, proposal.bytes(), null));
    }
  }

  private void append(ModelLog.Entry entry) {
    log.append(entry);
    for (Follower follower : followers.values()) {
      if (follower.next == log.lastIndex()) {
        send(follower);
      }
    }
    syncing++;
    group.afterSync(() -> {
      syncing--;
      if (!ended) {
        advance();
      }
    });
  }

  void applied(long index, List<@Nullable CommandResult> results) {
    if (index == firstIndex) {
      group.hosted().leaderReady();
    }
    Proposal proposal = proposals.remove(index);
    if (proposal != null) {
      long now = group.now();
      proposal.markApplying();
      proposal.complete(results, new EntryTimes(proposal.appendedNanos(), now, now, now));
    }
  }

  private void send(Follower follower) {
    if (ended || !follower.equals(followers.get(follower.peerId))) {
      return;
    }
    long call = calls++;
    follower.sentAt = group.now();
    boolean promise = group.gate().wantsLease();
    group.gate().onSending(follower.acks, call, follower.sentAt, promise);
    if (follower.next <= log.lastIndex()) {
      group.node.pulse().worked();
    }
    Function<ModelGroup, Answer> request = request(follower);
    group.send(
        follower.peerId,
        follower.address,
        peer -> {
          long logEnd = peer.lastIndex();
          Answer answer =
              peer.follow(group.peerId(), term, promise)
                  ? request.apply(peer)
                  : peer.answer(Answer.Kind.BUSY, -1);
          Runnable reply = () -> peer.reply(group, () -> answered(follower, call, answer));
          if (peer.lastIndex() == logEnd) {
            reply.run();
          } else {
            peer.afterSync(reply);
          }
        });
  }

  private Function<ModelGroup, Answer> request(Follower follower) {
    if (follower.isNew || follower.next <= log.baseIndex()) {
      var offer = new ModelGroup.Offer(log.baseIndex() + 1, log.configurations());
      return peer -> peer.take(offer);
    }
    long previous = follower.next - 1;
    // A follower must not show what a read at the leader would miss.
    follower.told = group.applied();
    var append =
        new ModelGroup.Append(
            new Position(log.termAt(previous), previous),
            log.from(follower.next, ENTRIES_PER_REQUEST),
            follower.told,
            log.voters().contains(follower.peerId));
    follower.next += append.entries().size();
    // Heartbeats have a connection of their own, and arrive where entries do not.
    return peer ->
        group.reaches(peer, append.bytes())
            ? peer.take(append)
            : peer.answer(Answer.Kind.BUSY, previous + 1);
  }

  private void answered(Follower follower, long call, Answer answer) {
    group.learnTerm(answer.term());
    if (ended || !follower.equals(followers.get(follower.peerId))) {
      return;
    }
    follower.answered = true;
    group.hosted().lag().heard(follower.peerId, answer.lag());
    follower.answeredAt = group.now();
    if (answer.kind() == Answer.Kind.MATCHED) {
      follower.matched = Math.max(follower.matched, answer.nextIndex() - 1);
      follower.next =
          follower.isNew ? answer.nextIndex() : Math.max(follower.next, answer.nextIndex());
      follower.isNew = false;
    } else if (answer.nextIndex() >= 0) {
      follower.next = Math.min(follower.next, answer.nextIndex());
      follower.matched = Math.min(follower.matched, follower.next - 1);
    }
    if (answer.kind() != Answer.Kind.BUSY && follower.next <= log.lastIndex()) {
      send(follower);
    }
    advance();
    group.gate().onAcknowledged(follower.acks, call);
    crown(follower);
  }

  private void advance() {
    for (long index = Math.min(log.lastIndex() - syncing, group.syncedIndex());
        index > Math.max(firstIndex - 1, group.committedIndex());
        index--) {
      long wanted = index;
      if (log.voters()
          .hasMajority(
              peer -> !followers.containsKey(peer) || followers.get(peer).matched >= wanted)) {
        group.commit(index);
        committed(index);
        return;
      }
    }
  }

  // ---- members

  boolean isChanging() {
    return change != null;
  }

  CompletableFuture<Void> change(Voters next, Map<String, Long> followed) {
    staged = next;
    change = new CompletableFuture<>();
    CompletableFuture<Void> cancellable = change.copy();
    next.current().forEach(this::add);
    for (Follower learner : learners()) {
      long index = followed.getOrDefault(learner.peerId, -1L);
      learner.isNew = index <= log.baseIndex() || index > log.lastIndex();
      learner.next = learner.isNew ? learner.next : index + 1;
      send(learner);
    }
    var _ =
        cancellable.whenComplete((done, failure) -> {
          // Only the end of the term stops Ratis from waiting for a learner.
          if (!ended && next.equals(staged)) {
            group.stepDown();
          }
        });
    return cancellable;
  }

  private List<Follower> learners() {
    return followers.values().stream().filter(each -> !log.voters().contains(each.peerId)).toList();
  }

  private void stage() {
    Voters next = staged;
    if (next == null) {
      return;
    }
    Duration maxWait = group.settings().electionTimeoutMax().multipliedBy(3);
    if (!learners().stream().allMatch(learner -> learner.answeredWithin(maxWait))) {
      endChange(group.notReady("a learner does not answer"));
    } else if (learners().stream().allMatch(this::hasCaughtUp)) {
      staged = null;
      configure(next.current(), log.voters().current());
    }
  }

  private boolean hasCaughtUp(Follower learner) {
    return !group.holdsBack()
        && learner.answered
        && !learner.isNew
        && learner.matched + CATCH_UP_GAP > group.committedIndex()
        && learner.matched >= log.voters().index();
  }

  private void configure(SortedMap<String, String> current, SortedMap<String, String> previous) {
    append(new ModelLog.Entry(term, null, new Voters(current, previous, log.lastIndex() + 1)));
  }

  private void committed(long index) {
    Voters voters = log.voters();
    if (index < voters.index() || staged != null) {
      return;
    }
    if (voters.isJoint()) {
      configure(voters.current(), new TreeMap<>());
    } else if (voters.contains(group.peerId())) {
      endChange(null);
    } else {
      endChange(null);
      group.close();
    }
  }

  private void endChange(@Nullable ProposalException failure) {
    CompletableFuture<Void> ending = change;
    change = null;
    staged = null;
    followers.keySet().removeIf(peer -> !log.voters().contains(peer));
    if (ending != null && failure == null) {
      ending.complete(null);
    } else if (ending != null) {
      ending.completeExceptionally(failure);
    }
  }

  /** Whether a candidate has missed its own removal. */
  boolean hasRemoved(String candidate, long itsLastIndex) {
    Voters voters = log.voters();
    return !voters.isJoint()
        && group.committedIndex() >= voters.index()
        && itsLastIndex < voters.index()
        && !followers.containsKey(candidate);
  }

  // ---- the end of the term

  List<String> successors() {
    return followers.values().stream()
        .filter(each ->
            each.answeredWithin(Duration.ofSeconds(2)) && group.peers().contains(each.peerId))
        .sorted(Comparator.comparingLong(each -> -each.matched))
        .map(each -> each.peerId)
        .toList();
  }

  /** Whether a transfer has begun. */
  boolean handOver(String peerId) {
    if (successor != null || !followers.containsKey(peerId)) {
      return false;
    }
    group.gate().suspendLease(term, LEASE_PAUSE);
    successor = peerId;
    committedAtTransfer = group.committedIndex();
    transferEnds = group.world.now() + TRANSFER_LIMIT.toNanos();
    send(followers.get(peerId));
    return true;
  }

  private void crown(Follower follower) {
    if (!ended && follower.peerId.equals(successor) && follower.matched == log.lastIndex()) {
      long until = transferEnds;
      group.send(
          follower.peerId,
          follower.address,
          peer -> {
            if (peer.term() == term) {
              peer.campaign(false, until);
            }
          });
    }
  }

  void end() {
    ended = true;
    group.gate().tick();
    endChange(group.notReady("its leader has stepped down"));
    proposals
        .values()
        .forEach(proposal ->
            proposal.fail(ProposalException.unknownOutcome("the leader has changed", null, null)));
  }
}
