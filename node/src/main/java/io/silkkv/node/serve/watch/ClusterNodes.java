package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.group.LossTerms;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.HistoryGrpc;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.KeepHistoryRequest;
import io.silkkv.v1.KeepHistoryResponse;
import io.silkkv.v1.ReadHistoryRequest;
import io.silkkv.v1.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The real {@link WatchCluster}: this node directly, the others through {@code silkkv.v1.History}.
 */
final class ClusterNodes implements WatchCluster {
  /** A read waits for a second by itself. */
  private static final int CALL_SECONDS = 3;

  private static final long LOCK_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WatchService.Node node;
  private final LocalHistory local;
  private final Duration lease;
  private final Executor loop;
  private final ScheduledExecutorService timer;
  private final LongSupplier nanoTime;

  /**
   * The calls to other nodes, each with the test of whether it waits in vain. One for each feed,
   * and for each replica of a shard that is being marked. Watch thread only.
   */
  private final Map<ClientCall<?, ?>, BooleanSupplier> underWay = new LinkedHashMap<>();

  /**
   * @param lease how long a shard is recorded after it was asked to
   */
  ClusterNodes(
      WatchService.Node node,
      LocalHistory local,
      Duration lease,
      Executor loop,
      ScheduledExecutorService timer,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.timer = timer;
    this.node = node;
    this.local = local;
    this.lease = lease;
    this.loop = loop;
  }

  @Override
  public String self() {
    return node.id();
  }

  @Override
  public ShardMap map() {
    return node.maps().map();
  }

  @Override
  public boolean hasMap() {
    return node.maps().usable();
  }

  @Override
  public void refreshMap() {
    node.refreshMap().run();
  }

  @Override
  public boolean isSuspected(String nodeId) {
    NodeInfo other = map().findNode(nodeId);
    return other != null && node.server().pulse().liveness(other.peerId()) == Liveness.SUSPECT;
  }

  /** Ends the calls that wait for a lost node, so that their watches try another. */
  void tick() {
    List<ClientCall<?, ?>> hopeless = new ArrayList<>();
    underWay.forEach((call, inVain) -> {
      if (inVain.getAsBoolean()) {
        hopeless.add(call);
      }
    });
    for (ClientCall<?, ?> call : hopeless) {
      underWay.remove(call);
      call.cancel("the node's pulse is lost", null);
    }
  }

  @Override
  public CompletableFuture<HistoryPage> read(String nodeId, long shardId, long after) {
    // A suspect is asked last, and then gets its time: only its Raft port may be out of reach.
    boolean wasSuspected = isSuspected(nodeId);
    return nodeId.equals(self())
        ? local.read(shardId, after).thenApply(page -> withLoss(page, shardId))
        : call(
            nodeId,
            TrafficClass.BULK,
            HistoryGrpc.getReadMethod(),
            ReadHistoryRequest.newBuilder().setShardId(shardId).setAfter(after).build(),
            () -> !wasSuspected && isSuspected(nodeId));
  }

  /** After the read: a replica has a loss's term before it has any record that follows the loss. */
  private HistoryPage withLoss(HistoryPage page, long shardId) {
    ShardReplica replica = node.server().replica(shardId);
    String loss = replica == null ? "" : acceptedLoss(replica);
    return loss.isEmpty() ? page : page.toBuilder().setAcceptedLoss(loss).build();
  }

  private static String acceptedLoss(ShardReplica replica) {
    return LossTerms.lastLoss(replica.group().number(), replica.group().term()).orElse("");
  }

  @Override
  public CompletableFuture<KeepHistoryResponse> keep(Shard shard, @Nullable WatchedKeys opening) {
    String leader = leaderOf(shard);
    return ask(shard, leader, opening)
        .exceptionallyCompose(failure -> {
          String next = leaderOf(shard);
          return next == null || next.equals(leader)
              ? CompletableFuture.failedFuture(failure)
              : ask(shard, next, opening);
        });
  }

  /** The peer that the replica here follows; null if there is none. */
  private @Nullable String leaderOf(Shard shard) {
    ShardReplica own = node.server().replica(shard.shardId());
    return own == null ? null : own.leaderPeerId();
  }

  private CompletableFuture<KeepHistoryResponse> ask(
      Shard shard, @Nullable String leader, @Nullable WatchedKeys opening) {
    KeepHistoryRequest.Builder wanted = KeepHistoryRequest.newBuilder().setShardId(shard.shardId());
    if (opening != null) {
      wanted.getOpeningBuilder().setStart(opening.start()).setEnd(opening.end());
    }
    KeepHistoryRequest request = wanted.build();
    List<ReplicaRef> replicas = shard.replicas();
    List<ReplicaRef> leading =
        replicas.stream().filter(each -> each.peerId().equals(leader)).toList();
    // All at once, because one may be silent. Those that do not lead refuse.
    List<ReplicaRef> asked = leading.isEmpty() ? replicas : leading;
    CompletableFuture<KeepHistoryResponse> first = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(asked.size());
    long patientUntil = nanoTime.getAsLong() + node.server().pulse().limit().toNanos();
    for (ReplicaRef replica : asked) {
      BooleanSupplier inVain =
          () ->
              isSuspected(replica.nodeId())
                  && (!Objects.equals(leader, leaderOf(shard))
                      || nanoTime.getAsLong() - patientUntil >= 0);
      var answer =
          replica.nodeId().equals(self())
              ? keepHere(request)
              : call(
                  replica.nodeId(),
                  TrafficClass.SHORT,
                  HistoryGrpc.getKeepMethod(),
                  request,
                  inVain);
      var _ =
          answer.whenCompleteAsync(
              (kept, failure) -> {
                if (failure == null) {
                  first.complete(kept);
                } else if (left.decrementAndGet() == 0
                    || KvErrors.fromStatus(failure).getReason() == Reason.CONFLICT) {
                  first.completeExceptionally(failure);
                }
              },
              loop);
    }
    return first;
  }

  /** For any thread; completes on any. */
  CompletableFuture<KeepHistoryResponse> keepHere(KeepHistoryRequest request) {
    long shardId = request.getShardId();
    ShardReplica replica = node.server().replica(shardId);
    if (replica == null || shardId == ShardMap.META_SHARD_ID) {
      return CompletableFuture.failedFuture(notHere(shardId));
    }
    var kept =
        mark(replica)
            .thenCompose(first -> {
              List<Held> locks = locksOn(replica, request);
              return locks.isEmpty()
                  ? CompletableFuture.completedFuture(first)
                  : node.locks()
                      .await(locks, LOCK_WAIT_NANOS)
                      .thenCompose(ended -> ended ? mark(replica) : locked(replica, request));
            });
    return Threads.within(Duration.ofSeconds(CALL_SECONDS), kept, timer);
  }

  private static List<Held> locksOn(ShardReplica replica, KeepHistoryRequest request) {
    return request.hasOpening()
        ? replica.locks().heldAgainst(reading(request.getOpening()))
        : List.of();
  }

  private CompletableFuture<KeepHistoryResponse> locked(
      ShardReplica replica, KeepHistoryRequest request) {
    String why = node.locks().report().describe(replica.shardId(), locksOn(replica, request));
    return CompletableFuture.failedFuture(
        KvErrors.toStatus(KvErrors.refused(Reason.CONFLICT, why + "; retry later")));
  }

  private static Access reading(KeepHistoryRequest.Keys keys) {
    ByteString end = keys.getEnd().isEmpty() ? Limits.BEHIND_ALL_KEYS : keys.getEnd();
    return Access.reading(Slice.wrap(keys.getStart().toByteArray()), Slice.wrap(end.toByteArray()));
  }

  private CompletableFuture<KeepHistoryResponse> mark(ShardReplica replica) {
    return replica
        .propose(Command.watching(lease.toMillis()))
        .thenApply(result -> {
          if (!(result instanceof CommandResult.Applied applied)) {
            throw notHere(replica.shardId());
          }
          Slice end = Objects.requireNonNullElse(replica.end(), Slice.EMPTY);
          return KeepHistoryResponse.newBuilder()
              .setSequence(applied.version())
              .setAcceptedLoss(acceptedLoss(replica))
              .setEnd(ByteString.copyFrom(end.toByteBuffer()))
              .build();
        });
  }

  private RuntimeException notHere(long shardId) {
    return new IllegalStateException("node " + self() + " cannot record shard " + shardId);
  }

  private <Q, R> CompletableFuture<R> call(
      String nodeId,
      TrafficClass link,
      MethodDescriptor<Q, R> method,
      Q request,
      BooleanSupplier inVain) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    Channel channel;
    try {
      channel = node.channels().channel(nodeId, link);
    } catch (IllegalArgumentException | IllegalStateException gone) {
      return CompletableFuture.failedFuture(gone);
    }
    // A record is as large as all that one log entry has changed.
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .withMaxInboundMessageSize(Integer.MAX_VALUE);
    ClientCall<Q, R> call = channel.newCall(method, options);
    underWay.put(call, inVain);
    var _ = answer.whenComplete((reply, failure) -> underWay.remove(call));
    ClientCalls.asyncUnaryCall(
        call,
        request,
        new StreamObserver<R>() {
          @Override
          public void onNext(R reply) {
            loop.execute(() -> answer.complete(reply));
          }

          @Override
          public void onError(Throwable failure) {
            loop.execute(() -> answer.completeExceptionally(failure));
          }

          @Override
          public void onCompleted() {
            // The reply came in onNext.
          }
        });
    return answer;
  }
}
