package io.silkkv.node.control;

import io.grpc.BindableService;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.cluster.ClusterView;
import io.silkkv.node.cluster.NodeChannels;
import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.config.ClusterSettings;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.figures.LoadSampler;
import io.silkkv.node.health.Evacuation;
import io.silkkv.node.health.HealthMonitor;
import io.silkkv.node.health.Sensors;
import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.ForegroundPolls;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.member.RosterChanger;
import io.silkkv.node.member.SoloSplitter;
import io.silkkv.node.member.TurnTaker;
import io.silkkv.node.placement.Journal;
import io.silkkv.node.placement.Placer;
import io.silkkv.node.rpc.NodeServices;
import io.silkkv.node.rpc.PlacementService;
import io.silkkv.node.rpc.RequestPathOptions;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.node.storage.WatchedVolume;
import io.silkkv.node.version.Version;
import io.silkkv.node.watch.WatchService;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in its cluster, above its replicas: the request path, watches, and the reconcilers
 * that make groups and shards follow the map. It touches no port, file or thread by itself, so a
 * simulation runs it as it is. Thread-safe.
 *
 * <p>Life: construct, bind {@link #grpcServices}, {@link #start}; then {@link #leave} and {@link
 * #close}.
 */
public final class ControlPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  /** How long leaders must have stayed where they are before one is moved for balance. */
  private static final Duration LEADERS_CALM = Duration.ofSeconds(10);

  /** How long a slow leader may warm its successor's cache. */
  private static final Duration SLOW_WARMING = Duration.ofMillis(200);

  /**
   * What the configuration says.
   *
   * @param self the node as the shard map should know it
   * @param given the cluster's settings that this node names
   * @param groups how many the cluster should have; 0 to go by processors
   * @param takesTurns whether it takes turns at compacting
   */
  public record Settings(
      NodeInfo self,
      String zone,
      ClusterSettings given,
      int groups,
      boolean takesTurns,
      int maxWatches,
      int processors,
      HealthMonitor.Options health,
      RequestPathOptions requests) {}

  /**
   * The replicas, and what they are stored on.
   *
   * @param listener that of the server
   * @param storeMap replaces the map that the node starts with
   * @param disk must not wait
   * @param volumes empty when there is only one
   * @param traffic what has moved so far, for the status
   */
  public record Storage(
      ReplicaServer server,
      NodeListener listener,
      EngineResources resources,
      EngineSettings engine,
      Consumer<ShardMap> storeMap,
      Supplier<DiskFigures> disk,
      List<WatchedVolume> volumes,
      Supplier<List<NodeServices.Traffic>> traffic) {

    /** Read and written so far. Replication is traffic of the network. */
    long diskBytes() {
      return traffic.get().stream()
          .filter(each -> !each.name().equals(IoClass.REPLICATION.name()))
          .mapToLong(each -> each.readBytes() + each.writtenBytes())
          .sum();
    }
  }

  private final Settings settings;
  private final Storage storage;
  private final ShardMapHolder maps;
  private final NodeChannels channels;
  private final ControlLoop loop;
  private final ReplicaDirectory replicas;
  private final ClusterView peers;
  private final ReplicaKeeper keeper;
  private final CatchUp catchUp;
  private final DiskRoom room;
  private final TurnTaker turns;
  private final HealthMonitor health;
  private final NodeState state;
  private final NodeServices services;
  private final Placer placer;
  private final WatchService watches;
  private final Readiness readiness;

  /** Set by {@link #start}. */
  private volatile @Nullable MemberTasks members;

  /** Opens the groups of the map; may wait for other nodes for a moment. */
  public ControlPlane(
      Settings settings,
      Storage storage,
      ShardMapHolder maps,
      NodeChannels channels,
      FaultHandler faults,
      EventLog events,
      ControlLoop loop) {
    this.settings = settings;
    this.storage = storage;
    this.maps = maps;
    this.channels = channels;
    this.loop = loop;
    String nodeId = settings.self().nodeId();
    String peerId = settings.self().peerId();
    LongSupplier nanoTime = loop.nanoTime();
    PeerClient client = new PeerClient(channels);
    storage.server().findShardsIn(maps::map);
    replicas = new ServerReplicas(storage.server(), peerId, maps);
    peers = new ClusterView(client, nanoTime);
    var kept = new KeptStorage(storage.server(), storage.storeMap());
    keeper = new ReplicaKeeper(peerId, maps, replicas, kept, peers, this::refreshMap);
    storage.listener().ask(keeper::mayEnd);
    storage.listener().knowShards(id -> maps.map().byId(id) != null);
    keeper.start(StartedGroups.of(peerId, maps, peers));
    catchUp = new CatchUp(peerId, maps, replicas, CatchUp.asking(peers, maps), nanoTime);
    room =
        new DiskRoom(nodeId, storage.disk(), peers::recent, maps, replicas, loop.lane(), nanoTime);
    EngineResources io = storage.resources();
    var scheduler = new TurnTaker.Scheduler(io::strain, io::take, io::staggerFlushes);
    turns = new TurnTaker(peerId, maps, peers::recent, scheduler, settings.takesTurns(), nanoTime);
    health = healthMonitor(client, events);
    state =
        new NodeState(faults, maps, catchUp, replicas, room, storage.volumes(), health::verdict);
    readiness = new Readiness(peerId, maps, catchUp, state);
    Journal journal = new Journal(events::add, loop.platform().wallClock());
    placer = new Placer(client::figures, journal, LEADERS_CALM, settings.groups(), nanoTime);
    services =
        new NodeServices(
            identity(events), replicas, maps, channels, settings.requests(), state, loop);
    var node =
        new WatchService.Node(
            nodeId,
            storage.server(),
            maps,
            channels,
            services.lockQueue(),
            this::refreshMap,
            services::keepsUp);
    watches = WatchService.start(node, settings.maxWatches(), loop.platform());
  }

  private HealthMonitor healthMonitor(PeerClient client, EventLog events) {
    var disk =
        new Sensors.Disk(
            storage.listener().syncTimes(),
            storage.disk(),
            storage::diskBytes,
            () -> storage.resources().io().deviceRate());
    return new HealthMonitor(
        settings.self().nodeId(),
        settings.health().floorMillis(),
        new Sensors(disk, settings.health().cpu(), settings.processors()),
        maps,
        client,
        (kind, details) -> events.add(kind, 0, details),
        loop.platform());
  }

  private NodeServices.Identity identity(EventLog events) {
    return new NodeServices.Identity(
        settings.self().nodeId(),
        settings.self().peerId(),
        Version.RUNNING.toString(),
        true,
        storage.resources()::io,
        storage.traffic(),
        events::recent,
        turns::status,
        storage.engine(),
        settings.processors());
  }

  /** Raft may close a group before the services are there. */
  private void refreshMap() {
    NodeServices started = services;
    if (started != null) {
      started.refreshMap();
    }
  }

  /** What clients and other nodes call. To be asked once. */
  public List<BindableService> grpcServices() {
    var self =
        new PlacementService.Self(settings.self().nodeId(), settings.zone(), settings.given());
    var sampler = new LoadSampler(replicas, services.loads(), loop.nanoTime());
    List<BindableService> all = new ArrayList<>(services.services());
    all.add(health);
    all.add(watches);
    all.add(watches.historyService());
    all.add(new PlacementService(self, replicas, maps, placer, sampler, services, channels));
    all.add(storage.server().transferService());
    return all;
  }

  /** Begins to follow the shard map. The node can be reached by now. */
  public void start() {
    services.start();
    MemberTasks tasks = new MemberTasks(parts(), loop);
    members = tasks;
    maps.onUpdate(map -> tasks.wake());
    storage
        .listener()
        .tellChanges(
            () -> {
              services.wakeCalls();
              tasks.wake();
            });
    storage.listener().tellRosters(tasks::rosterChanged);
    // For what has changed since their first steps.
    tasks.wake();
    readiness.start(loop);
    var polls =
        new ForegroundPolls(
            settings.self().nodeId(), maps, peers::recent, services.background().foreground());
    loop.every("foreground", ForegroundPolls.PERIOD, polls::tick);
    watchHealth();
  }

  private void watchHealth() {
    Executor lane = loop.lane();
    var evacuation =
        new Evacuation(
            health::verdict,
            replicas,
            maps,
            peers,
            (group, peerId) ->
                services
                    .warm(group.number(), peerId, SLOW_WARMING)
                    .thenComposeAsync(warm -> group.transferLeadership(peerId), lane),
            loop.nanoTime());
    var steps =
        loop.blocking(
            "evacuation",
            Duration.ofSeconds(1),
            () -> Evacuation.isDue(health.verdict()),
            evacuation::step);
    storage.listener().tellAbdications(health::abdicated);
    health.start(services.background().foreground()::calls, steps::wake);
  }

  private MemberTasks.Parts parts() {
    MapWriter writer = services.mapWriter();
    Joiner joiner = new Joiner(settings.self(), maps, writer, peers, services::refreshMap);
    state.require("member", "known to the cluster", joiner::problem);
    Predicate<Shard> hasRoom = shard -> room.noRoom(shard).isEmpty();
    return new MemberTasks.Parts(
        keeper,
        joiner,
        new GroupChanger(settings.self().peerId(), maps, replicas, peers, services::readMap),
        soon -> new RosterChanger(maps, replicas, hasRoom, services::refreshMap, soon),
        new SoloSplitter(maps, replicas, hasRoom),
        new Coordinator(maps, writer, peers, placer, loop.lane(), loop.nanoTime()),
        turns,
        room);
  }

  /** A disk of this node has become full, or has room again. Returns at once. */
  public void diskChanged() {
    Optional.ofNullable(members).ifPresent(MemberTasks::wakeRoom);
  }

  public ReplicaDirectory replicas() {
    return replicas;
  }

  public NodeState state() {
    return state;
  }

  public NodeServices services() {
    return services;
  }

  public TurnTaker turns() {
    return turns;
  }

  public Placer placer() {
    return placer;
  }

  public WatchService watches() {
    return watches;
  }

  /** Completes when the node has caught up since its start. */
  public CompletableFuture<Void> ready() {
    return readiness.ready();
  }

  /** Completes when the node learns that it was taken out of its cluster: it will not be ready. */
  public CompletableFuture<Void> forgotten() {
    return readiness.forgotten();
  }

  /** Hands its work to the other nodes within a time, and then ends the calls that still wait. */
  public void leave(long limitMillis) {
    // Nobody may move a leadership here any more.
    state.stopping();
    health.close();
    Optional.ofNullable(members).ifPresent(MemberTasks::close);
    storage.resources().freeFlushes();
    try {
      new GracefulShutdown(
              settings.self().nodeId(), replicas, maps, services::warm, loop.nanoTime())
          .run(limitMillis, services::beginShutdown);
    } catch (RuntimeException e) {
      // After a fault, groups close by themselves meanwhile.
      LOG.info("handing over failed; the stop goes on: {}", e.toString());
    }
    services.close();
  }

  /** Idempotent. */
  @Override
  public void close() {
    Optional.ofNullable(members).ifPresent(MemberTasks::close);
    health.close();
    watches.close();
    services.close();
  }
}
