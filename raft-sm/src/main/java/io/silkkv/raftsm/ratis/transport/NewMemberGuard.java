package io.silkkv.raftsm.ratis.transport;

import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new member's election timer off until its own log lists it. Ratis starts the timer as
 * soon as the leader counts the member. If that leader then fails, the member campaigns, finds that
 * it is not in its own configuration, and closes its group, which ends the node. Thread-safe.
 */
record NewMemberGuard(Function<RaftGroupId, RaftServer.@Nullable Division> divisions)
    implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @SuppressWarnings("unchecked") // Q is the type that was tested for.
      @Override
      public void onMessage(Q message) {
        super.onMessage(
            message instanceof AppendEntriesRequestProto append && isPremature(append)
                ? (Q) append.toBuilder().setInitializing(true).build()
                : message);
      }
    };
  }

  private boolean isPremature(AppendEntriesRequestProto append) {
    RaftServer.Division member =
        divisions.apply(RaftGroupId.valueOf(append.getServerRequest().getRaftGroupId().getId()));
    return member != null
        && member.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
        && member.getRaftConf().getPeer(member.getId()) == null
        && !adds(append, member);
  }

  /** Waiting for the next request would be too late: the next election may need this vote. */
  private static boolean adds(AppendEntriesRequestProto append, RaftServer.Division member) {
    return append.getEntriesList().stream()
            .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
            .anyMatch(peer -> peer.getId().equals(member.getId().toByteString()))
        && (!append.hasPreviousLog()
            || member.getRaftLog().contains(TermIndex.valueOf(append.getPreviousLog())));
  }
}
