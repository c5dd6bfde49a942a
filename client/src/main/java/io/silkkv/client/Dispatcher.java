package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Link;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Brings calls from their start to their outcome: route, send, give up. {@link Retries} decides
 * what follows a failed attempt. Deadlines and attempts that take too long are found by a tick
 * every ten milliseconds while calls are in flight, which is cheaper than a timer per call; so a
 * call may end up to one tick after its deadline.
 *
 * <p>Each of the {@link IoThreads} has one, which is confined to it.
 */
final class Dispatcher implements NodeStream.Replies, WriteOrder.Calls, Retries.Calls {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** How long the client tries to close a session. */
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClientLoop loop;
  private final ClientRuntime runtime;
  private final ClientOptions options;
  private final InFlightLimit limit;
  private final RetryPolicy retryPolicy;
  private final WriteSessions sessions;
  private final NodeStreams streams;
  private final RouteCache routes;
  private final MapLoader loader;
  private final NodeChoice nodes;
  private final Probes probes;
  private final Liveness liveness;
  private final CallWindows windows;
  private final RetryBudget budget;
  private final Hedges hedges;
  private final WatchStreams watches;
  private final IoThreads threads;
  private final WriteOrder order;
  private final Retries retries;
  private final Set<Operation<?>> active = new LinkedHashSet<>();
  private boolean ticking;
  private boolean closed;
  private long lastCallId;

  Dispatcher(
      ClientLoop loop,
      ClientRuntime runtime,
      ClientOptions options,
      InFlightLimit limit,
      IoThreads threads) {
    this.threads = threads;
    this.loop = loop;
    this.runtime = runtime;
    this.options = options;
    this.limit = limit;
    this.retryPolicy = new RetryPolicy(runtime.random());
    this.sessions = new WriteSessions(runtime.sessionIds(), this::closeSession);
    this.streams =
        new NodeStreams(
            this::open,
            options.endpointsOnly() ? options.endpoints() : List.of(),
            loop,
            runtime.nanoTime());
    this.routes = new RouteCache(options.endpoints(), streams, sessions::retain);
    this.loader =
        new MapLoader(
            options.endpoints(),
            routes,
            streams,
            loop,
            runtime.nanoTime(),
            retryPolicy,
            this::dispatch);
    this.nodes = new NodeChoice(routes, streams, runtime.nanoTime());
    this.probes = new Probes(streams, routes, loader, loop, runtime.nanoTime());
    this.liveness = new Liveness(options, streams, routes, loader);
    this.windows =
        new CallWindows(options.attemptNanos(), loop, runtime.nanoTime(), this::dispatch);
    this.budget =
        new RetryBudget(options.maxInFlightCalls(), options.hedgePercent(), runtime.nanoTime());
    this.watches =
        new WatchStreams(
            loop,
            routes,
            loader,
            streams,
            retryPolicy,
            options.endpoints(),
            runtime.random().nextInt());
    this.order = new WriteOrder(this, loop);
    this.retries = new Retries(this, loop, routes, loader, sessions, retryPolicy);
    this.hedges =
        new Hedges(
            options.hedgePercent() > 0,
            budget,
            nodes,
            runtime.nanoTime(),
            loop::schedule,
            this::hedge);
  }

  @Nullable ShardMap map() {
    return routes.map();
  }

  /** See {@link MapLoader#load}. */
  CompletableFuture<Void> loadMap() {
    return loader.load();
  }

  ClientLoop loop() {
    return loop;
  }

  /** Only that of the main thread is in use. */
  WriteOrder order() {
    return order;
  }

  WatchStreams watches() {
    return watches;
  }

  /** Takes over a call whose room the caller acquired. */
  void start(Operation<?> operation) {
    active.add(operation);
    if (closed) {
      fail(operation, new KvException.Closed(false));
      return;
    }
    keepTicking();
    loader.refreshIfOld();
    if (operation instanceof WriteOperation<?> write && this == threads.main()) {
      if (order.enter(write)) {
        release(write);
      }
    } else {
      dispatch(operation);
    }
  }

  @Override
  public void release(WriteOperation<?> write) {
    Dispatcher sender = threads.senderOf(write);
    if (sender == this) {
      dispatch(write);
    } else if (active.remove(write)) {
      sender.loop.execute(() -> sender.start(write));
    }
  }

  /** Fails all calls, closes the sessions and then the connections, and ends the thread. */
  void close() {
    closed = true;
    watches.close();
    for (Operation<?> operation : List.copyOf(active)) {
      if (!(operation instanceof CloseSessionOperation)) {
        fail(operation, new KvException.Closed(mayHaveEffect(operation)));
      }
    }
    sessions.close();
    CompletableFuture<?>[] closes =
        active.stream()
            .filter(operation -> operation.parent() == null)
            .map(Operation::future)
            .toArray(CompletableFuture<?>[]::new);
    var unused =
        CompletableFuture.allOf(closes).whenCompleteAsync((done, failure) -> disconnect(), loop);
  }

  private void disconnect() {
    loader.close();
    streams.shutdown();
    loop.shutdown();
  }

  private void closeSession(CloseSession request, Shard range) {
    begin(new CloseSessionOperation(request, range, now() + CLOSE_NANOS));
  }

  @Override
  public void begin(Operation<?> operation) {
    active.add(operation);
    keepTicking();
    // Not from here: a caller may be in the middle of a list of failures.
    loop.execute(() -> dispatch(operation));
  }

  private void keepTicking() {
    if (!ticking) {
      ticking = true;
      loop.schedule(this::tick, TICK_NANOS);
    }
  }

  @Override
  public void replied(Attempt attempt, StreamReply reply) {
    if (attempt.isAbandoned()) {
      return;
    }
    boolean namesLeader = !reply.getLeaderNodeId().isEmpty();
    if (namesLeader && routes.ledBy(attempt.shard(), reply.getLeaderNodeId())) {
      loader.refresh();
    }
    if (reply.hasError()) {
      ErrorDetail error = reply.getError();
      failed(attempt, namesLeader ? retries.ofFollower(attempt, error) : error);
      return;
    }
    Operation<?> operation = attempt.operation();
    if (!operation.accepts(reply)) {
      failed(attempt, misfit(attempt, reply));
      return;
    }

    windows.answered(attempt);
    streams.served(attempt, reply);
    budget.succeeded(operation);
    if (operation instanceof WriteOperation<?> write && write.ticket() != null) {
      sessions.known(write.ticket());
      if (write.advance(now())) {
        sessions.finish(write.ticket());
        write.setTicket(null);
        loop.execute(() -> dispatch(write));
        return;
      }
      write.answered();
    }

    streams.markReachable(attempt.stream().address());
    finish(operation, operation.completion(reply));
  }

  @Override
  public void failed(Attempt attempt, ErrorDetail failure) {
    if (!attempt.isAbandoned()) {
      streams.failed(attempt.stream());
      attemptFailed(attempt, failure);
    }
  }

  private void attemptFailed(Attempt attempt, ErrorDetail failure) {
    Operation<?> operation = attempt.operation();
    windows.failed(attempt, failure);
    streams.unserved(attempt, failure.getReason());
    hedges.failed(attempt, failure);
    if (attempt == operation.hedge()) {
      operation.setHedge(null);
      return;
    }
    retries.after(attempt, failure);
  }

  @Override
  public void dispatch(Operation<?> operation) {
    if (!active.contains(operation)) {
      return;
    }
    ShardMap map = routes.map();
    if (operation.isObsolete()) {
      finish(operation, () -> {});
    } else if (remainingNanos(operation) <= 0) {
      expire(operation);
    } else if (map == null) {
      awaitFirstMap(operation);
    } else if (!startParts(operation.split(map))) {
      send(operation, map);
    }
  }

  private void awaitFirstMap(Operation<?> operation) {
    ErrorDetail last = operation.lastFailure();
    if (last != null && Denials.isFinal(last)) {
      refuse(operation, last);
    } else {
      loader.await(operation);
    }
  }

  private void send(Operation<?> operation, ShardMap map) {
    Shard shard = operation.target(map);
    CallWindow window = windows.of(operation, shard);
    if (operation instanceof WriteOperation<?> write
        && write.metContention()
        && write.isTooLate(now(), window.latencyNanos(now()))) {
      expire(operation);
      return;
    }
    if (!budget.admits(operation) || !windows.admits(window, operation)) {
      return;
    }
    if (operation instanceof WriteOperation<?> write && write.ticket() == null) {
      write.setTicket(sessions.open(shard));
    }
    Attempt attempt =
        attempt(
            operation, shard, nodes.choose(map, shard, operation), operation.readMode(), window);
    attempt.enterWindow();
    operation.begin(attempt);
    attempt.stream().send(attempt);
    hedges.began(attempt);
  }

  /** Takes none of the application's room: its call has that, and the budget bounds the rest. */
  private void hedge(Attempt slow, NodeInfo node) {
    Operation<?> read = slow.operation();
    Attempt hedge =
        attempt(read, slow.shard(), node, read.readMode().atAnyReplica(), slow.window());
    read.setHedge(hedge);
    hedge.stream().send(hedge);
  }

  private Attempt attempt(
      Operation<?> operation, Shard shard, NodeInfo node, ReadMode mode, CallWindow window) {
    long now = now();
    String address = streams.allowedFor(routes.address(node));
    long timeout = liveness.timeoutNanos(operation, window, now);
    long millis = TimeUnit.NANOSECONDS.toMillis(Math.min(operation.deadlineNanos() - now, timeout));
    String leader = routes.leaderOf(shard);
    RequestHeader.Builder header =
        RequestHeader.newBuilder()
            .setTimeoutMillis((int) Math.max(1, millis))
            .setTraceId(operation.traceId())
            .setBackground(options.background() && !operation.isUrgent());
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
    Link link = options.bulk().apart() ? Link.of(request) : Link.SHORT;
    NodeStream stream = streams.forCall(request, address, link);
    Attempt attempt = new Attempt(operation, shard, node.nodeId(), stream, request, window, now);
    boolean needsLeader = !mode.spreads() && operation.wantedNode() == null;
    attempt.expect(timeout, needsLeader ? leader : null);
    if (needsLeader && !node.nodeId().equals(leader) && routes.reachableLeader(shard) == null) {
      attempt.markMakeshift();
    }
    return attempt;
  }

  private boolean startParts(@Nullable List<? extends Operation<?>> parts) {
    if (parts == null) {
      return false;
    }
    parts.forEach(active::add);
    parts.forEach(this::dispatch);
    return true;
  }

  @Override
  public void refuse(Operation<?> operation, ErrorDetail failure) {
    if (failure.getReason() == Reason.BATCH_TOO_LARGE && startParts(operation.splitSmaller())) {
      return;
    }
    fail(
        operation,
        KvException.of(failure, operation.maybeApplied() || operation.isPartlyApplied()));
  }

  private void tick() {
    List<Runnable> due = new ArrayList<>();
    long now = now();
    for (Operation<?> operation : active) {
      Attempt attempt = operation.attempt();
      if (operation.isObsolete()) {
        due.add(() -> finish(operation, () -> {}));
      } else if (now - operation.deadlineNanos() >= 0) {
        due.add(() -> expire(operation));
      }
      if (attempt != null) {
        Liveness.Verdict verdict = liveness.judge(attempt, now);
        if (verdict != Liveness.Verdict.WAIT) {
          due.add(() -> giveUp(attempt, verdict));
        }
      }
    }
    due.forEach(Runnable::run);
    budget.tick(this::dispatch);
    windows.tick();
    probes.tick();
    ticking = !active.isEmpty();
    if (ticking) {
      loop.schedule(this::tick, TICK_NANOS);
    }
  }

  /** Repeats a call, unless it has ended. A silent node is avoided from now on. */
  private void giveUp(Attempt attempt, Liveness.Verdict verdict) {
    NodeStream stream = attempt.stream();
    long millis =
        TimeUnit.NANOSECONDS.toMillis(
            verdict == Liveness.Verdict.TIMED_OUT
                ? attempt.timeoutNanos()
                : attempt.operation().attemptNanos(options));
    String why =
        "node "
            + attempt.nodeId()
            + (verdict == Liveness.Verdict.DEPOSED
                ? " had not answered when the leader changed"
                : " did not answer within " + millis + " ms");
    if (!attempt.hasEnded()) {
      Applied applied = attempt.isSent() ? Applied.MAYBE : Applied.NEVER;
      stream.abandon(attempt);
      // Other nodes would only forward the calls of a busy leader back to it.
      boolean busy =
          verdict == Liveness.Verdict.TIMED_OUT && attempt.nodeId().equals(attempt.awaitedLeader());
      Reason reason = busy ? Reason.DEADLINE_EXCEEDED : Reason.UNAVAILABLE;
      if (verdict == Liveness.Verdict.TIMED_OUT) {
        attempt.operation().chargeToken();
      }
      attemptFailed(attempt, KvErrors.detail(reason, applied, why));
      if (verdict == Liveness.Verdict.DEPOSED) {
        // The node that forwarded the call may be the new leader.
        attempt.operation().avoid(null);
      }
    }
    if (verdict == Liveness.Verdict.SILENT) {
      streams.markUnreachable(stream.address());
      stream.reset(why);
    }
  }

  @Override
  public void expire(Operation<?> operation) {
    Attempt attempt = operation.attempt();
    if (attempt != null && attempt.isSent()) {
      streams.unserved(attempt, Reason.DEADLINE_EXCEEDED);
    }
    boolean maybeApplied = mayHaveEffect(operation);
    ErrorDetail replaced = loader.replaced();
    ErrorDetail last = replaced != null ? replaced : operation.lastFailure();
    KvException cause = last == null ? null : KvException.of(last, maybeApplied);
    String message =
        "the "
            + operation.what()
            + " did not end before its deadline"
            + switch (operation.attempts()) {
              case 0 -> "";
              case 1 -> ", after 1 attempt";
              default -> ", after " + operation.attempts() + " attempts";
            }
            + (cause == null ? "" : "; last failure: " + cause.reason() + ": " + cause.getMessage())
            + (maybeApplied ? "; it may have been applied" : "");
    fail(operation, new KvException.DeadlineExceeded(message, maybeApplied, cause));
  }

  private void fail(Operation<?> operation, KvException failure) {
    finish(operation, () -> operation.future().completeExceptionally(failure));
  }

  /** The end of a call, once: gives back its room and its session number, then tells the caller. */
  @Override
  public void finish(Operation<?> operation, Runnable completion) {
    if (!active.remove(operation)) {
      return;
    }
    if (operation instanceof WriteOperation<?> write) {
      threads.ended(this, write, mayStillApply(write) ? write.fence() : null);
    }
    Attempt attempt = operation.attempt();
    if (attempt != null) {
      attempt.stream().abandon(attempt);
      windows.abandoned(attempt);
      operation.endAttempt();
    }
    Attempt hedge = operation.hedge();
    if (hedge != null) {
      hedge.stream().abandon(hedge);
      operation.setHedge(null);
    }
    if (operation instanceof WriteOperation<?> write && write.ticket() != null) {
      sessions.finish(write.ticket());
    }
    if (operation.hasRoom()) {
      limit.release(operation.weight());
    }
    completion.run();
    Operation<?> parent = operation.parent();
    Runnable parentCompletion = parent == null ? null : parent.partEnded();
    if (parent != null && parentCompletion != null) {
      finish(parent, parentCompletion);
    } else if (parent != null) {
      var unused = startParts(parent.furtherParts());
    }
  }

  private static boolean mayHaveEffect(Operation<?> operation) {
    return operation.isPartlyApplied() || mayStillApply(operation);
  }

  private static boolean mayStillApply(Operation<?> operation) {
    Attempt attempt = operation.attempt();
    return operation.isWrite()
        && (operation.maybeApplied() || (attempt != null && attempt.isSent()));
  }

  private static ErrorDetail misfit(Attempt attempt, StreamReply reply) {
    return KvErrors.detail(
        Reason.INTERNAL,
        Applied.MAYBE,
        "node "
            + attempt.nodeId()
            + " answered a "
            + attempt.operation().what()
            + " with a "
            + reply.getReplyCase()
            + " that does not fit");
  }

  private NodeStream open(String address) {
    return new NodeStream(
        address,
        loop.channel(HostPort.parse(address), options.credentials(), options.cluster()),
        loop,
        runtime.nanoTime(),
        retryPolicy,
        options.bulk().windowBytes(),
        this);
  }

  private long remainingNanos(Operation<?> operation) {
    return operation.deadlineNanos() - now();
  }

  @Override
  public long now() {
    return runtime.nanoTime().getAsLong();
  }
}
