package io.silkkv.raftsm.ratis;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.RosterChange;
import io.silkkv.raftsm.command.Split;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a follower ready to lead. A process that has never stood for election has no connections to
 * the other members, and has not loaded the six hundred classes that an election and a leader need:
 * a third of a second on two busy processors, in which a shard takes no writes. So each process
 * asks the others once for a trial vote that nobody gives, and loads the classes that only a leader
 * uses.
 */
final class ElectionWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionWarmUp.class);

  /** Outer classes; those within them and what they refer to come along with few exceptions. */
  static final List<String> CLASSES =
      List.of(
          "io.silkkv.engine.checkpoint.CheckpointWriter",
          "io.silkkv.raftsm.shard.NewShards",
          "io.silkkv.raftsm.ratis.EntryMessage",
          "io.silkkv.raftsm.propose.Proposal",
          "io.silkkv.raftsm.ratis.transport.AckReportingLeaderState",
          "io.silkkv.raftsm.consensus.FollowerAcks",
          "io.silkkv.raftsm.ratis.transport.EntryStream",
          "io.silkkv.raftsm.ratis.transport.RenewedAppender",
          "io.silkkv.raftsm.ratis.transport.SilkLogAppender",
          "org.apache.ratis.grpc.metrics.GrpcServerMetrics",
          "org.apache.ratis.grpc.server.GrpcLogAppender",
          "org.apache.ratis.grpc.server.GrpcLogAppender$AppendEntriesRequest",
          "org.apache.ratis.grpc.server.GrpcLogAppender$AppendLogResponseHandler",
          "org.apache.ratis.grpc.server.GrpcLogAppender$StreamObservers",
          "org.apache.ratis.retry.MultipleLinearRandomRetry",
          "org.apache.ratis.server.impl.FollowerInfoImpl",
          "org.apache.ratis.server.impl.LeaderElection",
          "org.apache.ratis.server.impl.LeaderElection$ConfAndTerm",
          "org.apache.ratis.server.impl.LeaderElection$Executor",
          "org.apache.ratis.server.impl.LeaderElection$ResultAndTerm",
          "org.apache.ratis.server.impl.LeaderLease",
          "org.apache.ratis.server.impl.LeaderStateImpl",
          "org.apache.ratis.server.impl.LeaderStateImpl$CurrentOldFollowerInfos",
          "org.apache.ratis.server.impl.LeaderStateImpl$EventProcessor",
          "org.apache.ratis.server.impl.LeaderStateImpl$EventQueue",
          "org.apache.ratis.server.impl.LeaderStateImpl$FollowerInfoMap",
          "org.apache.ratis.server.impl.LeaderStateImpl$MinMajorityMax",
          "org.apache.ratis.server.impl.LeaderStateImpl$SenderList",
          "org.apache.ratis.server.impl.LeaderStateImpl$StartupLogEntry",
          "org.apache.ratis.server.impl.LeaderTracer",
          "org.apache.ratis.server.impl.MessageStreamRequests",
          "org.apache.ratis.server.impl.PendingRequests",
          "org.apache.ratis.server.impl.PendingRequests$RequestMap",
          "org.apache.ratis.server.impl.PendingStepDown",
          "org.apache.ratis.server.impl.ReadIndexHeartbeats",
          "org.apache.ratis.server.impl.WatchRequests",
          "org.apache.ratis.server.leader.LogAppenderDaemon",
          "org.apache.ratis.server.leader.LogAppenderDefault",
          "org.apache.ratis.server.metrics.LogAppenderMetrics",
          "org.apache.ratis.util.ResourceSemaphore$Group");

  private final RaftServer server;

  ElectionWarmUp(RaftServer server) {
    this.server = server;
  }

  /**
   * Takes some hundred milliseconds, or some seconds when a peer does not answer. What fails costs
   * speed later and nothing else.
   *
   * @return how many peers answered
   */
  int run(RaftServer.Division division) {
    for (String name : CLASSES) {
      try {
        Class<?> unused = Class.forName(name, true, ElectionWarmUp.class.getClassLoader());
      } catch (ClassNotFoundException e) {
        LOG.debug("this release of the library has no {}", name, e);
      }
    }
    rehearseChanges();
    // A follower formats its last reply when its leader hangs up, which parses Ratis' whole schema.
    String unusedText = ProtoUtils.shortDebugString(AppendEntriesReplyProto.getDefaultInstance());
    int answered = 0;
    for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
      if (!peer.getId().equals(server.getId())) {
        answered += ask(division, peer) ? 1 : 0;
      }
    }
    return answered;
  }

  /**
   * The JVM generates the methods of a record at their first call, for which a group would wait.
   */
  private static void rehearseChanges() {
    Slice at = Slice.utf8("a");
    Slice end = Slice.utf8("b");
    for (RosterChange change :
        Set.of(
            new RosterChange.Divide(0, new Split(0, at, end)),
            new RosterChange.Merge(0, 0, 0, Slice.EMPTY, at, end),
            new RosterChange.Release(0, 1),
            new RosterChange.Adopt(0, 0, 0),
            new RosterChange.Drop(0))) {
      String unused = change.toString();
    }
  }

  /** For a vote without effect: a trial, in a term before all terms, with an empty log. */
  private boolean ask(RaftServer.Division division, RaftPeer peer) {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(server.getId().toByteString())
                    .setReplyId(peer.getId().toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(division.getGroup().getGroupId().toByteString()))
                    .setCallId(0))
            .setCandidateTerm(0)
            .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(0).setIndex(0))
            .setPreVote(true)
            .build();
    try {
      RequestVoteReplyProto reply = server.getServerRpc().requestVote(request);
      LOG.debug("{} knows the way to {}: {}", server.getId(), peer.getId(), reply.getTerm());
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.debug("{} does not reach {} yet", server.getId(), peer.getId(), e);
      return false;
    }
  }
}
