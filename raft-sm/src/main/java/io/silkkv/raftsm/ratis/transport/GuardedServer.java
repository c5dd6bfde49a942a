package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.ratis.net.Identity;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The only way from a peer to the Ratis server: each request passes the guards that this module's
 * page "Working around Ratis" lists, in the order in which they stand here. Thread-safe; all but
 * {@link #admitted} and {@link #newInbox} may block.
 */
record GuardedServer(
    RaftTransport transport,
    Identity identity,
    ApplyBacklog backlog,
    VoteGuard voter,
    MarkExchange marks,
    TermGuard terms) {
  /** Far below what the log's queue holds. More would keep other groups from the loop. */
  private static final int MAX_QUICK_ENTRIES = 16;

  /**
   * The group of a request whose sender, addressee and group are right.
   *
   * @param leading whether it is an append
   */
  RaftGroupId admitted(RaftRpcRequestProto request, boolean leading) throws Refusal {
    identity.admitPeer(request.getRequestorId().toStringUtf8());
    return voter.admitted(request, leading);
  }

  RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftGroupId group = admitted(request.getServerRequest(), false);
    return voter.vote(
        group,
        request,
        () ->
            marks.vote(
                request, () -> terms.vote(group, request, () -> ratis().requestVote(request))));
  }

  InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto notice) throws IOException {
    RaftGroupId group = admitted(notice.getServerRequest(), false);
    voter.hearOffer(group, notice);
    return terms.offer(group, notice, ratis()::installSnapshot);
  }

  StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto order)
      throws IOException {
    RaftGroupId group = admitted(order.getServerRequest(), false);
    voter.hearOrder(group);
    return terms.campaign(group, () -> ratis().startLeaderElection(order));
  }

  private RaftServer ratis() {
    return transport.server();
  }

  /** For the appends of an admitted group on one connection. */
  Inbox newInbox(RaftGroupId group) {
    return new Inbox(new Appends(this, group), transport.blocking());
  }

  /** What the guards remember of those appends. */
  private static final class Appends implements Inbox.Follower {
    private final GuardedServer server;
    private final RaftGroupId group;
    private final MarkExchange.Follower marks;
    private final LagReports.Reporter lag;
    private final AckGuard acks;

    Appends(GuardedServer server, RaftGroupId group) {
      RaftTransport transport = server.transport;
      this.server = server;
      this.group = group;
      this.marks = server.marks.newFollower();
      this.lag = transport.lagReports().newReporter(group);
      this.acks = new AckGuard(() -> transport.durableIndex(group), transport.blocking());
    }

    @Override
    public boolean isQuick(AppendEntriesRequestProto request) {
      // First, because only a group that has started completely has capacity, and a log.
      return server.backlog.hasCapacity(group)
          && server.terms.isIdle(group)
          && continuesLog(server.transport.division(group), request);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(
        AppendEntriesRequestProto request, BooleanSupplier abandoned) throws IOException {
      server.backlog.awaitCapacity(group, request, abandoned);
      server.voter.hearAppend(group, request);
      marks.check(request);
      return server
          .terms
          .append(group, request, () -> toRatis(request))
          .thenCompose(acks::whenTrue)
          .thenApply(reply -> marks.answer(request, lag.addTo(reply)));
    }

    private CompletableFuture<AppendEntriesReplyProto> toRatis(AppendEntriesRequestProto request)
        throws IOException {
      RaftServer.Division division = server.ratis().getDivision(group);
      return ((RaftServerAsynchronousProtocol) division)
          .appendEntriesAsync(NewMemberGuard.checked(division, request));
    }
  }

  /**
   * Whether a request has commands from the known leader that continue a log with little queued. So
   * there is no term to store, nothing to truncate, no full queue, and no repeated entry.
   */
  static boolean continuesLog(
      RaftServer.@Nullable Division division, AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    if (division == null || count == 0 || count > MAX_QUICK_ENTRIES) {
      return false;
    }
    for (LogEntryProto entry : request.getEntriesList()) {
      if (!entry.hasStateMachineLogEntry()) {
        return false;
      }
    }
    DivisionInfo info = division.getInfo();
    if (!info.getLifeCycleState().isRunning()
        || !info.isFollower()
        || info.getLeaderId() == null
        || info.getCurrentTerm() != request.getLeaderTerm()) {
      return false;
    }
    RaftLog log = division.getRaftLog();
    long first = request.getEntries(0).getIndex();
    long queued = first - log.getFlushIndex() - 1;
    return first == log.getNextIndex()
        && (queued == 0 || (queued > 0 && queued + count <= RaftSettings.QUEUED_ENTRIES));
  }
}
