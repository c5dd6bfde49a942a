package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.ratis.log.VoteStore;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * One node's additions to the Raft transport. Created before the Raft server, which finds it in its
 * {@link #parameters()}; {@link #attach} closes the circle. Thread-safe.
 */
public final class RaftTransport {
  private static final String PARAMETER = "silkkv.raft.transport";

  /** A leader reconnects to a follower that answers nothing well within this time. */
  private static final long LEADER_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final String peerId;
  private final RaftSettings settings;
  private final LeaseLength lease;
  private final VoteStore votes;
  private final NodeTls tls;
  private final LongSupplier nanoTime;
  private final ReplicationMeter meter;
  private final Consumer<ReplicaEvent> events;
  private final ConcurrentMap<RaftGroupId, ReadGate> gates = new ConcurrentHashMap<>();
  private final ConcurrentMap<RaftGroupId, TransferFinish> transfers = new ConcurrentHashMap<>();
  private final ConcurrentMap<RaftGroupId, PromotionGate> probations = new ConcurrentHashMap<>();
  private final ConcurrentMap<RaftGroupId, ApplyLag> lags = new ConcurrentHashMap<>();
  private final LagReports lagReports = new LagReports(lags::get);

  private final LeaderWatch leaders;
  private final ApplyBacklog backlog =
      new ApplyBacklog(this::division, Runtime.getRuntime().maxMemory());
  private final TermGuard terms;
  private final DeadElections deadElections;
  private final MarkExchange marks = new MarkExchange();
  private final IncarnationGuard incarnation;
  private final TakeoverChecks takeoverChecks;
  private final EntryStreams entryStreams;
  private final LeaderCheckStreams rollCallStreams;
  private final LeaderCheck leaderCheck;
  private final Set<RenewedAppender> appenders = ConcurrentHashMap.newKeySet();
  private final Set<RaftGroupId> admitted = ConcurrentHashMap.newKeySet();
  private final Set<RaftGroupId> forbidden = ConcurrentHashMap.newKeySet();
  private volatile @Nullable RaftServer server;

  /**
   * Runs the callbacks of streams that may block, on at most one thread for each, and the blocking
   * steps of a change of leader, a few for a group. It needs no shutdown: the last callback may
   * come after the server has closed, and idle threads end.
   */
  private final Executor streams;

  /**
   * @param peerId this node's Raft peer id
   * @param votes where a vote is recorded before anybody hears of it
   * @param nanoTime a clock that never goes back
   */
  public RaftTransport(
      String peerId,
      RaftSettings settings,
      VoteStore votes,
      NodeTls tls,
      ReplicationMeter meter,
      ReplicaListener listener,
      LongSupplier nanoTime) {
    this.peerId = peerId;
    this.settings = settings;
    this.lease = new LeaseLength(settings);
    this.meter = meter;
    this.events = listener::event;
    this.votes = votes;
    this.tls = tls;
    this.nanoTime = nanoTime;
    this.streams = Threads.onDemand(Threads.named(peerId + "-raft-stream"));
    this.deadElections = new DeadElections(forbidden::contains, streams);
    this.terms = new TermGuard(this::division, deadElections::check, settings.electionTimeoutMin());
    this.incarnation = new IncarnationGuard(peerId, listener.incarnation());
    this.takeoverChecks = new TakeoverChecks(peerId, this);
    this.entryStreams = new EntryStreams(this, new QuickReplies(lease, streams));
    this.rollCallStreams = new LeaderCheckStreams(peer -> sideChannels().heartbeats(peer), streams);
    this.leaders = new LeaderWatch(peerId, settings.electionTimeoutMin(), this);
    LeaderCheck.Transport checks =
        (peer, questions) -> {
          if (LeaderCheck.areOfClients(questions)) {
            pulse().worked();
          }
          return rollCallStreams.ask(peer, questions);
        };
    this.leaderCheck = new LeaderCheck(checks, leaders.timer());
  }

  /** The parameters to build the Raft server with. */
  public Parameters parameters() {
    Parameters parameters = new Parameters();
    parameters.put(PARAMETER, this, RaftTransport.class);
    VoteGuard guard =
        new VoteGuard(
            peerId,
            settings.electionTimeoutMin(),
            new VoteGuard.Groups(
                this::refusesAll,
                this::votesForbidden,
                group -> ask(group, StallDetector::isDiskStalled),
                this::term,
                this::ledTerm,
                this::isTakingOffice,
                this::leaderMonitor,
                this::yieldIfInvited,
                group -> stallWatch(group).ifPresent(StallDetector::invited),
                pulse()::heard),
            votes,
            streams,
            nanoTime);
    QuickAppends quick =
        new QuickAppends(
            this::division, group -> backlog.hasCapacity(group) && terms.isIdle(group), streams);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, types) ->
            ConnectionLimit.forThisProcess(RaftTls.inbound(tls))
                .guard(builder)
                .addService(takeoverChecks.service())
                .addService(new LeaderCheckService(peerId, this::affirms).definition())
                .addService(new PulseService(peerId, pulse()::answer).definition())
                .addStreamTracerFactory(MeteringTracer.factory(meter))
                .intercept(new NewMemberGuard(this::division))
                .intercept(new AckGuard(this::durableIndex))
                .intercept(lagReports)
                .intercept(terms)
                .intercept(marks)
                .intercept(guard)
                .intercept(backlog)
                .intercept(quick)
                .intercept(incarnation)
                .callExecutor(quick));
    return parameters;
  }

  /**
   * The target of a transfer has begun the next term, so this one is over in any case. Ending the
   * lease earlier would leave the leader without one after a failed transfer.
   */
  private boolean yieldIfInvited(RaftGroupId group, RequestVoteRequestProto election) {
    RaftServer.Division division = division(group);
    if (division == null || !transfer(group).hasInvited(election)) {
      return false;
    }
    long term = election.getCandidateTerm() - 1;
    RaftPeerId target = RaftPeerId.valueOf(election.getServerRequest().getRequestorId());
    gate(group).endLease(term);
    streams.execute(() -> LeaseNotice.send(division, term, target));
    return true;
  }

  private boolean isTakingOffice(RaftGroupId group) {
    RaftServer.Division division = division(group);
    return division != null && division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
  }

  /** From now until {@link #beginClose}, a leader that is gone or cannot commit is replaced. */
  public void watchLeaders() {
    leaders.start();
  }

  public Pulse pulse() {
    return leaders.pulse();
  }

  boolean hasAbdicated(RaftGroupId group) {
    return ask(group, StallDetector::hasAbdicated);
  }

  boolean maySucceed(RaftGroupId group) {
    return ask(group, StallDetector::maySucceed);
  }

  /** See {@link StallDetector#hasJustFailedToReplicate}. */
  public boolean hasJustFailedToReplicate(RaftGroupId group) {
    return ask(group, StallDetector::hasJustFailedToReplicate);
  }

  /** See {@link StallDetector#stalled}. */
  public Duration stalled(RaftGroupId group) {
    return stallWatch(group).map(StallDetector::stalled).orElse(Duration.ZERO);
  }

  private boolean ask(RaftGroupId group, Predicate<StallDetector> question) {
    StallDetector stall = leaders.stalls(group);
    return stall != null && question.test(stall);
  }

  private Optional<StallDetector> stallWatch(RaftGroupId group) {
    return Optional.ofNullable(leaders.stalls(group));
  }

  /** Whether an entry that arrived now would wait for nothing but its own sync. May block. */
  boolean takesEntries(RaftServer.Division division) {
    RaftGroupId group = division.getMemberId().getGroupId();
    return backlog.takesMore(group)
        && !ask(group, StallDetector::isDiskStalled)
        && terms.isIdle(group)
        && (division.getInfo().isLeader()
            || division.getRaftLog().getFlushIndex() >= division.getRaftLog().getNextIndex() - 1);
  }

  /**
   * A new leader whose requests have arrived; null if there is none. Ratis names it only when it
   * has stored the term, and so never on a stalled disk.
   */
  public @Nullable String newLeader(RaftServer.Division division) {
    LeaderMonitor.Heard heard = leaderMonitor(division.getMemberId().getGroupId()).last();
    return heard != null
            && heard.term() >= division.getInfo().getCurrentTerm()
            && heard.term() > division.getStateMachine().getLastAppliedTermIndex().getTerm()
            && nanoTime.getAsLong() - heard.at() < LEADER_MEMORY_NANOS
        ? heard.leader()
        : null;
  }

  LeaderMonitor leaderMonitor(RaftGroupId group) {
    return leaders.monitor(group);
  }

  /** The server is about to close: from now on it suspects nobody. */
  public void beginClose() {
    leaders.close();
    rollCallStreams.close();
  }

  private boolean affirms(LeaderCheck.Question question) {
    RaftGroupId group = RaftGroupId.valueOf(question.group());
    // First, because the look-up waits for a group that starts.
    RaftServer.Division member = refusesAll(group) ? null : division(group);
    return member != null
        && member.getInfo().isAlive()
        && member.getInfo().getCurrentTerm() == question.term();
  }

  static RaftTransport in(Parameters parameters) {
    return parameters.getNonNull(PARAMETER, RaftTransport.class);
  }

  /** Tells which server the parameters were used for. Call it before the server starts. */
  public void attach(RaftServer raftServer) {
    server = raftServer;
    PeerConnections.of(raftServer).install(entryStreams, incarnation);
    sideChannels().intercept(marks);
    sideChannels().install();
  }

  /** The gate of a group; created when it is asked for the first time. */
  public ReadGate gate(RaftGroupId group) {
    return gates.computeIfAbsent(
        group,
        id ->
            new ReadGate(
                id.getUuid(),
                new DivisionView(() -> division(id)),
                leaderCheck,
                lease::nanos,
                settings.readTimeout(),
                nanoTime,
                InstantSource.system()));
  }

  /**
   * A group has started completely and may hear from others. What comes earlier is refused: a
   * notification of a checkpoint that finds a group without its log makes the library wait for ever
   * for a checkpoint that nobody fetches.
   */
  public void admit(RaftGroupId group) {
    RaftServer.Division division = division(group);
    if (division != null) {
      Campaigns.guardTimer(
          division,
          () ->
              deadElections.skipsTurn(division)
                  ? "this replica's last election has failed"
                  : terms.obstacleToCampaign(division));
      deadElections.follow(division);
      leaders.add(division, new DivisionLog(division, transfer(group), this, events));
    }
    backlog.started(group);
    admitted.add(group);
  }

  TermGuard terms() {
    return terms;
  }

  /** From now on a group's replies report this lag, and those of its followers update it. */
  public void exchangeLag(RaftGroupId group, ApplyLag lag) {
    lags.put(group, lag);
  }

  /** What tells peers how far they had come. */
  public MarkExchange marks() {
    return marks;
  }

  LagReports lagReports() {
    return lagReports;
  }

  boolean wouldServeSooner(RaftGroupId group, String follower) {
    ApplyLag lag = lags.get(group);
    return lag != null && lag.wouldServeSooner(follower);
  }

  TransferFinish transfer(RaftGroupId group) {
    return transfers.computeIfAbsent(group, id -> new TransferFinish(() -> gate(id), nanoTime));
  }

  /** Whether a follower gets, within a few seconds, all that its leader has committed by now. */
  public CompletableFuture<Boolean> catchesUp(RaftGroupId group, RaftPeerId follower) {
    TransferFinish transfer = transfer(group);
    return CompletableFuture.supplyAsync(() -> transfer.awaitCaughtUp(follower), streams);
  }

  /** Starts each task at once. */
  public Executor blocking() {
    return streams;
  }

  public PromotionGate promotionGate(RaftGroupId group) {
    return probations.computeIfAbsent(group, id -> new PromotionGate());
  }

  /** Followers wait with entries of so many bytes until the disk takes them. */
  public void receiveOnlyIf(LongPredicate diskTakes) {
    backlog.receiveOnlyIf(diskTakes);
  }

  private long term(RaftGroupId group) {
    RaftServer.Division found = division(group);
    return found == null ? -1 : found.getInfo().getCurrentTerm();
  }

  private long ledTerm(RaftGroupId group) {
    long term = term(group);
    RaftServer.Division found = division(group);
    // Asked after the term: it only grows, and a leader loses the leadership when it does.
    return found != null && found.getInfo().isLeader() ? term : -1;
  }

  private OptionalLong durableIndex(RaftGroupId group) {
    RaftServer.Division found = division(group);
    if (found == null || found.getInfo().getLifeCycleState().isClosingOrClosed()) {
      return OptionalLong.empty();
    }
    // Ratis' own index is too high while a truncation is queued.
    return OptionalLong.of(
        found.getStateMachine().data() instanceof LogSyncHook hook
            ? hook.durableIndex()
            : found.getRaftLog().getFlushIndex());
  }

  private boolean refusesAll(RaftGroupId group) {
    return !admitted.contains(group);
  }

  /** This node votes for nobody in the group until further notice. */
  public void forbidVotes(RaftGroupId group) {
    forbidden.add(group);
  }

  public void allowVotes(RaftGroupId group) {
    forbidden.remove(group);
  }

  /** Ratis may have made a replica a candidate, and has begun no election. Returns at once. */
  public void electionOmitted(RaftGroupId group) {
    RaftServer.Division division = division(group);
    if (division != null) {
      deadElections.check(division);
    }
  }

  public boolean votesForbidden(RaftGroupId group) {
    return forbidden.contains(group);
  }

  /** Forgets a group that is no longer here. */
  public void forget(RaftGroupId group) {
    backlog.forget(group);
    leaders.remove(group);
    deadElections.forget(group);
    gates.remove(group);
    transfers.remove(group);
    probations.remove(group);
    lags.remove(group);
    forbidden.remove(group);
    admitted.remove(group);
    votes.forget(group.getUuid());
  }

  /** Where votes are recorded. */
  public VoteStore votes() {
    return votes;
  }

  /**
   * Lets all gates give up calls that have waited too long, and replaces lost appenders and stuck
   * connections. Call it every 100 ms or so, from one thread.
   */
  public void tick() {
    gates.values().forEach(ReadGate::tick);
    appenders.forEach(RenewedAppender::renew);
    entryStreams.tick();
    rollCallStreams.tick();
  }

  /** Blocks. */
  void reconnect(RaftPeerId peer) {
    connections().reconnect(peer);
  }

  PeerConnections connections() {
    return PeerConnections.of(Objects.requireNonNull(server));
  }

  SideChannels sideChannels() {
    return new SideChannels(Objects.requireNonNull(server));
  }

  TakeoverChecks takeoverChecks() {
    return takeoverChecks;
  }

  EntryStreams entryStreams() {
    return entryStreams;
  }

  /** Those that Ratis has started and not stopped. */
  Set<RenewedAppender> appenders() {
    return appenders;
  }

  NodeTls tls() {
    return tls;
  }

  /** Bytes moved by replication. */
  public ReplicationMeter meter() {
    return meter;
  }

  LongSupplier nanoTime() {
    return nanoTime;
  }

  /** A group on this node; null when it is not here. */
  public RaftServer.@Nullable Division division(RaftGroupId group) {
    RaftServer s = server;
    if (s == null) {
      return null;
    }
    try {
      return s.getDivision(group);
    } catch (IOException e) {
      // The library's word for "no such group here".
      return null;
    }
  }
}
