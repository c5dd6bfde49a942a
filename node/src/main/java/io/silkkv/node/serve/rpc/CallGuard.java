package io.silkkv.node.serve.rpc;

import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.serve.access.Confinement;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the calls that arrive from one caller, counts them against the limits of its roles, and
 * binds their sessions and views to its user. Their errors lose the keys that it may not see. What
 * a node forwards was checked and bound where it arrived. Thread-safe.
 *
 * @param caller null in a server without access control
 */
record CallGuard(
    @Nullable Principal caller, PinnedViews views, Supplier<ShardMap> map, Limits limits) {
  /** Why a call, as it arrived, is not served; null when it is. */
  @Nullable ErrorDetail refusal(StreamCall call) {
    if (caller == null) {
      return null;
    }
    RequestHeader header = StreamCalls.header(call);
    ErrorDetail refusal = caller.refusal(call, header);
    if (refusal == null) {
      refusal = foreignView(caller, call, header);
    }
    Priority priority = Priority.of(call, header);
    if (refusal != null || !priority.isClientLoad()) {
      return refusal;
    }
    return priority == Priority.RENEWAL ? caller.admitRenewal(call) : caller.admit(call);
  }

  private @Nullable ErrorDetail foreignView(
      Principal asking, StreamCall call, RequestHeader header) {
    long view = StreamCalls.view(call).getId();
    if (view == 0) {
      return null;
    }
    String user = asking.name().isEmpty() ? header.getUser() : asking.name();
    return views.belongsToAnother(view, user)
        ? asking.deny("permission denied: the view does not belong to user " + user)
        : null;
  }

  /** A call's error as its caller may see it. */
  ErrorDetail masked(ErrorDetail error, StreamCall call) {
    Confinement confinement = caller == null ? null : caller.confinement();
    return confinement == null ? error : confinement.masked(error, call, map.get());
  }

  /**
   * Whether a call was refused although it knows its shard's epoch. Its user's map then has
   * placeholders from before a grant, and the client will not replace that version of the map.
   */
  boolean followedAPlaceholder(RequestHeader header, ErrorDetail error) {
    return error.getReason() == Reason.STALE_EPOCH
        && caller != null
        && !caller.name().isEmpty()
        && knowsItsEpoch(header, error, map.get());
  }

  /** The refusal may know of a split that the map lacks. Its own shards then mend the route. */
  static boolean knowsItsEpoch(RequestHeader header, ErrorDetail refusal, ShardMap map) {
    Shard named = map.byId(header.getShardId());
    return named != null
        && named.epoch().toProto().equals(header.getEpoch())
        && refusal.getCurrentShardsList().stream()
            .filter(shard -> shard.getShardId() == header.getShardId())
            .allMatch(shard -> shard.getEpoch().equals(header.getEpoch()));
  }

  /** Counts a reply against the limits of the caller's roles. */
  void charge(StreamReply reply) {
    if (caller != null && !reply.hasError()) {
      caller.charge(reply);
    }
  }

  /** The call as it is served or forwarded. After {@link #refusal}, which settles who calls. */
  StreamCall bind(StreamCall call) {
    String user = caller == null ? "" : caller.name();
    if (caller == null || user.isEmpty()) {
      return call;
    }
    StreamCall bound = bind(call, user);
    return caller.isBackground()
            && Priority.of(call, StreamCalls.header(call)) == Priority.FOREGROUND
        ? StreamCalls.withHeader(
                bound, StreamCalls.header(bound).toBuilder().setBackground(true).build())
            .build()
        : bound;
  }

  private StreamCall bind(StreamCall call, String user) {
    return switch (call.getCallCase()) {
      case WRITE -> call.toBuilder().setWrite(bind(call.getWrite(), user)).build();
      case COMMIT -> call.toBuilder().setCommit(bind(call.getCommit(), user)).build();
      case SCAN, OPEN_VIEW, RELEASE_VIEW -> naming(call, user);
      case BATCH_GET ->
          call.getBatchGet().hasView() || call.getBatchGet().getOpenView()
              ? naming(call, user)
              : call;
      case GET, SNAPSHOT_GET, ESTIMATE, PART, PIN, READ_INDEX, CALL_NOT_SET -> call;
    };
  }

  private WriteRequest.Builder bind(WriteRequest write, String user) {
    WriteRequest.Builder bound = write.toBuilder();
    if (write.hasSession()) {
      Session session = write.getSession();
      bound.setSession(
          session.toBuilder().setClientId(Principal.sessionId(user, session.getClientId())));
    }
    if (write.hasCloseSession()) {
      CloseSession close = write.getCloseSession();
      bound.setCloseSession(
          close.toBuilder().setClientId(Principal.sessionId(user, close.getClientId())));
    }
    Confinement confinement = caller == null ? null : caller.confinement();
    if (confinement != null) {
      confinement.confine(bound, write, map.get(), limits);
    }
    return bound;
  }

  private static StreamCall naming(StreamCall call, String user) {
    RequestHeader header = StreamCalls.header(call).toBuilder().setUser(user).build();
    return StreamCalls.withHeader(call, header).build();
  }
}
