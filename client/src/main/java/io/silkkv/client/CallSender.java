package io.silkkv.client;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import java.util.concurrent.TimeUnit;

/**
 * Routes a call to its shard and node, and sends an attempt of it. A call that cannot go yet waits
 * for the shard map, for a token of the {@link RetryBudget} or for a place in its {@link
 * CallWindow}, and is then routed anew. Confined to the I/O thread.
 */
final class CallSender {
  private final CallContext context;
  private final ActiveCalls calls;
  private final NodeSelector nodes;
  private long lastCallId;

  CallSender(CallContext context, ActiveCalls calls, NodeSelector nodes) {
    this.context = context;
    this.calls = calls;
    this.nodes = nodes;
  }

  /** Sends a call, for the first time or again, unless it has ended. */
  void dispatch(Operation<?> operation) {
    if (!calls.contains(operation)) {
      return;
    }
    ShardMap map = context.routes().map();
    if (operation.isObsolete()) {
      calls.finish(operation, () -> {});
    } else if (operation.deadlineNanos() - context.now() <= 0) {
      calls.expire(operation);
    } else if (map == null) {
      awaitFirstMap(operation);
    } else if (!calls.startParts(operation.split(map))) {
      send(operation, map);
    }
  }

  private void awaitFirstMap(Operation<?> operation) {
    ErrorDetail last = operation.lastFailure();
    if (last != null && Denials.isFinal(last)) {
      calls.refuse(operation, last);
    } else {
      context.loader().await(operation);
    }
  }

  private void send(Operation<?> operation, ShardMap map) {
    Shard shard = operation.target(map);
    CallWindow window = context.windows().of(operation, shard);
    if (operation instanceof WriteOperation<?> write
        && write.wasContended()
        && write.isTooLate(context.now(), window.latencyNanos(context.now()))) {
      calls.expire(operation);
      return;
    }
    if (!context.budget().admits(operation) || !context.windows().admits(window, operation)) {
      return;
    }
    if (operation instanceof WriteOperation<?> write && write.ticket() == null) {
      write.setTicket(context.sessions().open(shard));
    }
    Attempt attempt = attempt(operation, shard, nodes.choose(map, shard, operation), window);
    attempt.enterWindow();
    operation.begin(attempt);
    attempt.stream().send(attempt);
  }

  /** Repeats an attempt at another node. The two share a place in their window. */
  Attempt scout(Attempt quiet, NodeInfo other) {
    Operation<?> operation = quiet.operation();
    Attempt scout = attempt(operation, quiet.shard(), other, quiet.window());
    operation.beginScout(scout);
    scout.stream().send(scout);
    return scout;
  }

  private Attempt attempt(Operation<?> operation, Shard shard, NodeInfo node, CallWindow window) {
    ReadMode mode = operation.readMode();
    long now = context.now();
    String address = context.streams().allowedFor(context.routes().address(node));
    long timeout = context.liveness().timeoutNanos(operation, window, now);
    long millis = TimeUnit.NANOSECONDS.toMillis(Math.min(operation.deadlineNanos() - now, timeout));
    String leader = context.routes().leaderOf(shard);
    RequestHeader.Builder header =
        RequestHeader.newBuilder()
            .setTimeoutMillis((int) Math.max(1, millis))
            .setTraceId(operation.traceId())
            .setBackground(context.options().background() && !operation.isUrgent());
    if (operation.namesShard()) {
      header.setShardId(shard.shardId()).setEpoch(shard.epoch().toProto());
      // Only once: the leader may be out of this client's reach. A load balancer may lead to any
      // node.
      header.setRedirect(
          operation.attempts() == 0
              && node.nodeId().equals(leader)
              && address.equals(node.address()));
    }
    mode.writeTo(header);
    StreamCall.Builder call = StreamCall.newBuilder().setCallId(++lastCallId);
    operation.fill(call, header.build());
    StreamCall request = call.build();
    TrafficClass link =
        context.options().bulk().apart() ? TrafficClass.of(request) : TrafficClass.SHORT;
    NodeStream stream = context.streams().forCall(request, address, link);
    Attempt attempt = new Attempt(operation, shard, node.nodeId(), stream, request, window, now);
    boolean needsLeader = !mode.spreads() && operation.wantedNode() == null;
    attempt.expect(timeout, needsLeader ? leader : null);
    if (needsLeader
        && !node.nodeId().equals(leader)
        && context.routes().reachableLeader(shard) == null) {
      attempt.markFallback();
    }
    return attempt;
  }
}
