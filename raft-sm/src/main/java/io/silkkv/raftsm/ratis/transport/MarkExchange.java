package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.rollback.Mark;
import io.silkkv.raftsm.rollback.RollbackDetector;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link RollbackDetector} to the calls between Raft ports. The first message in each
 * direction of a call carries the sender's marks. So each vote has them, and a stream of entries
 * pays for them once. That suffices, because no connection outlives the rollback of one of its
 * ends. Ratis skips the field, and so does a release without marks. Thread-safe.
 *
 * <pre>
 * field 1001 of the requests and replies of requestVote and appendEntries = the bytes of {@link Mark}
 * </pre>
 */
public final class MarkExchange implements ServerInterceptor, ClientInterceptor {
  private static final int FIELD = 1001;
  private static final String VOTES =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();
  private static final Status STARTING =
      Status.UNAVAILABLE.withDescription("this node has not started all its groups");
  private static final Status BANNED =
      Status.UNAVAILABLE.withDescription(
          "this replica lost a part of its log and waits until it has caught up");
  private static final Status DIVERGED =
      Status.UNAVAILABLE.withDescription(
          "this follower has committed entries that its leader lacks");

  private volatile @Nullable RollbackDetector detector;

  /** Call it before the server starts. Without a detector, calls pass unchanged. */
  public void serve(RollbackDetector rollbacks) {
    detector = rollbacks;
  }

  private static boolean carriesMarks(MethodDescriptor<?, ?> method) {
    return QuickAppends.appends(method) || method.getFullMethodName().equals(VOTES);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    RollbackDetector rollbacks = detector;
    if (rollbacks == null || !carriesMarks(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    }
    Incoming<Q, R> incoming = new Incoming<>(call, rollbacks);
    return new SimpleForwardingServerCallListener<>(next.startCall(incoming, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q message) {
        if (refused) {
          return;
        }
        Status refusal = incoming.refusal(message);
        refused = refusal != null;
        if (refusal == null) {
          super.onMessage(message);
        } else {
          call.close(refusal, new Metadata());
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  /** The side of a voter or follower. Requests do not overlap, nor do replies. */
  private static final class Incoming<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final RollbackDetector rollbacks;
    private volatile @Nullable Ends ends;
    private boolean told;

    /** The index of the entry that the leader must have. */
    private volatile long required = Long.MAX_VALUE;

    /** The leader has it. A stream has one leader, so nothing is left to check. */
    private volatile boolean matched;

    Incoming(ServerCall<Q, R> call, RollbackDetector rollbacks) {
      super(call);
      this.rollbacks = rollbacks;
    }

    /** Null if the request may pass. */
    @Nullable Status refusal(Q request) {
      if (matched) {
        return null;
      }
      Ends known = ends;
      if (known == null) {
        known = Ends.of(request);
        ends = known;
        if (!rollbacks.hear(known.caller(), known.group(), marksIn(request))) {
          return STARTING;
        }
      }
      return switch (request) {
        case AppendEntriesRequestProto append -> diverges(known, append) ? DIVERGED : null;
        case RequestVoteRequestProto _ -> rollbacks.mayElect(known.group()) ? null : BANNED;
        default -> null;
      };
    }

    private boolean diverges(Ends known, AppendEntriesRequestProto append) {
      Position committed = rollbacks.requiredOf(append.getLeaderTerm(), known.group());
      if (committed == null) {
        return false;
      }
      if (contradicts(append, committed)) {
        rollbacks.leaderLacks(known.caller(), known.group(), committed);
        return true;
      }
      required = Math.min(required, committed.index());
      return false;
    }

    @SuppressWarnings("unchecked") // R is the type that was tested for.
    @Override
    public void sendMessage(R message) {
      R sent = message;
      if (message instanceof AppendEntriesReplyProto reply) {
        if (reply.getIsHearbeat()) {
          sent = (R) withDurableCommit(reply);
        } else if (!matched) {
          matched = reply.getMatchIndex() >= Math.max(0, required);
        }
      }
      if (!told) {
        told = true;
        Ends known = Objects.requireNonNull(ends);
        sent = withMarks(sent, rollbacks.marksFor(known.caller(), known.group()));
      }
      super.sendMessage(sent);
    }

    /** To a heartbeat, Ratis may answer with a commit index whose entry it has not synced yet. */
    private AppendEntriesReplyProto withDurableCommit(AppendEntriesReplyProto reply) {
      long held = rollbacks.heldIndex(Objects.requireNonNull(ends).group());
      return reply.getFollowerCommit() <= held
          ? reply
          : reply.toBuilder().setFollowerCommit(held).build();
    }
  }

  /**
   * Whether a request shows that its leader's log lacks an entry. Terms never fall along a log. A
   * leader that lacks the entry is refused until it goes back far enough to show it.
   */
  private static boolean contradicts(AppendEntriesRequestProto append, Position entry) {
    // Not at the entry itself: a leader that has purged it may know only the term of the next.
    if (append.hasPreviousLog()
        && append.getPreviousLog().getIndex() < entry.index()
        && append.getPreviousLog().getTerm() > entry.term()) {
      return true;
    }
    for (LogEntryProto sent : append.getEntriesList()) {
      if ((sent.getIndex() <= entry.index() && sent.getTerm() > entry.term())
          || (sent.getIndex() >= entry.index() && sent.getTerm() < entry.term())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    RollbackDetector rollbacks = detector;
    ClientCall<Q, R> call = next.newCall(method, options);
    return rollbacks == null || !carriesMarks(method) ? call : new Outgoing<>(call, rollbacks);
  }

  /** The side of a candidate or leader. */
  private static final class Outgoing<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final RollbackDetector rollbacks;
    private volatile @Nullable Ends ends;

    Outgoing(ClientCall<Q, R> call, RollbackDetector rollbacks) {
      super(call);
      this.rollbacks = rollbacks;
    }

    @Override
    public void sendMessage(Q request) {
      if (ends != null) {
        super.sendMessage(request);
        return;
      }
      Ends first = Ends.of(request);
      ends = first;
      super.sendMessage(withMarks(request, rollbacks.marksFor(first.callee(), first.group())));
    }

    @Override
    public void start(Listener<R> caller, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(caller) {
            private boolean heard;

            @Override
            public void onMessage(R reply) {
              if (!heard) {
                hear(reply);
                heard = true;
              }
              super.onMessage(reply);
            }
          },
          headers);
    }

    /** Throws if the reply must not count. gRPC then ends the call. */
    private void hear(R reply) {
      Ends known = ends;
      if (known == null || !rollbacks.hear(known.callee(), known.group(), marksIn(reply))) {
        throw STARTING.asRuntimeException();
      }
      if (!rollbacks.mayElect(known.group())) {
        throw BANNED.asRuntimeException();
      }
    }
  }

  /** Between which peers a call goes, and for which group. */
  private record Ends(String caller, String callee, long group) {
    static Ends of(Object request) {
      RaftRpcRequestProto header =
          request instanceof AppendEntriesRequestProto append
              ? append.getServerRequest()
              : ((RequestVoteRequestProto) request).getServerRequest();
      return new Ends(
          header.getRequestorId().toStringUtf8(),
          header.getReplyId().toStringUtf8(),
          RaftGroupId.valueOf(header.getRaftGroupId().getId()).getUuid().getLeastSignificantBits());
    }
  }

  @SuppressWarnings("unchecked") // A changed copy has the type of its original.
  private static <M> M withMarks(M message, List<Mark> marks) {
    var field =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(Mark.encode(marks)))
            .build();
    var fields = UnknownFieldSet.newBuilder().addField(FIELD, field).build();
    return (M) ((Message) message).toBuilder().mergeUnknownFields(fields).build();
  }

  private static List<Mark> marksIn(Object message) {
    return ((Message) message)
        .getUnknownFields().getField(FIELD).getLengthDelimitedList().stream()
            .flatMap(bytes -> Mark.decode(bytes.toByteArray()).stream())
            .toList();
  }
}
