package io.silkkv.raftsm.ratis.transport;

import io.netty.channel.EventLoop;
import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.ratis.log.VoteStore;
import io.silkkv.raftsm.ratis.net.Endpoint;
import io.silkkv.raftsm.ratis.net.Identity;
import io.silkkv.raftsm.ratis.net.Network;
import io.silkkv.raftsm.ratis.net.RaftTls;
import io.silkkv.raftsm.ratis.net.Session;
import io.silkkv.raftsm.ratis.previous.GrpcPeers;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * One node's transport for Ratis, with its guards. Created before the Raft server, which finds it
 * in its {@link #parameters()}; {@link #attach} closes the circle. Thread-safe.
 */
public final class RaftTransport {
  private static final String PARAMETER = "silkkv.raft.transport";

  /** A leader reconnects to a follower that answers nothing well within this time. */
  private static final long LEADER_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** What a request may carry besides one entry of the largest size. */
  private static final int REQUEST_EXTRA_BYTES = 2 << 20;

  private static final long CONNECT_AHEAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String peerId;
  private final HostPort address;
  private final RaftSettings settings;
  private final LeaseLength lease;
  private final VoteStore votes;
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
  private final GrpcPeers previousRelease;
  private final Network network;
  private final PeerCalls calls;
  private final GuardedServer guarded;
  private final TakeoverChecks takeoverChecks;
  private final StuckConnections stuck = new StuckConnections(this);
  private final LeaderCheckCalls leaderCheckCalls;
  private final LeaderCheck leaderCheck;
  private final AtomicLong appendersMade = new AtomicLong();
  private final Set<RaftGroupId> admitted = ConcurrentHashMap.newKeySet();
  private final Set<RaftGroupId> forbidden = ConcurrentHashMap.newKeySet();
  private volatile @Nullable RaftServer server;

  /** Confined to the thread that ticks. */
  private long connectedAheadAt;

  /**
   * Runs what may block: a few requests of peers for each group, a read of the log for each
   * follower, and the steps of a change of leader. It needs no shutdown: the last task may come
   * after the server has closed, and idle threads end.
   */
  private final Executor blocking;

  /**
   * @param votes where a vote is recorded before anybody hears of it
   * @param serving the loops that serve this node's clients
   * @param nanoTime a clock that never goes back
   */
  public RaftTransport(
      ReplicaServerOptions options,
      VoteStore votes,
      Loops serving,
      ReplicationMeter meter,
      ReplicaListener listener,
      LongSupplier nanoTime) {
    this.peerId = options.peerId();
    this.address = new HostPort(options.raftHost(), options.raftPort());
    this.settings = options.raft();
    this.lease = new LeaseLength(settings);
    this.meter = meter;
    this.events = listener::event;
    this.votes = votes;
    this.nanoTime = nanoTime;
    this.connectedAheadAt = nanoTime.getAsLong();
    this.blocking = Threads.onDemand(Threads.named(peerId + "-raft-call"));
    this.deadElections = new DeadElections(forbidden::contains, blocking);
    Duration timeout = settings.electionTimeoutMin();
    this.terms = new TermGuard(this::division, deadElections::check, timeout);
    var identity = new Identity(peerId, listener.incarnation(), timeout, lease::limitBy);
    int maxBodyBytes = settings.entryBytes() + REQUEST_EXTRA_BYTES;
    this.previousRelease = new GrpcPeers(identity, this::newSession, maxBodyBytes);
    var tls = new RaftTls(options.tls());
    this.network =
        new Network(
            new Endpoint(identity, tls, previousRelease, maxBodyBytes, blocking),
            serving,
            nanoTime);
    this.calls = new PeerCalls(network, marks);
    this.takeoverChecks = new TakeoverChecks(peerId, this);
    this.leaderCheckCalls = new LeaderCheckCalls(network);
    this.leaders = new LeaderWatch(peerId, timeout, this);
    this.leaderCheck = new LeaderCheck(this::checkLeader, network.loopOfLeaderChecks());
    this.guarded = new GuardedServer(this, identity, backlog, voteGuard(), marks, terms);
  }

  private CompletableFuture<BitSet> checkLeader(String peer, List<LeaderCheck.Question> questions) {
    if (LeaderCheck.areOfClients(questions)) {
      pulse().worked();
    }
    return leaderCheckCalls.ask(peer, questions);
  }

  private VoteGuard voteGuard() {
    var groups =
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
            pulse()::heard);
    return new VoteGuard(peerId, groups, votes, blocking, nanoTime);
  }

  /** The parameters to build the Raft server with. */
  public Parameters parameters() {
    Parameters parameters = new Parameters();
    parameters.put(PARAMETER, this, RaftTransport.class);
    return parameters;
  }

  /** Opens the Raft port. Ratis calls it once its groups have started. */
  void listen() throws IOException {
    var _ = network.listen(new InetSocketAddress(address.host(), address.port()), this::newSession);
  }

  private Session newSession() {
    return new PeerSession(this, guarded);
  }

  /** Ratis calls it once its groups have closed. May be repeated. */
  public void close() {
    network.close();
    previousRelease.close();
  }

  /** Tells where peers are, whatever the logs say. */
  public void introduce(List<PeerSpec> peers) {
    peers.forEach(peer -> network.peer(peer.peerId()).isAt(peer.raftAddress()));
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
    blocking.execute(() -> LeaseNotice.send(calls, division, term, target));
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
  }

  boolean affirms(LeaderCheck.Question question) {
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
      QuickReplies.install(division, () -> terms.isIdle(group));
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
    return CompletableFuture.supplyAsync(() -> transfer.awaitCaughtUp(follower), blocking);
  }

  /** Starts each task at once. */
  public Executor blocking() {
    return blocking;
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

  /** The last entry that may be acknowledged; empty while the group stops. */
  OptionalLong durableIndex(RaftGroupId group) {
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
   * Lets all gates give up calls that have waited too long, and looks after the connections. Call
   * it every 100 ms or so, from one thread.
   */
  public void tick() {
    gates.values().forEach(ReadGate::tick);
    stuck.tick();
    leaderCheckCalls.tick();
    long now = nanoTime.getAsLong();
    if (now - connectedAheadAt >= CONNECT_AHEAD_NANOS) {
      connectedAheadAt = now;
      leaders.connectAhead();
    }
  }

  String peerId() {
    return peerId;
  }

  HostPort address() {
    return address;
  }

  RaftServer server() {
    return Objects.requireNonNull(server);
  }

  Network network() {
    return network;
  }

  PeerCalls calls() {
    return calls;
  }

  /** The loop on which a group's leader sends entries, and reads the replies. */
  EventLoop loopOf(RaftGroupId group) {
    return network.loopOf(group.getUuid().getLeastSignificantBits());
  }

  /** Keeps the call ids of all appenders apart, so that none counts another's reply. */
  long firstCallId() {
    return appendersMade.getAndIncrement() << 40 & Long.MAX_VALUE;
  }

  TakeoverChecks takeoverChecks() {
    return takeoverChecks;
  }

  /** Those that Ratis has made and not stopped. */
  Stream<Appender> appenders() {
    return transfers.values().stream().flatMap(transfer -> transfer.appenders().stream());
  }

  /** Of all groups, because they share the link. */
  long unansweredBytes(RaftPeerId peer) {
    return appenders()
        .filter(appender -> appender.getFollowerId().equals(peer))
        .mapToLong(appender -> appender.entries().unansweredBytes())
        .sum();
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
