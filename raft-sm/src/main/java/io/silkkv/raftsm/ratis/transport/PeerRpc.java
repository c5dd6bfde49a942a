package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.pulse.Liveness;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;

/**
 * The calls that Ratis makes itself, and its hold on the Raft port. A candidate's vote for itself
 * is recorded before it counts those of others, and a replica that may not vote asks nobody. An
 * order to campaign goes through {@link TransferFinish}. Thread-safe.
 */
record PeerRpc(RaftTransport transport) implements RaftServerRpc {
  /** Voters' promises soon end by themselves. */
  private static final long LEASE_END_MILLIS = 500;

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftGroupId group = RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    if (!request.getPreVote() && transport.votesForbidden(group)) {
      throw new IOException("this replica lost a part of its log and does not campaign");
    }
    if (transport.hasAbdicated(group)) {
      throw new IOException("this replica has abdicated, and leaves the election to the others");
    }
    transport.votes().begin(request, transport.blocking());
    try {
      LeaderMonitor.Heard last = transport.leaderMonitor(group).last();
      return request.getPreVote() || last == null || last.term() + 1 != request.getCandidateTerm()
          ? ask(request)
          : askAfter(last.leader(), group, request);
    } finally {
      transport.votes().cast(request);
    }
  }

  /** A voter that keeps its promise to the last leader is asked again once that lease has ended. */
  private RequestVoteReplyProto askAfter(
      String leader, RaftGroupId group, RequestVoteRequestProto request) throws IOException {
    CompletableFuture<Boolean> ended =
        transport.leaderMonitor(group).leaseEnded(request.getCandidateTerm() - 1);
    if (ended.getNow(false)) {
      return ask(VoteGuard.withLeaseEnded(request));
    }
    if (request.getServerRequest().getReplyId().toStringUtf8().equals(leader)) {
      try {
        RequestVoteReplyProto reply = ask(request);
        ended.complete(reply.getServerReply().getSuccess());
        return reply;
      } finally {
        ended.complete(false);
      }
    }
    try {
      return ask(request);
    } catch (IOException refused) {
      if (!ended.completeOnTimeout(false, LEASE_END_MILLIS, TimeUnit.MILLISECONDS).join()) {
        throw refused;
      }
      return ask(VoteGuard.withLeaseEnded(request));
    }
  }

  private RequestVoteReplyProto ask(RequestVoteRequestProto request) throws IOException {
    String voter = request.getServerRequest().getReplyId().toStringUtf8();
    if (!request.getPreVote() && transport.pulse().liveness(voter) == Liveness.SUSPECT) {
      // After another voter's refusal, Ratis would wait a whole election timeout for this one.
      throw new IOException(voter + " has no pulse");
    }
    RequestVoteReplyProto reply = transport.calls().requestVote(request);
    transport.pulse().heard(voter, false);
    return reply;
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("an Appender sends its own requests");
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("an Appender sends its own requests");
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(
      StartLeaderElectionRequestProto request) {
    return transport
        .transfer(RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId()))
        .order(request, transport.calls());
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return new InetSocketAddress(transport.address().port());
  }

  /** A connection that has failed is dialled again anyway. */
  @Override
  public void handleException(RaftPeerId serverId, Exception e, boolean reconnect) {}

  /** Reads that wait for a majority belong to the next leader. */
  @Override
  public void notifyNotLeader(RaftGroupId groupId) {
    transport.gate(groupId).tick();
  }

  /** Ratis has these from its logs, where an address may be outdated. */
  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      transport.network().peer(peer.getId().toString()).foundAt(peer.getAddress());
    }
  }

  @Override
  public RpcType getRpcType() {
    return new SilkRpcType();
  }

  @Override
  public void start() throws IOException {
    transport.listen();
  }

  @Override
  public void close() {
    transport.close();
  }
}
