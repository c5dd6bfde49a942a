package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One of the {@link IoThreads}, with its own connections, routes and sessions. It assembles the
 * stages of a call, starts calls and keeps their time. A call passes the stages in one direction:
 *
 * <pre>
 * start -&gt; {@link WriteOrder} (writes only) -&gt; {@link CallSender} -&gt; {@link NodeStream}
 *       -&gt; {@link ReplyHandler} -&gt; {@link ActiveCalls#finish}
 * </pre>
 *
 * <p>A tick every ten milliseconds finds deadlines that have passed, and attempts that take too
 * long. That is cheaper than a timer per call, but a call may end up to one tick late.
 *
 * <p>Confined to its thread.
 */
final class IoThread implements ActiveCalls.Owner {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** How long the client tries to close a session. */
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final IoThreads threads;
  private final RetryPolicy retryPolicy;
  private final CallContext context;
  private final ActiveCalls calls;
  private final CallSender sender;
  private final ReplyHandler replies;
  private final Scouts scouts;
  private final Probes probes;
  private final WatchStreams watches;
  private boolean ticking;
  private long tickedNanos;

  /** Whether the last tick came so late that replies may have waited to be read. */
  private boolean paused;

  IoThread(
      ClientLoop loop,
      ClientRuntime runtime,
      ClientOptions options,
      InFlightLimit limit,
      IoThreads threads) {
    this.threads = threads;
    this.retryPolicy = new RetryPolicy(runtime.random());
    LongSupplier nanoTime = runtime.nanoTime();
    List<HostPort> endpoints = options.endpoints();
    var sessions = new WriteSessions(runtime.sessionIds(), this::closeSession);
    var streams =
        new NodeStreams(
            this::open, options.endpointsOnly() ? endpoints : List.of(), loop, nanoTime);
    var routes = new RouteCache(endpoints, streams, sessions::retain);
    var loader =
        new MapLoader(endpoints, routes, streams, loop, nanoTime, retryPolicy, this::dispatch);
    var nodes = new NodeSelector(routes, streams);
    var budget = new RetryBudget(options.maxInFlightCalls(), nanoTime);
    this.context =
        new CallContext(
            loop,
            nanoTime,
            options,
            routes,
            loader,
            streams,
            sessions,
            new CallWindows(options.attemptNanos(), loop, nanoTime, this::dispatch),
            budget,
            new AttemptMonitor(options, streams, routes, nodes, loader));
    this.calls = new ActiveCalls(context, limit, this);
    this.sender = new CallSender(context, calls, nodes);
    this.probes = new Probes(context);
    this.watches =
        new WatchStreams(context, retryPolicy, runtime.random().nextInt(), this::keepTicking);
    this.scouts = new Scouts(context, sender, nodes, () -> review(true), watches::leaveSoon);
    this.replies = new ReplyHandler(context, calls, sender, scouts, retryPolicy);
  }

  @Nullable ShardMap map() {
    return context.routes().map();
  }

  /** See {@link MapLoader#load}. */
  CompletableFuture<Void> loadMap() {
    return context.loader().load();
  }

  ClientLoop loop() {
    return context.loop();
  }

  ActiveCalls calls() {
    return calls;
  }

  CallSender sender() {
    return sender;
  }

  WatchStreams watches() {
    return watches;
  }

  /** Takes over a call whose capacity the caller has acquired from the {@link InFlightLimit}. */
  void start(Operation<?> operation) {
    if (!calls.accept(operation)) {
      return;
    }
    context.loader().refreshIfOld();
    if (operation instanceof WriteOperation<?> write && this == threads.main()) {
      threads.order().enter(write);
    } else {
      sender.dispatch(operation);
    }
  }

  /** Starts a call of the client's own, which waits for no earlier write. */
  void begin(Operation<?> operation) {
    calls.begin(operation);
  }

  @Override
  public void dispatch(Operation<?> operation) {
    sender.dispatch(operation);
  }

  @Override
  public void writeEnded(WriteOperation<?> write, FenceOperation.@Nullable Target doubt) {
    threads.ended(this, write, doubt);
  }

  @Override
  public void keepTicking() {
    if (!ticking) {
      ticking = true;
      tickedNanos = context.now();
      loop().schedule(this::tick, TICK_NANOS);
    }
  }

  private void tick() {
    long now = context.now();
    // Never twice in a row: the sockets are read between two ticks.
    paused = !paused && now - tickedNanos > 3 * TICK_NANOS;
    tickedNanos = now;
    scouts.tick(now);
    review(!paused);
    if (!paused) {
      watches.review(now, scouts::consider);
    }
    context.budget().tick(this::dispatch);
    context.windows().tick();
    probes.tick();
    ticking = !calls.all().isEmpty() || watches.needsTicks();
    if (ticking) {
      loop().schedule(this::tick, TICK_NANOS);
    }
  }

  /**
   * Ends the calls that are over, and judges the attempts of the others.
   *
   * @param listened see {@link AttemptMonitor#judge}
   */
  private void review(boolean listened) {
    List<Runnable> due = new ArrayList<>();
    long now = context.now();
    for (Operation<?> operation : calls.all()) {
      Attempt attempt = operation.attempt();
      if (operation.isObsolete()) {
        due.add(() -> calls.finish(operation, () -> {}));
      } else if (now - operation.deadlineNanos() >= 0) {
        due.add(() -> calls.expire(operation));
      }
      if (attempt != null) {
        AttemptMonitor.Verdict verdict = context.liveness().judge(attempt, now, listened);
        switch (verdict) {
          case WAIT -> {}
          case QUIET -> due.add(() -> scouts.consider(attempt));
          case BYPASSED, TIMED_OUT -> due.add(() -> replies.giveUp(attempt, verdict));
          case SILENT -> {
            probes.costATimeout(attempt.stream().address());
            due.add(() -> replies.giveUp(attempt, verdict));
          }
        }
      }
    }
    due.forEach(Runnable::run);
  }

  /** Fails all calls, closes the sessions and then the connections, and ends the thread. */
  void close() {
    calls.refuseNew();
    watches.close();
    calls.failAll();
    context.sessions().close();
    CompletableFuture<?>[] closes =
        calls.all().stream()
            .filter(operation -> operation.parent() == null)
            .map(Operation::future)
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(closes).whenCompleteAsync((done, failure) -> disconnect(), loop());
  }

  private void disconnect() {
    context.loader().close();
    context.streams().shutdown();
    loop().shutdown();
  }

  private void closeSession(CloseSession request, Shard range) {
    calls.begin(new CloseSessionOperation(request, range, context.now() + CLOSE_NANOS));
  }

  private NodeStream open(String address) {
    ClientOptions options = context.options();
    return new NodeStream(
        address,
        loop().channel(HostPort.parse(address), options.credentials(), options.cluster()),
        loop(),
        context.nanoTime(),
        retryPolicy,
        options.bulk().windowBytes(),
        replies);
  }
}
