package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.consensus.FollowerAcks;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of one follower, for one term. It has no thread: its {@link EntrySender} works on
 * the group's event loop, and its {@link Heartbeats} on the peer's loop of control. This class
 * makes the requests of both, and counts their replies for reads and for the leadership.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A request is made only while the server is still in this term, after its entries were read.
 *       So it has no entry of a later leader.
 *   <li>A request announces no more as committed than it proves to be this leader's. Without a
 *       previous entry, Ratis' follower would otherwise commit one entry more than it was sent.
 *   <li>Nor does it announce more than this leader has applied. Reads are answered from that, so a
 *       follower that ran ahead would show a write that a later read here does not.
 *   <li>No reply counts before the {@linkplain MarkExchange marks} of its connection were heard.
 * </ol>
 *
 * <p>Thread-safe. The monitor is a leaf but for the locks of the {@link ReadGate}.
 */
final class Appender extends LogAppenderBase {
  private final RaftTransport transport;
  private final RaftGroupId group;
  private final Peer peer;
  private final RaftRpcRequestProto header;
  private final FollowerAcks acks;
  private final ReadGate gate;
  private final TransferFinish transfer;
  private final LongSupplier nanoTime;
  private final CommitNews news;
  private final EntrySender entries;
  private final Heartbeats heartbeats;

  /** The connections on which the marks were heard. */
  private final AtomicReference<@Nullable Connection> entriesMarked = new AtomicReference<>();

  private final AtomicReference<@Nullable Connection> heartbeatsMarked = new AtomicReference<>();

  @GuardedBy("this")
  private long callId;

  /** Nothing is sent before this time. Written by a transfer. */
  private volatile long pausedUntil;

  private volatile boolean running;

  /** Called under Ratis' lock, when a leader starts or adds a peer. */
  Appender(
      RaftTransport transport,
      RaftServer.Division server,
      LeaderState leader,
      FollowerInfo follower) {
    super(server, leader, follower);
    this.transport = transport;
    this.group = server.getMemberId().getGroupId();
    this.peer = transport.network().peer(follower.getId().toString());
    this.header = LeaseNotice.header(server, follower.getId()).build();
    this.acks = new FollowerAcks(follower.getId().toString(), server.getInfo().getCurrentTerm());
    this.gate = transport.gate(group);
    this.transfer = transport.transfer(group);
    this.nanoTime = transport.nanoTime();
    this.callId = transport.firstCallId();
    this.pausedUntil = nanoTime.getAsLong();
    this.news = new CommitNews(this::appliedIndex, () -> getRaftLog().getLastCommittedIndex());
    this.entries = new EntrySender(this, peer, transport.loopOf(group), transport);
    this.heartbeats = new Heartbeats(this, peer, news, gate::isWatched, nanoTime);
    if (leader.isFollowerBootstrapping(follower)) {
      transport.promotionGate(group).adding(server, leader, follower, this::triggerHeartbeat);
    }
    gate.register(acks, this::triggerHeartbeat, this::tellCommitted);
    transfer.started(this);
  }

  @Override
  public void start() {
    running = true;
    entries.wake();
    heartbeats.trigger();
  }

  @Override
  public boolean isRunning() {
    return running && super.isRunning();
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    running = false;
    transfer.stopped(this);
    return super.stopAsync();
  }

  @Override
  public void run() {
    throw new UnsupportedOperationException(this + " has no thread");
  }

  /** Ratis calls this for every new entry, and every commit. */
  @Override
  public void notifyLogAppender() {
    entries.wake();
    heartbeats.wakeForNews();
  }

  @Override
  public void triggerHeartbeat() {
    heartbeats.trigger();
  }

  /** A read or a watcher at the follower may wait for the present commit index. */
  void tellCommitted() {
    long committed = getRaftLog().getLastCommittedIndex();
    if (isRunning() && getFollower().getCommitIndex() < committed) {
      news.owe(committed);
      triggerHeartbeat();
    }
  }

  /** Sends nothing for this long, not even heartbeats. */
  void pauseFor(Duration length) {
    pausedUntil = nanoTime.getAsLong() + length.toNanos();
    entries.wake();
    heartbeats.wake();
  }

  /** The rest of a pause; at most 0 without one. */
  long pausedNanos(long now) {
    return pausedUntil - now;
  }

  /** Whether the follower has accepted the last request. */
  boolean isAnswered() {
    return acks.isLastAcknowledged();
  }

  long term() {
    return acks.term();
  }

  long appliedIndex() {
    return getServer().getStateMachine().getLastAppliedTermIndex().getIndex();
  }

  EntrySender entries() {
    return entries;
  }

  /**
   * Sends entries, or a heartbeat. The result is a reply that accepts this leader, or it fails.
   *
   * @param previous null if the follower is not to compare its log
   */
  CompletableFuture<AppendEntriesReplyProto> append(
      Connection connection, @Nullable TermIndex previous, List<LogEntryProto> sent) {
    var marked = sent.isEmpty() ? heartbeatsMarked : entriesMarked;
    boolean withMarks = !connection.equals(marked.get());
    AppendEntriesRequestProto request = request(previous, sent);
    if (getServer().getInfo().getCurrentTerm() != term()) {
      return CompletableFuture.failedFuture(termIsOver());
    }
    if (withMarks) {
      request = transport.marks().ask(request, header);
    }
    transport.meter().appendSent(request.getSerializedSize());
    getFollower().updateLastRpcSendTime(sent.isEmpty());
    return connection
        .call(Method.APPEND, new Payload.Proto(request))
        .handle((bytes, failure) -> {
          try {
            if (failure != null) {
              throw (IOException) failure;
            }
            var reply = AppendEntriesReplyProto.parseFrom(bytes);
            if (withMarks) {
              transport.marks().hear(reply, header);
              marked.set(connection);
            }
            return count(reply);
          } catch (IOException refused) {
            marked.set(null);
            throw new CompletionException(refused);
          }
        });
  }

  private AppendEntriesRequestProto request(
      @Nullable TermIndex previous, List<LogEntryProto> sent) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(term())
            .setInitializing(getLeaderState().isFollowerBootstrapping(getFollower()))
            .addAllEntries(sent);
    long proven = RaftLog.INVALID_LOG_INDEX;
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
      proven = previous.getIndex();
    }
    if (!sent.isEmpty()) {
      proven = sent.getLast().getIndex();
      transport.pulse().worked();
    }
    boolean promise = gate.wantsLease();
    long toldBefore = news.told();
    synchronized (this) {
      // Taken before the request exists: an acknowledgement may prove too little, never too much.
      long now = nanoTime.getAsLong();
      request.setLeaderCommit(news.announce(proven, sent.isEmpty(), now));
      request.setServerRequest(
          VoteGuard.askingFor(promise, header.toBuilder()).setCallId(++callId));
      gate.onSending(acks, callId, now, promise);
    }
    if (sent.isEmpty() || news.told() != toldBefore) {
      request.addAllCommitInfos(getServer().getCommitInfos());
    }
    return request.build();
  }

  /**
   * Ratis' own record, the send time of the last answered request, would not do for reads: it also
   * counts a reply that says "you are no longer the leader".
   */
  private AppendEntriesReplyProto count(AppendEntriesReplyProto reply) throws Refusal {
    FollowerInfo follower = getFollower();
    follower.updateLastRpcResponseTime();
    transport.pulse().heard(peer.id(), false);
    if (!acceptsLeader(reply)) {
      rejected(reply.getTerm());
      throw new Refusal("it follows another leader, in term " + reply.getTerm());
    }
    heartbeats.answered();
    transport.lagReports().heard(group, follower.getId(), reply);
    gate.onAcknowledged(acks, reply.getServerReply().getCallId());
    if (reply.getResult() == AppendResult.SUCCESS) {
      getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
    }
    return reply;
  }

  /** A follower that misses entries accepts the leader, too; one that follows another does not. */
  static boolean acceptsLeader(AppendEntriesReplyProto reply) {
    return reply.getResult() == AppendResult.SUCCESS
        || reply.getResult() == AppendResult.INCONSISTENCY;
  }

  /** Stepping down takes Ratis' lock. */
  void rejected(long followerTerm) {
    transport.blocking().execute(() -> onFollowerTerm(followerTerm));
  }

  /** The follower has synced more entries than before. */
  void matched() {
    getLeaderState().onFollowerSuccessAppendEntries(getFollower());
  }

  /** The inherited notice names the server's term, though another may lead in that by now. */
  @Override
  public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
    InstallSnapshotRequestProto notice = super.newInstallSnapshotNotificationRequest(first);
    if (notice.getLeaderTerm() != term()) {
      throw termIsOver();
    }
    return notice;
  }

  private IllegalStateException termIsOver() {
    return new IllegalStateException(this + ": term " + term() + " is over");
  }

  /**
   * Where to go on after a follower has refused a request because its log differs. The inherited
   * answer never goes back behind what the follower once acknowledged, and asks the same heartbeat
   * again for ever when nothing new is written. A follower that lost the end of its log is right
   * all the same: it gets again what it lost, and until then it does not count for a majority of
   * those entries.
   *
   * <p>A follower that is to install a checkpoint refuses everything until it is told once more to
   * do so after it has got it. Whatever it says of its log meanwhile, it must be told.
   *
   * @param firstSent the request's first entry; -1 for a heartbeat
   */
  long nextIndexAfterRefusal(long firstSent, long followersNext) {
    long next = getFollower().getNextIndex();
    if (next < getRaftLog().getStartIndex()) {
      return next;
    }
    if (followersNext <= getFollower().getMatchIndex()) {
      // The only way to take an acknowledgement back. 0 is what the library begins with.
      getFollower().setSnapshotIndex(0);
      return followersNext;
    }
    return firstSent == RaftLog.INVALID_LOG_INDEX
        ? followersNext
        : getNextIndexForInconsistency(firstSent, followersNext);
  }

  @Override
  public synchronized long getCallId() {
    return callId;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }
}
