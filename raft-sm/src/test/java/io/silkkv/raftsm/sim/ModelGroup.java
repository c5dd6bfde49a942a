package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.consensus.Elections;
import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.consensus.Leadership;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.LogTail;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.group.StartingShardSet;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.host.VoteBan;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.pulse.Vacancy;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.status.ReplicaState.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member of a modelled Raft group, as a follower and a candidate; {@link ModelLeader} is its
 * part while it leads. It has those habits of Ratis that code above it relies on or suffers from: a
 * member that learns of its removal closes itself, and a learner is first offered a checkpoint.
 */
final class ModelGroup
    implements RaftGroup, GroupMember, Leadership, Elections.Voter, StallDetector.Log {
  private static final int UNEXPECTED_POLLS = 30;
  private static final int PROBE_BYTES = 64 << 10;

  /** Entries for a follower, or a heartbeat. */
  record Append(Position previous, List<ModelLog.Entry> entries, long committed, boolean voter) {
    long bytes() {
      return entries.stream()
          .mapToLong(entry -> entry.data() == null ? 1 : entry.data().length)
          .sum();
    }
  }

  /** The leader's log begins at an index. */
  record Offer(long firstIndex, List<Voters> configurations) {}

  /** What a follower has, as of a request. */
  record Answer(long term, Kind kind, long nextIndex, ApplyLag.Report lag) {
    enum Kind {
      MATCHED,
      MISMATCHED,
      BUSY
    }
  }

  /**
   * @param forcedUntil until then, by the world's clock, voters do not wait for a lease to end
   */
  private record Ballot(String from, long term, Position last, boolean preVote, long forcedUntil) {}

  final ModelConsensus node;
  final ModelLog log;
  final World world;
  private final long number;
  private final ShardStores.Claims stores;
  private final HostedGroup hosted;
  private final ReadGate gate;
  private final Executor applier;
  private final LeaderMonitor watch;
  private final StallDetector stalls;

  private Role role = Role.FOLLOWER;
  private @Nullable ModelLeader lead;
  private @Nullable String leader;
  private long synced;
  private long committed;
  private long applied;
  private boolean applying;
  private long heardAt;
  private long electionAt;
  private long elections;
  private int pollsWhileClosed;

  /** False until it has been a voter: a learner has no election timer. */
  private boolean started;

  private boolean mayVote;
  private @Nullable Map<String, Long> heldBack;
  private @Nullable CompletableFuture<Optional<Position>> download;
  private List<Voters> offered = List.of();

  /** Ends when the next leader is known. */
  private CompletableFuture<String> nextLeader = new CompletableFuture<>();

  ModelGroup(ModelConsensus node, ModelLog log, ShardSetFiles shardSet, VoteBan ban)
      throws IOException {
    this.node = node;
    this.log = log;
    this.world = node.host.world();
    this.stores = node.environment.stores().newClaims();
    StartingShardSet start = StartingShardSet.read(shardSet, stores);
    this.number = start.shardSet().group();
    if (!log.has(start.shardSet().position())) {
      log.restartAt(start.shardSet().position(), log.configurations().get(0));
    }
    this.applied = Math.max(start.shardSet().index(), log.baseIndex());
    this.committed = applied;
    this.mayVote = !ban.inForce();
    this.started = log.voters().contains(peerId());
    this.applier = node.host.pool("apply", 1, 1);
    this.watch =
        new LeaderMonitor(settings().electionTimeoutMin(), node.startedAt, node.host.nanoTime());
    this.gate =
        new ReadGate(
            new UUID(0, number),
            this,
            node.leaderCheck,
            settings().lease()::toNanos,
            settings().readTimeout(),
            node.host.nanoTime(),
            node.host.wallClock());
    this.stalls =
        new StallDetector(
            number, this, this, gate, settings().electionTimeoutMin(), node.pulse()::limit);
    this.hosted =
        new HostedGroup(start, applied, this::read, this, ban, () -> true, node.environment);
    hear();
    node.elections.add(new UUID(0, number), this, watch, this);
  }

  /** Gives a member without a configuration its first. */
  void beginWith(Voters first) {
    if (log.voters().current().isEmpty() && log.lastIndex() < 0) {
      log.restartAt(Position.NONE, first);
      started = first.contains(peerId());
    }
  }

  RaftSettings settings() {
    return node.options.raft();
  }

  long now() {
    return node.host.nanoTime().getAsLong();
  }

  long applied() {
    return applied;
  }

  void send(String peerId, String address, Consumer<ModelGroup> delivery) {
    node.send(peerId, address, number, delivery);
  }

  /** Runs a task once the entries that were just appended here are synced. */
  void afterSync(Runnable task) {
    node.host.disk().afterSync(() -> node.host.run(task));
  }

  /** Sends an answer back. */
  void reply(ModelGroup asker, Runnable delivery) {
    boolean _ = world.send(node.host, asker.node.host, delivery);
  }

  void tick() {
    gate.tick();
    if (role == Role.STOPPED) {
      ReplicaListener listener = node.environment.listener();
      if (!listener.mayEnd(number) && ++pollsWhileClosed == UNEXPECTED_POLLS) {
        listener.fatal("Raft group " + number + " is CLOSED", new IllegalStateException("removed"));
      }
      return;
    }
    if (lead != null) {
      lead.tick();
    } else if (started && mayVote && now() - electionAt >= 0) {
      campaign(true, 0);
    }
    hosted.tick(committed, applied);
    if (hosted.state().isCurrent() && node.host.isAlive()) {
      log.purgeUpTo(Math.min(snapshotIndex(), log.lastIndex() - settings().preservedEntries()));
    }
  }

  /** A peer's shard set may be ahead of the log. */
  private long snapshotIndex() {
    long durable = hosted.state().snapshots().durable().index();
    return durable <= applied ? durable : log.baseIndex();
  }

  // ---- stalls

  void passed(Duration elapsed) {
    if (role != Role.STOPPED) {
      stalls.tick(elapsed);
    }
  }

  /** A leader that abdicates learns of its successor only once it has stepped down. */
  boolean listens() {
    return role != Role.STOPPED && (lead == null || !stalls.isDiskStalled());
  }

  private boolean canSync() {
    return !node.host.logsStall() && !stalls.isDiskStalled();
  }

  @Override
  public long syncedIndex() {
    if (!node.host.logsStall()) {
      synced = log.lastIndex();
    }
    return synced;
  }

  @Override
  public long sentIndex() {
    return log.lastIndex();
  }

  @Override
  public long matchIndex(String peerId) {
    return lead == null ? -1 : lead.matchIndex(peerId);
  }

  @Override
  public boolean answers(String peerId) {
    return successors().contains(peerId);
  }

  @Override
  public boolean wouldServeSooner(String follower) {
    return hosted.lag().wouldServeSooner(follower);
  }

  @Override
  public boolean hearsLeader() {
    LeaderMonitor.Heard heard = watch.last();
    return heard != null && now() - heard.at() < settings().electionTimeoutMin().toNanos();
  }

  boolean reaches(ModelGroup peer, long bytes) {
    return world.passes(bytes, node.host.name(), peer.node.host.name());
  }

  @Override
  public CompletableFuture<Optional<Duration>> takeoverCheck(String follower, Duration limit) {
    CompletableFuture<Optional<Duration>> took = new CompletableFuture<>();
    long began = world.now();
    Runnable passed = () -> took.complete(Optional.of(world.since(began)));
    send(follower, log.voters().all().get(follower), peer -> peer.takeCheck(this, passed));
    world.after(limit, () -> took.complete(Optional.empty()));
    return took;
  }

  private void takeCheck(ModelGroup asker, Runnable passed) {
    if (!stalls.maySucceed() || !supports(logEnd())) {
      return;
    }
    Position last = logEnd();
    Set<String> reached = new HashSet<>(Set.of(peerId()));
    Consumer<String> count =
        voter -> {
          if (reached.add(voter) && isMajority(reached::contains)) {
            reply(asker, passed);
          }
        };
    Consumer<ModelGroup> probe =
        voter -> {
          if (!voter.equals(asker) && reaches(voter, PROBE_BYTES) && voter.supports(last)) {
            voter.reply(this, () -> count.accept(voter.peerId()));
          }
        };
    log.voters().all().forEach((peer, address) -> send(peer, address, probe));
  }

  private boolean supports(Position candidate) {
    return mayVote && canSync() && node.diskTakes(PROBE_BYTES) && isUpToDate(candidate);
  }

  @Override
  public boolean hasJustFailedToReplicate() {
    return stalls.hasJustFailedToReplicate();
  }

  @Override
  public Duration stalled() {
    return stalls.stalled();
  }

  @Override
  public void abdicate(long term, String successor, StallDetector.Cause cause, Duration stalled) {
    world.note(peerId() + " abdicates in group " + number + ": " + cause);
    node.environment.listener().event(ReplicaEvent.of(ReplicaEvent.Kind.ABDICATED, number));
    Runnable end =
        () -> {
          if (lead != null && term() == term) {
            stepDown();
          }
        };
    // Ratis steps down on a thread of its own, which may run after the election.
    world.after(world.between(0, 300), () -> node.host.run(end));
    send(
        successor,
        log.voters().all().get(successor),
        peer -> {
          if (peer.term() == term) {
            peer.campaign(false, Long.MAX_VALUE);
          }
        });
  }

  // ---- elections

  private void hear() {
    heardAt = now();
    postponeElection();
  }

  private void postponeElection() {
    long min = settings().electionTimeoutMin().toNanos();
    electionAt = now() + world.random().nextLong(min, settings().electionTimeoutMax().toNanos());
  }

  @Override
  public @Nullable Vacancy vacancy() {
    return started && role == Role.FOLLOWER && votes() && mayVote && !stalls.hasAbdicated()
        ? new Vacancy(new UUID(0, number), log.term, logEnd())
        : null;
  }

  @Override
  public boolean campaign(long term, BooleanSupplier due) {
    if (vacancy() == null || term != log.term || !canSync() || !due.getAsBoolean()) {
      return false;
    }
    world.note(peerId() + " campaigns by agreement in group " + number);
    campaign(false, 0);
    return true;
  }

  /** Campaigns; in a pre-vote without raising the term. */
  void campaign(boolean preVote, long forcedUntil) {
    if (!log.voters().contains(peerId())) {
      close();
      return;
    }
    if (forcedUntil > 0) {
      stalls.invited();
    }
    if (!mayVote || !canSync() || stalls.hasAbdicated() || lead != null) {
      return;
    }
    role = Role.CANDIDATE;
    leader = null;
    postponeElection();
    if (!preVote) {
      log.term++;
      log.votedFor = peerId();
    }
    long election = ++elections;
    Ballot ballot = new Ballot(peerId(), log.term, logEnd(), preVote, forcedUntil);
    Set<String> votes = new HashSet<>();
    Set<String> awaited = new HashSet<>();
    BiConsumer<String, Boolean> count =
        (voter, granted) -> {
          if (election != elections) {
            return;
          }
          awaited.remove(voter);
          if (granted && votes.add(voter) && log.voters().hasMajority(votes::contains)) {
            win(preVote);
          } else if (awaited.isEmpty()) {
            stepDown();
          }
        };
    log.voters()
        .all()
        .forEach((peer, address) -> {
          if (!peer.equals(peerId())
              && (preVote || node.pulse().liveness(peer) != Liveness.SUSPECT)) {
            awaited.add(peer);
            send(peer, address, voter -> voter.vote(ballot, this, count));
          }
        });
    count.accept(peerId(), true);
  }

  private void win(boolean preVote) {
    if (preVote) {
      campaign(false, 0);
    } else {
      elections++;
      role = Role.LEADER;
      lead = new ModelLeader(this);
      ledBy(peerId());
      lead.begin();
    }
  }

  private void vote(Ballot ballot, ModelGroup candidate, BiConsumer<String, Boolean> count) {
    if (lead != null && lead.hasRemoved(ballot.from(), ballot.last().index())) {
      reply(candidate, candidate::close);
      return;
    }
    if (!started || !mayVote || isBound(ballot) || !log.voters().contains(ballot.from())) {
      reply(candidate, () -> count.accept(peerId(), false));
      return;
    }
    if (!ballot.preVote()) {
      watch.askedBy(ballot.from(), ballot.term());
      learnTerm(ballot.term());
    }
    boolean free = ballot.preVote() || log.votedFor == null || log.votedFor.equals(ballot.from());
    boolean granted = free && isUpToDate(ballot.last());
    long term = log.term;
    if (term > ballot.term()) {
      reply(candidate, () -> candidate.learnTerm(term));
    } else if (canSync()) {
      if (granted && !ballot.preVote()) {
        log.votedFor = ballot.from();
        postponeElection();
      }
      reply(candidate, () -> count.accept(peerId(), granted));
    }
  }

  /** Ratis refuses a pre-vote while it hears a leader, and the guard a vote under a promise. */
  private boolean isBound(Ballot ballot) {
    if (ballot.preVote()) {
      return lead != null || now() - heardAt < settings().electionTimeoutMin().toNanos();
    }
    return lead == null && world.now() >= ballot.forcedUntil() && !watch.mayVote();
  }

  private Position logEnd() {
    return new Position(log.termAt(log.lastIndex()), log.lastIndex());
  }

  private boolean isUpToDate(Position candidate) {
    Position own = logEnd();
    return candidate.term() > own.term()
        || (candidate.term() == own.term() && candidate.index() >= own.index());
  }

  void learnTerm(long term) {
    if (term > log.term && role != Role.STOPPED) {
      log.term = term;
      log.votedFor = null;
      leader = null;
      stepDown();
    }
  }

  void stepDown() {
    ModelLeader ending = lead;
    lead = null;
    role = Role.FOLLOWER;
    elections++;
    if (ending != null) {
      leader = null;
      hear();
      ending.end();
    }
  }

  private void ledBy(String peerId) {
    if (!peerId.equals(leader)) {
      leader = peerId;
      CompletableFuture<String> waiting = nextLeader;
      nextLeader = new CompletableFuture<>();
      hosted.ledBy(peerId);
      waiting.complete(peerId);
    }
  }

  // ---- following

  /** Whether the sender of a request may lead. */
  boolean follow(String peerId, long term, boolean asksForPromise) {
    node.pulse().heard(peerId, true);
    if (term < log.term) {
      return false;
    }
    learnTerm(term);
    stepDown();
    hear();
    watch.heard(peerId, term, asksForPromise);
    ledBy(peerId);
    return true;
  }

  Answer answer(Answer.Kind kind, long nextIndex) {
    return new Answer(log.term, kind, nextIndex, hosted.lag().own());
  }

  Answer take(Append append) {
    startIfListed(append);
    long bytes = append.bytes();
    boolean _ = install();
    if (download != null || (bytes > 0 && !(canSync() && node.diskTakes(bytes)))) {
      return answer(Answer.Kind.BUSY, append.previous().index() + 1);
    }
    long index = append.previous().index();
    if (!log.has(append.previous())) {
      return answer(Answer.Kind.MISMATCHED, Math.min(index, log.lastIndex() + 1));
    }
    for (ModelLog.Entry entry : append.entries()) {
      if (!log.has(new Position(entry.term(), ++index))) {
        if (index <= committed) {
          world.found(peerId() + " must give up committed entry " + index + " of group " + number);
        }
        log.truncateFrom(index);
        log.append(entry);
      }
    }
    startIfListed(append);
    commit(Math.min(append.committed(), index));
    return answer(Answer.Kind.MATCHED, index + 1);
  }

  /** As {@code NewMemberGuard} has it. */
  private void startIfListed(Append append) {
    started |= append.voter() && log.voters().contains(peerId());
  }

  Answer take(Offer offer) {
    offered = offer.configurations();
    boolean ended = install();
    long snapshot = Math.max(snapshotIndex(), log.baseIndex());
    if (download == null && (ended || (snapshot >= 0 && snapshot + 1 >= offer.firstIndex()))) {
      return answer(Answer.Kind.MATCHED, snapshot + 1);
    }
    if (download == null) {
      long min = Math.max(offer.firstIndex() - 1, log.lastIndex());
      download = hosted.download().start(leader, min, offer.firstIndex() <= 0);
    }
    return answer(Answer.Kind.BUSY, -1);
  }

  /** Takes note of a download that has ended; true if it has succeeded. */
  private boolean install() {
    CompletableFuture<Optional<Position>> ended = download;
    if (ended == null || !ended.isDone()) {
      return false;
    }
    download = null;
    if (!ended.isCompletedExceptionally() && ended.join().isPresent()) {
      Position at = hosted.download().received();
      Voters voters = offered.get(0);
      for (Voters later : offered) {
        voters = later.index() <= at.index() ? later : voters;
      }
      log.restartAt(at, voters);
      committed = at.index();
      applied = at.index();
      hosted.installed(at.index());
      hosted.votersAre(voters.index(), voters.current().keySet().stream());
    }
    return !ended.isCompletedExceptionally();
  }

  // ---- applying

  void commit(long index) {
    committed = Math.max(committed, index);
    if (applied < committed && !applying) {
      applying = true;
      Duration cost = cost(log.get(applied + 1));
      applier.execute(() -> node.host.processor().run("apply-" + number, cost, this::applyNext));
    }
  }

  private Duration cost(ModelLog.Entry entry) {
    Duration each = node.host.processor().costs().perCommand();
    return !each.isZero() && content(entry) instanceof LogEntry.Commands batch
        ? each.multipliedBy(batch.commands().size())
        : Duration.ZERO;
  }

  private void applyNext() {
    applying = false;
    if (role == Role.STOPPED || applied >= committed) {
      return;
    }
    long index = applied + 1;
    ModelLog.Entry entry = log.get(index);
    int bytes = entry.data() == null ? 0 : entry.data().length;
    hosted.replayed().begin(log::lastIndex);
    var results =
        hosted.apply(
            () -> content(entry), new Position(entry.term(), index), bytes, this::committedIndex);
    hosted.replayed().applied(index, bytes);
    applied = index;
    if (entry.voters() != null) {
      hosted.votersAre(index, entry.voters().current().keySet().stream());
    }
    if (lead != null) {
      lead.applied(index, results);
    }
    commit(committed);
  }

  private LogEntry content(ModelLog.Entry entry) {
    return entry.data() == null ? new LogEntry.Blank() : EntryCodec.decode(number, entry.data());
  }

  private LogTail.Entry read(long index) throws IOException {
    if (index <= log.baseIndex() || index > log.lastIndex()) {
      throw new IOException("log entry " + index + " is not kept any more");
    }
    return new LogTail.Entry(log.termAt(index), content(log.get(index)));
  }

  void close() {
    stepDown();
    role = Role.STOPPED;
    hosted.close();
  }

  void releaseStores() {
    stores.close();
  }

  ProposalException notReady(String why) {
    return ProposalException.retryAfter(
        ProposalException.Reason.NOT_READY, 10, hosted + ": " + why);
  }

  // ---- RaftGroup

  @Override
  public void append(Proposal proposal) {
    if (lead == null) {
      proposal.fail(ProposalException.notLeader(hosted.toString(), leader));
    } else {
      lead.append(proposal);
    }
  }

  @Override
  public HostedGroup hosted() {
    return hosted;
  }

  @Override
  public GroupMember member() {
    return this;
  }

  @Override
  public ReadGate gate() {
    return gate;
  }

  @Override
  public Role role() {
    return role;
  }

  @Override
  public boolean leaderReady() {
    return lead != null && lead.isReady();
  }

  @Override
  public long term() {
    return log.term;
  }

  @Override
  public @Nullable String leaderPeerId() {
    return leader;
  }

  @Override
  public String peerId() {
    return node.options.peerId();
  }

  @Override
  public long committedIndex() {
    return committed;
  }

  @Override
  public long firstIndex() {
    return log.lastIndex() == log.baseIndex() ? -1 : log.baseIndex() + 1;
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  // ---- Leadership

  @Override
  public String self() {
    return peerId();
  }

  @Override
  public boolean leader() {
    return leads();
  }

  @Override
  public Collection<String> peers() {
    return log.voters().current().keySet();
  }

  @Override
  public Collection<String> previousPeers() {
    return log.voters().previous().keySet();
  }

  // ---- GroupMember

  @Override
  public boolean leads() {
    return lead != null;
  }

  @Override
  public List<String> otherVoters() {
    List<String> others = new ArrayList<>(peers());
    if (leader != null) {
      others.remove(leader);
      others.add(leader);
    }
    others.remove(peerId());
    return others;
  }

  @Override
  public List<String> successors() {
    return lead == null ? List.of() : lead.successors();
  }

  @Override
  public boolean votes() {
    return peers().contains(peerId());
  }

  @Override
  public boolean missesVoters() {
    return leads() && successors().size() + 1 < peers().size();
  }

  @Override
  public GroupMembers members() {
    Voters voters = log.voters();
    boolean idle = lead == null || !lead.isChanging();
    return new GroupMembers(
        voters.current().keySet(), idle && !voters.isJoint() && committed >= voters.index());
  }

  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return leaderReady() && members().settled() && members().voters().equals(expected)
        ? lead.change(Voters.of(voters), heldBack == null ? Map.of() : heldBack)
        : CompletableFuture.failedFuture(notReady("its members did not change"));
  }

  @Override
  public void holdBack(Map<String, Long> followed) {
    heldBack = Map.copyOf(followed);
  }

  boolean holdsBack() {
    return heldBack != null;
  }

  @Override
  public void letVote() {
    heldBack = null;
  }

  @Override
  public void mayVote(boolean allowed) {
    mayVote = allowed;
  }

  @Override
  public void enforce() {
    // A ban holds from the start.
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String peerId) {
    if (lead == null || !members().settled() || !lead.handOver(peerId)) {
      return CompletableFuture.failedFuture(notReady(peerId + " did not take over"));
    }
    return Threads.within(
            ModelLeader.TRANSFER_LIMIT, nextLeader.copy(), node.host.timer("transfer"))
        .handle((next, late) -> {
          if (!peerId.equals(next)) {
            throw notReady(peerId + " did not take over");
          }
          return null;
        });
  }
}
