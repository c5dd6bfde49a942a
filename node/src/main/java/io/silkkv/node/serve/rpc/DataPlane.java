package io.silkkv.node.serve.rpc;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.silkkv.node.cluster.load.ShardLoads;
import io.silkkv.node.cluster.map.LeaderHints;
import io.silkkv.node.cluster.map.MapBootstrap;
import io.silkkv.node.cluster.map.MapPolling;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.net.admission.OverloadDetector;
import io.silkkv.node.net.request.RequestQueues;
import io.silkkv.node.net.request.RequestStatistics;
import io.silkkv.node.net.transport.GrpcEndpoint;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SlowLog;
import io.silkkv.node.platform.latency.SlowTotals;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.pin.ViewStatistics;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.node.serve.rpc.commit.StepProposer;
import io.silkkv.node.serve.rpc.commit.TransactionCalls;
import io.silkkv.node.serve.rpc.commit.TransactionPath;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.node.serve.rpc.count.CallWaits;
import io.silkkv.node.serve.rpc.read.CacheMirror;
import io.silkkv.node.serve.rpc.read.EstimatePath;
import io.silkkv.node.serve.rpc.read.FollowerReadTotals;
import io.silkkv.node.serve.rpc.read.GetPath;
import io.silkkv.node.serve.rpc.read.PinPath;
import io.silkkv.node.serve.rpc.read.PinnedGets;
import io.silkkv.node.serve.rpc.read.ReadLocks;
import io.silkkv.node.serve.rpc.read.ReadSites;
import io.silkkv.node.serve.rpc.read.ScanPages;
import io.silkkv.node.serve.rpc.read.ScanPath;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.route.ParkedCalls;
import io.silkkv.node.serve.rpc.route.ServingMap;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.view.PinCalls;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.node.serve.rpc.view.WriteHolds;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.node.serve.rpc.wait.NodeHealth;
import io.silkkv.node.serve.rpc.write.WritePath;
import io.silkkv.node.serve.rpc.write.WriteProposer;
import io.silkkv.node.serve.transaction.LockQueue;
import io.silkkv.node.serve.transaction.Transactions;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.read.FollowerReadStatistics;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A node's request path: {@code silkkv.v1.Kv}, and everything between it and the replicas. It also
 * reads the meta shard for the node, by the same path. Thread-safe.
 *
 * <p>Life: construct, bind {@link #services} to a {@link GrpcEndpoint}, {@link #start}; at the end
 * {@link #beginShutdown} once leaders have moved away, then {@link #close} before the endpoint
 * closes.
 */
public final class DataPlane implements AutoCloseable {
  /** How exactly deadlines are kept for calls that wait. */
  private static final long SWEEP_MILLIS = 20;

  /** While so few calls wait, they hold up nobody, and clients keep their deadlines themselves. */
  private static final int FEW_CALLS = 3;

  private static final long QUIET_SWEEP_MILLIS = 100;

  private static final Duration META_READ_TIMEOUT = Duration.ofSeconds(2);

  private final String nodeId;
  private final ShardMapHolder maps;
  private final LongSupplier nanoTime;
  private final InFlight inFlight;
  private final RequestQueues queues;
  private final ReplicaDirectory replicas;
  private final ParkedCalls retries;
  private final Forwarder forwarder;
  private final CacheMirror mirror;
  private final RequestPath path;
  private final BackgroundCalls background;
  private final MapBootstrap bootstrap;
  private final ReadSites reads;
  private final LockQueue lockQueue;
  private final Transactions transactions;
  private final FollowerReadTotals readTotals;
  private final ShardLoads loads = new ShardLoads();
  private final PinnedViews views;
  private final WriteHolds holds;
  private final MetaStore meta;
  private final MapWriter mapWriter;
  private final ControlLoop loop;

  /** Its own thread: no step of the control loop may delay a deadline. */
  private final ScheduledExecutorService timer;

  private final List<BindableService> services;
  private final CallCounters counters;
  private final AtomicBoolean shuttingDown = new AtomicBoolean();

  /** Set while the node starts. */
  private volatile BooleanSupplier mayReadMeta = () -> true;

  /**
   * Who this node is.
   *
   * @param createCluster whether it may write the first shard map of a new cluster
   */
  public record Self(String nodeId, boolean createCluster) {}

  /**
   * @param replicas the replicas that live here
   * @param maps the map to start from; kept current from now on
   * @param channels connections to other nodes; closed by its owner after this
   * @param loop likewise
   */
  public DataPlane(
      Self self,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      NodeChannels channels,
      RequestPathOptions options,
      NodeHealth health,
      ControlLoop loop) {
    this.nodeId = self.nodeId();
    this.maps = maps;
    this.loop = loop;
    this.nanoTime = loop.nanoTime();
    Platform platform = loop.platform();
    this.timer = platform.timer("silkkv-call-timer");
    Foreground foreground = new Foreground(nanoTime.getAsLong(), loop.rest());
    this.counters = counters(options, platform, maps);
    this.meta = new MetaStore(replicas, this::readMeta);
    PeerClient peers = new PeerClient(channels);
    this.bootstrap = bootstrap(self, replicas, peers, options);
    this.inFlight = new InFlight(options.callsPerNode(), options.bytesPerNode());
    this.replicas = replicas;
    this.queues = new RequestQueues(options.requests(), platform);
    this.retries = new ParkedCalls(inFlight, channels.threads().loops(), nanoTime, this::dispatch);
    ShardLocator locator =
        new ShardLocator(new ServingMap(maps, replicas), retries, bootstrap::refreshSoon);
    CallWork work = new CallWork(queues, inFlight, locator, health, nanoTime);
    CallClock clock = new CallClock(nanoTime, options.defaultTimeout());
    LeaderHints leaders = new LeaderHints(nodeId, replicas);
    maps.onUpdate(leaders::retain);
    maps.onUpdate(loads::retain);
    maps.onUpdate(map -> retries.wake());
    this.forwarder = new Forwarder(nodeId, locator, leaders, inFlight, channels, nanoTime);
    this.mirror =
        new CacheMirror(
            nodeId, maps, replicas, (to, keys) -> loop.spread(() -> peers.warm(to, keys)));
    TransactionCalls inner = new TransactionCalls(this::dispatch, channels.threads(), nanoTime);
    this.transactions =
        new Transactions(nodeId, inner, locator::map, replicas, loop, window(options));
    this.lockQueue = new LockQueue(channels.threads(), nanoTime, transactions.report());
    LockWaits locks = new LockWaits(lockQueue, work, this::dispatch);
    ReadLocks readLocks = new ReadLocks(locks, transactions.ages(), work, forwarder);
    this.reads =
        new ReadSites(replicas, locator, forwarder, work, loads, readLocks, channels.threads());
    this.readTotals = new FollowerReadTotals(replicas);
    this.views =
        new PinnedViews(options.views(), nanoTime, new SplittableRandom(nanoTime.getAsLong()));
    this.holds = new WriteHolds(work, channels.threads(), this::dispatch, DataPlane::locked);
    this.background =
        new BackgroundCalls(
            foreground, inFlight, channels.threads().loops(), nanoTime, this::begin);
    RequestPath.Branches branches =
        branches(options, locator, work, locks, inner, channels.threads());
    this.path = new RequestPath(nodeId, maps, leaders, nanoTime, counters, branches, background);
    this.mapWriter = new MapWriter(meta, maps, loop.serialExecutor());
    this.services =
        List.of(
            new KvService(path, clock, views, options, channels.threads(), counters),
            mirror,
            ProtoReflectionServiceV1.newInstance());
  }

  private RequestPath.Branches branches(
      RequestPathOptions options,
      ShardLocator locator,
      CallWork work,
      LockWaits locks,
      TransactionCalls inner,
      EventLoops threads) {
    Limits limits = options.limits();
    WriteProposer plain = new WriteProposer(locator, forwarder, work, locks, loads.hotKeys());
    WritePath writes = new WritePath(replicas, forwarder, work, loads, plain);
    WriteProposer step =
        new StepProposer(locator, forwarder, work, locks, loads.hotKeys(), transactions.budget());
    WritePath steps = new WritePath(replicas, forwarder, work, loads, step);
    PinCalls pinCalls = new PinCalls(this::dispatch, locator::map, threads, loop, window(options));
    ViewPath wide = new ViewPath(limits, views, pinCalls, forwarder, work);
    return new RequestPath.Branches(
        new GetPath(limits, locator, reads, work, mirror.recent(), threads.loops()),
        new ScanPath(limits, reads, work, new ScanPages(options, nanoTime), views, wide, forwarder),
        new TransactionPath(limits, locator, writes, steps, work, transactions, inner),
        new PinnedGets(limits, reads, views, wide, forwarder, work),
        wide,
        new PinPath(reads, work, locks, views, holds, forwarder),
        new EstimatePath(limits, reads, work, pinCalls),
        holds);
  }

  /** How many calls to shards one call has under way. */
  private static int window(RequestPathOptions options) {
    return Math.max(1, options.requests().queueRequests() / 2);
  }

  private MapBootstrap bootstrap(
      Self self, ReplicaDirectory local, PeerClient peers, RequestPathOptions options) {
    var polling =
        new MapPolling(nodeId, maps, this::readMeta, (at, asked) -> peers.shardMap(at, asked, 1));
    return new MapBootstrap(
        maps,
        new MetaStore(local, polling),
        new MapBootstrap.Policy(self.createCluster(), options.mapRefresh()),
        loop);
  }

  private static CallCounters counters(
      RequestPathOptions options, Platform platform, ShardMapHolder maps) {
    SlowLog slowLog = new SlowLog(options.slowCall(), platform.wallClock());
    ProcessPauses pauses = ProcessPauses.ofThisProcess(platform.nanoTime().getAsLong());
    CallWaits waits = new CallWaits(pauses, slowLog, new SlowTotals(options.slowCall()), maps::map);
    return new CallCounters(waits, platform.nanoTime());
  }

  private void dispatch(PendingCall call) {
    path.dispatch(call);
  }

  private static void locked(PendingCall step) {
    StepProposer.reply(step, new CommandResult.Locked(), null);
  }

  private void begin(PendingCall call) {
    path.start(call);
  }

  /** Kv, PeerCache and reflection. */
  public List<BindableService> services() {
    return services;
  }

  /** Holds the shard map, users and roles. */
  public MetaStore meta() {
    return meta;
  }

  /** Changes the shard map, where this node leads the meta shard. */
  public MapWriter mapWriter() {
    return mapWriter;
  }

  /** Reads the shard map now, linearizably; empty when there is none yet. */
  public CompletableFuture<Optional<ByteString>> readMap() {
    return readMeta(MapBootstrap.MAP_KEY);
  }

  /** Reads the shard map again soon. */
  public void refreshMap() {
    bootstrap.refreshSoon();
  }

  /** Whether a replica applies what its leader has applied, as far as is known. Returns at once. */
  public boolean keepsUp(Replica replica) {
    return reads.keepsUp(replica);
  }

  /** A leader or a shard set has changed: calls that wait for one go on. Returns at once. */
  public void wakeCalls() {
    retries.wake();
  }

  /** From now on all reads of the meta shard fail unless this holds. */
  public void readMetaOnlyIf(BooleanSupplier allowed) {
    mayReadMeta = allowed;
  }

  /** See {@link MapBootstrap#beginWith}. */
  public void beginWith(MapBootstrap.InitialState initialState) {
    bootstrap.beginWith(initialState);
  }

  /** Begins to read the shard map and to end calls whose deadline passes. */
  public void start() {
    bootstrap.start();
    transactions.start(reads::proveCurrent);
    counters.waits().slowLog().start(loop);
    loop.every("cache mirror", CacheMirror.PERIOD, mirror::send);
    Runnable sweep =
        () -> {
          inFlight.expire(nanoTime.getAsLong());
          forwarder.tick();
          views.tick();
          holds.tick();
          background.foreground().tick(nanoTime.getAsLong());
          overload().tick(nanoTime.getAsLong());
        };
    loop.rest()
        .repeat(
            timer,
            new PeriodicTask("expiring calls and views", sweep),
            () -> loop.rest().isResting() ? Rest.TICK : Duration.ofMillis(sweepMillis()));
  }

  /** Under overload the queues shed calls before their deadlines, and each sweep is long. */
  private long sweepMillis() {
    return inFlight.count() > FEW_CALLS && !overload().isOverloaded()
        ? SWEEP_MILLIS
        : QUIET_SWEEP_MILLIS;
  }

  /** Whether this node gets more calls than it can serve, and what it has shed. */
  public OverloadDetector overload() {
    return counters.overload();
  }

  /** What became of the calls so far. */
  public CallCounters counters() {
    return counters;
  }

  /** Linearizable reads that replicas of this node answered, or tried to, for their leaders. */
  public long anyReplicaReads() {
    return reads.anyReplica();
  }

  /** Reads with a largest age that replicas of this node answered, or tried to. */
  public long staleReads() {
    return reads.stale();
  }

  /** What reads at followers cost. */
  public FollowerReadStatistics readFigures() {
    return readTotals.get();
  }

  /** The calls that each shard has served here. */
  public ShardLoads loads() {
    return loads;
  }

  /** The calls that yield to others. */
  public BackgroundCalls background() {
    return background;
  }

  public Transactions transactions() {
    return transactions;
  }

  /** Where all that this node serves waits for the locks of transactions. */
  public LockQueue lockQueue() {
    return lockQueue;
  }

  /** Views that are kept for snapshot scans and functions. */
  public ViewStatistics views() {
    return views.statistics();
  }

  /** Calls that were sent on to other nodes. */
  public long forwarded() {
    return forwarder.forwarded();
  }

  /** Calls that wait for a log entry, a file or another node. */
  public int callsInFlight() {
    return inFlight.count();
  }

  /** What requests of each class do, in the order of the classes. */
  public List<RequestStatistics> requests() {
    WriteLanes lanes =
        replicas.groups().stream().map(LocalGroup::lanes).reduce(WriteLanes.NONE, WriteLanes::plus);
    return queues.statistics().stream()
        .map(statistics ->
            switch (statistics.kind()) {
              case SHORT_WRITE -> statistics.plus(lanes.small());
              case LONG_WRITE -> statistics.plus(lanes.large());
              case SHORT_READ, LONG_READ, DISK_READ -> statistics;
            })
        .toList();
  }

  /** Refuses new calls with SHUTTING_DOWN; those in flight go on. */
  public void beginShutdown() {
    if (shuttingDown.compareAndSet(false, true)) {
      path.beginShutdown();
    }
  }

  /** Ends what is still in flight, and the threads. Idempotent. */
  @Override
  public void close() {
    beginShutdown();
    timer.shutdownNow();
    inFlight.failAll(call -> CallErrors.stopped(call, nodeId));
    forwarder.close();
    queues.close();
    views.close();
  }

  /**
   * Reads a key of the meta shard through the same path as a client's get, so that forwarding and
   * barriers come for free. When that fails, through another node's: a replica here may have left
   * the group, and then knows of no leader, before this node has read the map that says so.
   */
  private CompletableFuture<Optional<ByteString>> readMeta(ByteString key) {
    if (!mayReadMeta.getAsBoolean()) {
      return CompletableFuture.failedFuture(
          KvErrors.toStatus(
              KvErrors.refused(
                  Reason.UNAVAILABLE, "node " + nodeId + " has no incarnation id yet")));
    }
    return readMeta(key, this::dispatch)
        .exceptionallyCompose(failure -> readMeta(key, forwarder::forwardToAnother));
  }

  private CompletableFuture<Optional<ByteString>> readMeta(
      ByteString key, Consumer<PendingCall> way) {
    CompletableFuture<Optional<ByteString>> result = new CompletableFuture<>();
    StreamCall.Builder get = StreamCall.newBuilder();
    get.getGetBuilder().setKey(key).getHeaderBuilder().setShardId(ShardMap.META_SHARD_ID);
    Consumer<StreamReply.Builder> answered =
        reply -> {
          if (reply.hasError()) {
            result.completeExceptionally(KvErrors.toStatus(reply.getError()));
          } else if (reply.getGet().getFound()) {
            result.complete(Optional.of(reply.getGet().getValue()));
          } else {
            result.complete(Optional.empty());
          }
        };
    long now = nanoTime.getAsLong();
    way.accept(PendingCall.own(get.build(), now, now + META_READ_TIMEOUT.toNanos(), answered));
    return result;
  }
}
