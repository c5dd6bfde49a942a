package io.silkkv.node.serve.rpc.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.silkkv.node.cluster.map.LeaderHints;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.Outbox;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The forwarded calls to one other node: a gRPC stream that is opened when the first call needs it,
 * and again after it broke. A call that was still queued here when it was taken back was certainly
 * not applied; one that was sent may have been. Thread-safe.
 */
final class PeerStream implements AutoCloseable {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The pulse finds a lost node sooner, but it does not pass the port of these calls. */
  private static final long SILENT_AFTER_NANOS = 500 * NANOS_PER_MILLI;

  /** Limits the calls of a message: the peer sends no reply until it has handled them all. */
  private static final int MIN_CALL_BYTES = Limits.PACKED_BYTES / 128;

  private final String peerNode;
  private final Supplier<Channel> channel;
  private final LeaderHints leaders;
  private final ShardLocator locator;
  private final EventLoops threads;
  private final LongSupplier nanoTime;
  private final AtomicLong lastCallId = new AtomicLong();

  /** Written under the monitor. */
  private volatile @Nullable Connection current;

  /**
   * When the first call since the last reply came; null without one. It outlasts a connection,
   * since a new one proves nothing. A race only costs a probe.
   */
  private volatile @Nullable Long owesSinceNanos;

  @GuardedBy("this")
  private boolean closed;

  PeerStream(
      String peerNode,
      Supplier<Channel> channel,
      LeaderHints leaders,
      ShardLocator locator,
      EventLoops threads,
      LongSupplier nanoTime) {
    this.peerNode = peerNode;
    this.channel = channel;
    this.leaders = leaders;
    this.locator = locator;
    this.threads = threads;
    this.nanoTime = nanoTime;
  }

  /**
   * Sends an admitted call; its answer arrives at the call.
   *
   * @param shard whose leader this node is believed to be; null when it is asked for something else
   */
  void send(PendingCall call, @Nullable Shard shard) {
    long millisLeft = (call.deadlineNanos() - nanoTime.getAsLong()) / NANOS_PER_MILLI;
    if (millisLeft <= 0) {
      call.fail(CallErrors.deadlineAlreadyPassed());
      return;
    }
    long id = lastCallId.incrementAndGet();
    int timeout = (int) Math.min(millisLeft, Integer.MAX_VALUE);
    Forwarded forwarded = new Forwarded(id, call, shard, message(call, id, timeout));
    Connection connection = connection();
    if (connection == null) {
      forwarded.lost("this node is stopping");
    } else {
      connection.send(forwarded);
    }
  }

  /** Whether the node owes an answer, and has sent none at all for a while. */
  boolean isSilent() {
    return isSilentFor(SILENT_AFTER_NANOS);
  }

  /** Whether it has also had the time to answer a probe that its silence caused. */
  boolean isUnreachable() {
    return isSilentFor(2 * SILENT_AFTER_NANOS);
  }

  boolean isSilentFor(long nanos) {
    Long since = owesSinceNanos;
    return since != null && nanoTime.getAsLong() - since > nanos;
  }

  /**
   * False if a probe would only pile up: here, because the connection takes no calls, or in the
   * socket of a node that stands still. Its answer to an earlier one will show that it is back.
   */
  boolean takesProbe() {
    Connection open = current;
    if (open == null) {
      return true;
    }
    boolean backedUp = !open.ready() && open.outbox.queuedBytes() > 0;
    return !backedUp && !(open.probed && isUnreachable());
  }

  /**
   * Takes back the calls in flight for the shards that pass a test, in the order in which they
   * came. The test is made once for each shard.
   *
   * @param lost whether it also takes back the calls without a shard
   */
  void recall(Predicate<Shard> hopeless, boolean lost) {
    Connection open = current;
    if (open == null) {
      return;
    }
    Map<Long, Boolean> verdicts = new HashMap<>();
    for (Forwarded each : new TreeMap<>(open.pending).values()) {
      Shard shard = each.shard;
      if ((shard == null
              ? lost
              : verdicts.computeIfAbsent(shard.shardId(), _ -> hopeless.test(shard)))
          && open.pending.remove(each.id) != null) {
        each.takeBack("it does not answer");
      }
    }
  }

  /** Whether any call is in flight. */
  boolean isAwaited() {
    Connection open = current;
    return open != null && !open.pending.isEmpty();
  }

  private synchronized @Nullable Connection connection() {
    if (closed) {
      return null;
    }
    Connection open = current;
    if (open == null) {
      open = new Connection();
      open.start();
      // Only now, because the methods of a stream throw until it has started.
      current = open.broken ? null : open;
    }
    return open;
  }

  private synchronized void forget(Connection broken) {
    if (current == broken) {
      current = null;
    }
  }

  @Override
  public void close() {
    Connection open;
    synchronized (this) {
      closed = true;
      open = current;
      current = null;
    }
    if (open != null) {
      open.stop();
    }
  }

  /** The call as the other node gets it: one hop further, with the time that is left. */
  private static StreamCall message(PendingCall pending, long id, int timeoutMillis) {
    RequestHeader header =
        pending.header().toBuilder()
            .setHops(pending.header().getHops() + 1)
            .setTimeoutMillis(timeoutMillis)
            .build();
    return StreamCalls.withHeader(pending.call(), header).setCallId(id).build();
  }

  /** A call on its way. */
  private final class Forwarded {
    private final long id;
    private final PendingCall call;
    private final @Nullable Shard shard;
    private final StreamCall message;

    /** By the sender before the bytes leave, or by who takes the call back; the first wins. */
    private final AtomicBoolean claimed = new AtomicBoolean();

    Forwarded(long id, PendingCall call, @Nullable Shard shard, StreamCall message) {
      this.id = id;
      this.call = call;
      this.shard = shard;
      this.message = message;
    }

    void answer(StreamReply reply) {
      StreamReply.Builder answer = reply.toBuilder();
      if (shard != null) {
        ErrorDetail error = reply.getError();
        String named = reply.hasError() ? error.getLeaderNodeId() : reply.getLeaderNodeId();
        boolean stops = error.getReason() == Reason.SHUTTING_DOWN;
        if (!named.isEmpty()) {
          leaders.learn(shard.groupNumber(), named);
        } else if (!reply.hasError()) {
          answer.setLeaderNodeId(peerNode);
        } else if (stops || error.getReason() == Reason.NO_LEADER) {
          // It may be cut off from the rest of its group.
          leaders.passOver(shard, peerNode);
        }
        boolean astray =
            error.getReason() == Reason.NO_LEADER || error.getReason() == Reason.TOO_MANY_HOPS;
        if (error.getApplied() == Applied.NEVER
            && (stops || (astray && successor(shard) != null))) {
          locator.awaitLeader(call, shard.shardId(), error);
          return;
        }
      }
      call.answer(answer);
    }

    /** The leader that the replica here follows, if that is another one than was asked. */
    private @Nullable String successor(Shard asked) {
      String leader = leaders.knows(asked) ? leaders.leaderOf(asked) : null;
      return peerNode.equals(leader) ? null : leader;
    }

    void lost(String why) {
      if (shard != null) {
        leaders.passOver(shard, peerNode);
      }
      takeBack(why);
    }

    /**
     * Routes the call again if it cannot have changed anything. Only its caller may repeat a write
     * that has left: it counts the copies that may still arrive.
     */
    void takeBack(String why) {
      boolean unsent = claimed.compareAndSet(false, true);
      if (shard != null && (unsent || !(call.isWrite() || message.hasPin()))) {
        long shardId = shard.shardId();
        locator.awaitLeader(call, shardId, CallErrors.peerNotReached(shardId, peerNode, why));
        return;
      }
      String leader = shard == null ? null : successor(shard);
      call.answer(
          StreamReply.newBuilder()
              .setError(CallErrors.peerGone(peerNode, call.unknownOutcome(), why))
              .setLeaderNodeId(leader == null ? "" : leader));
    }
  }

  /** One gRPC stream, from its opening until it breaks. */
  private final class Connection
      implements ClientResponseObserver<StreamRequest, StreamResponse>,
          Outbox.Transport<Forwarded> {
    private final Map<Long, Forwarded> pending = new ConcurrentHashMap<>();
    private final Outbox<Forwarded> outbox =
        new Outbox<>(
            threads.current(),
            this,
            forwarded -> Math.max(MIN_CALL_BYTES, forwarded.message.getSerializedSize()),
            Limits.PACKED_BYTES,
            Limits.ALONE_BYTES);

    private volatile @Nullable ClientCallStreamObserver<StreamRequest> requests;
    private volatile boolean broken;

    /** Whether a read index call has left since the last reply. A race only costs a probe. */
    private volatile boolean probed;

    void start() {
      try {
        // Not in the context of the call that happens to open it, whose end would cancel it.
        Context.ROOT.run(() -> KvGrpc.newStub(channel.get()).stream(this));
      } catch (RuntimeException e) {
        // The node left the shard map, or this node is stopping.
        lose(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<StreamRequest> stream) {
      requests = stream;
      stream.setOnReadyHandler(outbox::wake);
    }

    void send(Forwarded forwarded) {
      // The outbox keeps a call beyond its deadline while the other node does not read.
      if (!forwarded.call.hold()) {
        return;
      }
      if (owesSinceNanos == null) {
        owesSinceNanos = nanoTime.getAsLong();
      }
      pending.put(forwarded.id, forwarded);
      forwarded.call.onAnswered(() -> pending.remove(forwarded.id));
      outbox.add(forwarded);
      if (broken) {
        // The stream broke while the call was added: whoever removes it answers it.
        loseAll("the connection ended");
      }
    }

    @Override
    public boolean ready() {
      ClientCallStreamObserver<StreamRequest> stream = requests;
      return broken || (stream != null && stream.isReady());
    }

    @Override
    public void send(List<Forwarded> items) {
      ClientCallStreamObserver<StreamRequest> stream = requests;
      StreamRequest.Builder message = StreamRequest.newBuilder();
      for (Forwarded item : items) {
        item.call.letGo();
        if (!broken && !item.call.isAnswered() && item.claimed.compareAndSet(false, true)) {
          if (item.message.hasReadIndex()) {
            probed = true;
          }
          message.addCalls(item.message);
        }
      }
      if (stream == null || message.getCallsCount() == 0) {
        return;
      }
      try {
        stream.onNext(message.build());
      } catch (RuntimeException e) {
        // The stream ended meanwhile; gRPC reports it through onError as well.
        lose(KvErrors.fromStatus(e).getMessage());
      }
    }

    @Override
    public void onNext(StreamResponse response) {
      owesSinceNanos = null;
      probed = false;
      for (StreamReply reply : response.getRepliesList()) {
        Forwarded forwarded = pending.remove(reply.getCallId());
        if (forwarded != null) {
          forwarded.answer(reply);
        }
      }
    }

    @Override
    public void onError(Throwable failure) {
      lose(KvErrors.fromStatus(failure).getMessage());
    }

    @Override
    public void onCompleted() {
      lose("it ended the connection");
    }

    void stop() {
      ClientCallStreamObserver<StreamRequest> stream = requests;
      if (stream != null) {
        stream.cancel("this node is stopping", null);
      }
      lose("this node is stopping");
    }

    private void lose(String why) {
      broken = true;
      forget(this);
      loseAll(why);
      outbox.wake();
    }

    private void loseAll(String why) {
      for (Long id : List.copyOf(pending.keySet())) {
        Forwarded forwarded = pending.remove(id);
        if (forwarded != null) {
          forwarded.lost(why);
        }
      }
    }
  }
}
