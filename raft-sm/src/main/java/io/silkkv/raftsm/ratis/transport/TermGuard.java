package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Takes each request that can change a replica's term, log or members through the group's {@link
 * TermGate}. Ratis checks the term under its lock, but appends and sets members after releasing it.
 * A thread that stalled there would overwrite what a later leader has committed.
 *
 * <p>A request that cannot enter ends its call, and the sender tries again. So a replica with a
 * stalled thread drops out of its group, as if the whole node had stalled. Thread-safe.
 */
final class TermGuard implements ServerInterceptor {
  /** An order to campaign ends the present term, and so shares the gate with nothing. */
  private static final long NO_TERM = -1;

  private static final String BUSY = "earlier requests still wait for this node's disk or CPU";

  private final Function<RaftGroupId, RaftServer.@Nullable Division> divisions;
  private final Consumer<RaftServer.Division> electionOmitted;
  private final Duration patience;
  private final ConcurrentMap<RaftGroupId, Replica> replicas = new ConcurrentHashMap<>();

  private record Replica(TermGate gate, MemberList members) {}

  /**
   * @param electionOmitted is told of an order to campaign after which no election runs
   * @param patience how long a request waits for those of another term
   */
  TermGuard(
      Function<RaftGroupId, RaftServer.@Nullable Division> divisions,
      Consumer<RaftServer.Division> electionOmitted,
      Duration patience) {
    this.electionOmitted = electionOmitted;
    this.divisions = divisions;
    this.patience = patience;
  }

  /** Whether no request of the group is being handled, and so none is blocked. */
  boolean isIdle(RaftGroupId group) {
    Replica replica = replicas.get(group);
    return replica == null || replica.gate().isIdle();
  }

  /** Null if the replica may become a candidate by itself. Call it under the division's lock. */
  @Nullable String obstacleToCampaign(RaftServer.Division division) {
    return isIdle(division.getMemberId().getGroupId())
        ? Campaigns.obstacle(division)
        : "this replica still handles a request";
  }

  /** The gate stays, because a request may outlast its group, and the group may come back. */
  private Replica replica(RaftGroupId group) {
    return replicas.computeIfAbsent(
        group, id -> new Replica(new TermGate(), new MemberList(() -> divisions.apply(id))));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new Guarded<>(call, next.startCall(call, headers));
  }

  /** The callbacks of a call run one after the other. */
  private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private boolean refused;

    /** A call with a single request reaches Ratis only with the half-close. */
    private Runnable atHalfClose = delegate()::onHalfClose;

    Guarded(ServerCall<Q, ?> call, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (refused) {
        return;
      }
      switch (message) {
        case AppendEntriesRequestProto append -> append(append, () -> super.onMessage(message));
        case InstallSnapshotRequestProto notice -> offer(notice);
        case RequestVoteRequestProto vote when !vote.getPreVote() -> {
          atHalfClose = () -> vote(vote);
          super.onMessage(message);
        }
        case StartLeaderElectionRequestProto order -> {
          atHalfClose = () -> campaign(group(order.getServerRequest()));
          super.onMessage(message);
        }
        default -> super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        atHalfClose.run();
      }
    }

    private void append(AppendEntriesRequestProto request, Runnable handler) {
      Replica replica = replica(group(request.getServerRequest()));
      boolean changes = request.getEntriesCount() > 0;
      within(
          replica,
          request.getLeaderTerm(),
          changes,
          changes ? () -> replica.members().append(request, handler) : handler);
    }

    @SuppressWarnings("unchecked") // Q is the type of the notice.
    private void offer(InstallSnapshotRequestProto notice) {
      Replica replica = replica(group(notice.getServerRequest()));
      within(
          replica,
          notice.getLeaderTerm(),
          true,
          () -> replica.members().offer(notice, passed -> super.onMessage((Q) passed)));
    }

    private void vote(RequestVoteRequestProto request) {
      Replica replica = replica(group(request.getServerRequest()));
      within(replica, request.getCandidateTerm(), false, super::onHalfClose);
    }

    private void campaign(RaftGroupId group) {
      within(
          replica(group),
          NO_TERM,
          true,
          () -> {
            RaftServer.Division division = divisions.apply(group);
            String obstacle = division == null ? null : Campaigns.obstacle(division);
            if (obstacle != null) {
              refuse(obstacle);
              return;
            }
            super.onHalfClose();
            if (division != null && Campaigns.thread(division) == null) {
              electionOmitted.accept(division);
            }
          });
    }

    private void within(Replica replica, long term, boolean changes, Runnable handler) {
      if (!replica.gate().enter(term, changes, patience)) {
        refuse(BUSY);
        return;
      }
      try {
        handler.run();
      } finally {
        replica.gate().leave(changes);
      }
    }

    private void refuse(String reason) {
      refused = true;
      call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
    }
  }

  private static RaftGroupId group(RaftRpcRequestProto request) {
    return RaftGroupId.valueOf(request.getRaftGroupId().getId());
  }
}
