package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.FollowerAcks;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.transport.ReplicationMeter;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeoutExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Ships one group's log to one follower. Adds to the inherited appender: every request is counted
 * and its age is remembered until the follower acknowledges it. It also waits when there is nothing
 * to send: after a connection broke, the inherited one asks itself without a pause, a whole
 * processor for each follower that is down.
 */
final class SilkLogAppender extends GrpcLogAppender {
  private static final long IDLE_WAIT_MILLIS = 10;
  private static final long APPLY_POLL_MILLIS = 1;

  private final ReplicationMeter meter;
  private final FollowerAcks acks;
  private final ReadGate gate;
  private final TransferFinish transfer;
  private final Pulse pulse;
  private final LongSupplier nanoTime;
  private final AwaitForSignal signal = new LatchedSignal(this);
  private final CommitIndexBatcher commits = new CommitIndexBatcher();

  /** Whether the last attempt found nothing to send; used by the appender's own thread only. */
  private boolean nothingToSend;

  /**
   * The entry that the last request asked about, if that was a heartbeat with no entries in flight;
   * used by the appender's own thread only.
   */
  private long probed = RaftLog.INVALID_LOG_INDEX;

  /** The commit index that a read at the follower may wait for. */
  private final AtomicLong owedCommit = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  /** The commit index of the last request; written by the appender's own thread only. */
  private volatile long toldCommit = RaftLog.INVALID_LOG_INDEX;

  /** Nothing is sent before this time. Written by a transfer. */
  private volatile long pausedUntil;

  /** Its streams are opened in this context, and so end with it. */
  private final Context.CancellableContext streams =
      Context.ROOT.withValue(EntryStreams.APPENDER, this).withCancellation();

  /** The newest stream of entries; used by the appender's own thread only. */
  private @Nullable EntryStream<?, ?> entries;

  /** Written by the appender's own thread. */
  private volatile boolean ended;

  private SilkLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      FollowerAcks acks,
      RaftTransport transport) {
    super(server, state, follower);
    this.acks = acks;
    this.gate = transport.gate(server.getMemberId().getGroupId());
    this.pulse = transport.pulse();
    this.meter = transport.meter();
    this.nanoTime = transport.nanoTime();
    this.transfer = transport.transfer(server.getMemberId().getGroupId());
    this.pausedUntil = nanoTime.getAsLong();
    RatisMember.REQUEST_TIMER.set(
        this, new CoarseTimer(TimeoutExecutor.getInstance(), InstantSource.system()));
  }

  /** Called when a leader starts or adds a peer, and for the successor of a lost appender. */
  static SilkLogAppender create(
      RaftTransport transport,
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower) {
    ReadGate gate = transport.gate(server.getMemberId().getGroupId());
    FollowerAcks acks =
        new FollowerAcks(follower.getId().toString(), server.getInfo().getCurrentTerm());
    LeaderState reporting =
        new AckReportingLeaderState(
            state,
            reply -> {
              transport.pulse().heard(follower.getId().toString(), false);
              if (acceptsLeader(reply)) {
                transport
                    .lagReports()
                    .heard(server.getMemberId().getGroupId(), follower.getId(), reply);
                gate.onAcknowledged(acks, reply.getServerReply().getCallId());
              }
            });
    SilkLogAppender appender = new SilkLogAppender(server, reporting, follower, acks, transport);
    if (state.isFollowerBootstrapping(follower)) {
      transport
          .promotionGate(server.getMemberId().getGroupId())
          .adding(server, state, follower, appender::triggerHeartbeat);
    }
    gate.register(acks, appender::triggerHeartbeat, appender::tellCommitted);
    appender.transfer.started(appender);
    return appender;
  }

  /** A follower that misses entries accepts the leader, too; one that follows another does not. */
  static boolean acceptsLeader(AppendEntriesReplyProto reply) {
    return reply.getResult() == AppendResult.SUCCESS
        || reply.getResult() == AppendResult.INCONSISTENCY;
  }

  /** Asked by the inherited constructor already. */
  @Override
  public GrpcServicesImpl getServerRpc() {
    return CandidateServices.grpc(getServer().getRaftServer());
  }

  @Override
  public void run() throws IOException {
    Context before = streams.attach();
    try {
      super.run();
    } finally {
      streams.detach(before);
      ended = true;
    }
  }

  /** Whether its thread has run, and does so no more. */
  boolean hasEnded() {
    return ended;
  }

  /** Stops an appender that has no thread which would close its streams. */
  void abandon() {
    var _ = stopAsync();
    streams.close();
  }

  void sendsOn(EntryStream<?, ?> stream) {
    entries = stream;
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    transfer.stopped(this);
    return super.stopAsync();
  }

  /** Sends nothing for this long, not even heartbeats. */
  void pauseFor(Duration length) {
    pausedUntil = nanoTime.getAsLong() + length.toNanos();
  }

  /** Whether the follower has accepted the last request. */
  boolean isAnswered() {
    return acks.isLastAcknowledged();
  }

  void tellCommitted() {
    long committed = getRaftLog().getLastCommittedIndex();
    if (isRunning() && getFollower().getCommitIndex() < committed) {
      owedCommit.accumulateAndGet(committed, Math::max);
      triggerHeartbeat();
    }
  }

  /**
   * Whether a heartbeat should bring the commit index. It would displace entries that wait, which
   * bring it too, and it carries none while entries are in flight.
   */
  private boolean owesCommit() {
    return toldCommit < owedCommit.get() && !hasAppendEntries() && !hasPendingDataRequests();
  }

  /** Whether watchers at the follower may wait for a commit that no request is about to bring. */
  private boolean owesWatchersACommit() {
    return toldCommit < getRaftLog().getLastCommittedIndex()
        && !hasAppendEntries()
        && !hasPendingDataRequests()
        && gate.isWatched();
  }

  long appliedIndex() {
    return getServer().getStateMachine().getLastAppliedTermIndex().getIndex();
  }

  /**
   * Announces no more as committed than this leader has applied. It answers reads from what it has
   * applied, so a follower that ran ahead would show a write that a later read here does not.
   */
  private AppendEntriesRequestProto appliedOnly(AppendEntriesRequestProto request, long now) {
    long awaited = request.getEntriesCount() == 0 ? Long.MAX_VALUE : owedCommit.get();
    long applied = commits.limit(appliedIndex(), awaited, now);
    if (request.hasPreviousLog()) {
      toldCommit = Math.min(applied, request.getLeaderCommit());
    } else if (!hasPendingDataRequests()) {
      // The follower is outside this log, so repeating would not help.
      toldCommit = applied;
    }
    return request.getLeaderCommit() <= applied
        ? request
        : request.toBuilder().setLeaderCommit(applied).build();
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    // Taken before the request exists: an acknowledgement may prove too little, never too much.
    long createdAt = nanoTime.getAsLong();
    recoverAcknowledgement();
    boolean full = !heartbeat && entries != null && entries.isFull();
    AppendEntriesRequestProto request =
        createdAt - pausedUntil < 0 || (full && getHeartbeatWaitTimeMs() > 0)
            ? null
            : super.newAppendEntriesRequest(callId, heartbeat || full);
    nothingToSend = request == null;
    if (request != null) {
      boolean promise = gate.wantsLease();
      request = appliedOnly(promise ? request : VoteGuard.withoutPromise(request), createdAt);
      probed =
          request.getEntriesCount() == 0 && request.hasPreviousLog()
              ? request.getPreviousLog().getIndex()
              : RaftLog.INVALID_LOG_INDEX;
      gate.onSending(acks, callId, createdAt, promise);
      if (request.getEntriesCount() > 0) {
        pulse.worked();
      }
      meter.appendSent(request.getSerializedSize());
    }
    return request;
  }

  /**
   * Makes up for the last entry's acknowledgement if that was lost with a stream. The reply to a
   * heartbeat acknowledges no entry, so until the next write the follower would neither count for a
   * commit nor be given the leadership.
   */
  private void recoverAcknowledgement() {
    FollowerInfo follower = getFollower();
    if (probed <= follower.getMatchIndex()
        || probed != follower.getNextIndex() - 1
        || !isAnswered()
        || hasAppendEntries()) {
      return;
    }
    if (probed <= follower.getCommitIndex()) {
      // A follower refuses an entry that it has committed, and no commit depends on this one.
      follower.updateMatchIndex(probed);
      getLeaderState().onFollowerSuccessAppendEntries(follower);
    } else if (probed == RaftLog.LEAST_VALID_LOG_INDEX || probed > getRaftLog().getStartIndex()) {
      // Without the entry before it, the follower would be offered a checkpoint.
      follower.setNextIndex(probed);
    }
  }

  /**
   * From where on there is a log, when the follower needs a checkpoint; null when it does not. One
   * whose files end just before the first entry of this log needs none, and says so when it is
   * asked. The inherited answer asks it again and again, and sends it nothing else, because the
   * entry before the first one is gone, with which a follower compares its log. It need not: what
   * is in its files is committed.
   */
  @Override
  public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
    long next = getFollower().getNextIndex();
    long inFiles = getFollower().getSnapshotIndex();
    boolean goesOn = inFiles > 0 && next == inFiles + 1 && next == getRaftLog().getStartIndex();
    return goesOn ? null : super.shouldNotifyToInstallSnapshot();
  }

  /** The inherited notice names the server's term, though another may lead in that by now. */
  @Override
  public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
    InstallSnapshotRequestProto notice = super.newInstallSnapshotNotificationRequest(first);
    if (notice.getLeaderTerm() != acks.term()) {
      throw new IllegalStateException(this + ": term " + acks.term() + " is over");
    }
    return notice;
  }

  /**
   * Where to go on after a follower refused a request because its log ends earlier. The inherited
   * answer never goes back behind what the follower once acknowledged, and asks the same heartbeat
   * again for ever when nothing new is written. A follower that lost the end of its log is right
   * all the same: it gets again what it lost, and until then it does not count for a majority of
   * those entries. A late reply of the time before it acknowledged them costs their way once more.
   *
   * <p>A follower that is to install a checkpoint refuses everything until it is told once more to
   * do so after it has got it. Whatever it says of its log meanwhile, it must be told.
   */
  @Override
  protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
    long next = getFollower().getNextIndex();
    if (next < getRaftLog().getStartIndex()) {
      return next;
    }
    if (replyNextIndex <= getFollower().getMatchIndex()) {
      // The only way to take an acknowledgement back. 0 is what the library begins with.
      getFollower().setSnapshotIndex(0);
      return replyNextIndex;
    }
    boolean heartbeat = requestFirstIndex == RaftLog.INVALID_LOG_INDEX;
    return heartbeat
        ? replyNextIndex
        : super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
  }

  /**
   * Where to go on after a connection ended: where it was. What was lost with the connection is
   * missed by the follower, which says so. The inherited answer is the entry after the last one
   * that the follower acknowledged to this leader; where that is none yet, a follower that only
   * restarted would have to install a checkpoint.
   */
  @Override
  protected LongUnaryOperator getNextIndexForError(long newNextIndex) {
    return LongUnaryOperator.identity();
  }

  /** Every reply and every commit calls this too, mostly when there is nothing to send. */
  @Override
  public void notifyLogAppender() {
    if (shouldSendAppendEntries() || owesCommit() || owesWatchersACommit()) {
      super.notifyLogAppender();
    }
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return signal;
  }

  @Override
  public long getWaitTimeMs() {
    if (!owesCommit() && owesWatchersACommit()) {
      long left = TimeUnit.NANOSECONDS.toMillis(commits.nanosLeft(nanoTime.getAsLong()));
      if (left > 0) {
        return Math.min(left, usualWaitMillis());
      }
      owedCommit.accumulateAndGet(getRaftLog().getLastCommittedIndex(), Math::max);
    }
    if (owesCommit()) {
      if (appliedIndex() > toldCommit) {
        triggerHeartbeat();
      }
      // Nothing signals that an entry is applied.
      return nothingToSend ? APPLY_POLL_MILLIS : Math.min(super.getWaitTimeMs(), APPLY_POLL_MILLIS);
    }
    return usualWaitMillis();
  }

  private long usualWaitMillis() {
    return nothingToSend
        ? Math.max(super.getWaitTimeMs(), IDLE_WAIT_MILLIS)
        : super.getWaitTimeMs();
  }
}
