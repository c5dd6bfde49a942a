package io.silkkv.node;

import com.google.common.collect.ImmutableSet;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.node.access.AccessControl;
import io.silkkv.node.access.RulesStore;
import io.silkkv.node.admin.AdminHttp;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.admission.Foreground;
import io.silkkv.node.api.AdminService;
import io.silkkv.node.api.HealthService;
import io.silkkv.node.api.Meters;
import io.silkkv.node.api.NodeFacts;
import io.silkkv.node.api.PlacementService;
import io.silkkv.node.api.SampleMeters;
import io.silkkv.node.api.StatusReport;
import io.silkkv.node.backup.BackupService;
import io.silkkv.node.backup.LastBackups;
import io.silkkv.node.boot.Closers;
import io.silkkv.node.boot.Fence;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.boot.Options;
import io.silkkv.node.boot.StartSteps;
import io.silkkv.node.cluster.AdminRelay;
import io.silkkv.node.cluster.ClusterView;
import io.silkkv.node.cluster.NodeChannels;
import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.config.ClusterSettings;
import io.silkkv.node.config.ConfigException;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.console.ClusterConsole;
import io.silkkv.node.console.Questions;
import io.silkkv.node.console.VitalsService;
import io.silkkv.node.control.CatchUp;
import io.silkkv.node.control.DiskRoom;
import io.silkkv.node.control.GracefulShutdown;
import io.silkkv.node.control.KeptStorage;
import io.silkkv.node.control.LeaderContact;
import io.silkkv.node.control.MemberTasks;
import io.silkkv.node.control.NodeListener;
import io.silkkv.node.control.NodeState;
import io.silkkv.node.control.Readiness;
import io.silkkv.node.control.ServerReplicas;
import io.silkkv.node.diagnosis.RecordedEvents;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.figures.LoadSampler;
import io.silkkv.node.founding.OwnFounding;
import io.silkkv.node.founding.PeerFoundings;
import io.silkkv.node.health.Evacuation;
import io.silkkv.node.health.HealthMonitor;
import io.silkkv.node.health.Sensors;
import io.silkkv.node.health.Successors;
import io.silkkv.node.ingest.IngestService;
import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.FlushStagger;
import io.silkkv.node.member.ForegroundPolls;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.member.RosterChanger;
import io.silkkv.node.placement.Journal;
import io.silkkv.node.placement.PlacementMeters;
import io.silkkv.node.placement.Placer;
import io.silkkv.node.recorder.DiagnosticsService;
import io.silkkv.node.recorder.Pulse;
import io.silkkv.node.recorder.Recorder;
import io.silkkv.node.recorder.RecordingFiles;
import io.silkkv.node.rpc.DataPlane;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.runtime.Machine;
import io.silkkv.node.sample.Sampler;
import io.silkkv.node.shard.MapBootstrap;
import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.Migration;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.NodeDisks;
import io.silkkv.node.watch.WatchService;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.Limits;
import io.silkkv.router.Link;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Policy;
import io.silkkv.router.Shard;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires all parts of a node, from its disks up to its gRPC services. It reaches threads, clocks,
 * files and other nodes only through a {@link Machine}, so production and the simulation run the
 * same node. Thread-safe.
 *
 * <p>Life: construct, serve {@link #grpcServices} behind {@link #addressee} and {@link #access},
 * {@link #start}, {@link #close}.
 */
public final class NodeCore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCore.class);

  /** How long leaders must have stayed where they are before one is moved for balance. */
  private static final Duration LEADERS_CALM = Duration.ofSeconds(10);

  private final NodeConfig config;
  private final Machine machine;
  private final Closers closers;
  private final LongSupplier nanoTime;
  private final String nodeId;
  private final String peerId;
  private final ControlLoop loop;
  private final EventLog events;

  // Storage.
  private final NodeVolumes volumes;
  private final EngineResources resources;
  private final EngineSettings engine;
  private final NodeDisks disks;
  private final NodeListener listener;
  private final ReplicaServer server;
  private final ReplicaDirectory replicas;

  // The node's part in its cluster.
  private final ShardMapHolder maps;
  private final NodeChannels channels;
  private final PeerClient client;
  private final OwnFounding founding;
  private final ClusterView peers;
  private final ReplicaKeeper keeper;
  private final DiskRoom room;
  private final HealthMonitor health;
  private final NodeState state;
  private final LeaderContact contact;
  private final Readiness readiness;
  private final Placer placer;
  private final Migration migration;

  // Services.
  private final DataPlane data;
  private final WatchService watches;
  private final AccessControl access;
  private final LastBackups backups;
  private final Sampler sampler;
  private final StatusReport status;
  private final Successors successors;
  private final HealthService grpcHealth;
  private final VitalsService vitals;
  private final Recorder recorder;
  private final Pulse pulse;
  private final List<BindableService> services;

  /** Set by {@link #start}. */
  private volatile @Nullable MemberTasks members;

  /**
   * Opens the disks and the replicas on them. May wait a few seconds for other nodes.
   *
   * @param config is {@linkplain NodeConfig#isComplete complete}
   * @param closers takes each part that has started. The caller closes it if this throws, and may
   *     add parts of its own
   */
  public NodeCore(
      NodeConfig config, Machine machine, FaultHandler faults, Closers closers, StartSteps steps)
      throws IOException {
    this.config = config;
    this.machine = machine;
    this.closers = closers;
    Platform platform = machine.platform();
    nanoTime = platform.nanoTime();
    volumes = new NodeVolumes(config, machine, closers, steps);
    nodeId = config.self().id();
    peerId = volumes.data().identity().peerId();
    maps = volumes.loadMap();
    checkSettings(faults);
    steps.loaded(volumes, maps);

    loop = closers.add("control loop", new ControlLoop(platform));
    events = new EventLog(platform.wallClock());
    noteFirstStart();
    resources = volumes.startEngines();
    channels =
        closers.add(
            "channels", new NodeChannels(maps, machine.eventLoops(), machine::connect, nanoTime));
    client = new PeerClient(channels);
    founding = new OwnFounding(volumes.data(), maps, client, loop);
    PeerFoundings others = Fence.start(config, volumes.data(), maps, client, faults, loop);

    // The scheduler can do nothing for logs on another volume.
    boolean oneVolume = volumes.logs().sharesDataVolume();
    listener =
        new NodeListener(faults, events, oneVolume ? resources::logSynced : nanos -> {}, others);
    engine = new EngineSettings(volumes.sizes().engineOptions());
    disks = volumes.start(resources, faults);
    server = startReplicas(oneVolume && config.get(Setting.IO_COUNT_LOG));
    replicas = new ServerReplicas(server, peerId, maps);
    peers = new ClusterView(client, nanoTime);
    keeper = openGroups();

    contact = leaderContact();
    var catchUp =
        new CatchUp(peerId, maps, replicas, CatchUp.asking(peers, maps), contact::isOut, nanoTime);
    room =
        new DiskRoom(nodeId, disks::figures, peers::recent, maps, replicas, loop.lane(), nanoTime);
    health = closers.add("health monitor", healthMonitor());
    state = new NodeState(faults, maps, catchUp, replicas, room, disks.volumes(), health::verdict);
    readiness = new Readiness(peerId, maps, catchUp, contact, state);
    Journal journal = new Journal(events::add, platform.wallClock());
    int groups = config.get(Setting.CLUSTER_GROUPS);
    placer = new Placer(client::figures, journal, LEADERS_CALM, groups, nanoTime);

    data = closers.add("request path", dataPlane());
    migration = new Migration(maps, data.mapWriter(), faults);
    watches = closers.add("watches", watchService());
    access = closers.add("access control", accessControl(faults));
    backups = new LastBackups(data.meta(), loop);
    sampler = closers.add("sampler", sampler());
    status = new StatusReport(facts(), replicas, maps, state, contact::leaderless, data, nanoTime);
    successors = new Successors(maps, peers::recent, loop);
    listener.choose(successors);
    recorder = recorder();
    grpcHealth = new HealthService(state::health);
    vitals = new VitalsService(data.counters(), status, events::recent, recorder);
    pulse = new Pulse(recorder, data.counters(), data.loads().hotKeys(), health.roundTrips(), loop);
    services = allServices();
  }

  /**
   * Stops a node whose settings would weaken its cluster, before it opens a replica. One without a
   * map is checked by its first. A later change of the cluster's settings stops no running node.
   */
  private void checkSettings(FaultHandler faults) throws IOException {
    AccessControl.Options.of(config).checkAgainst(volumes.data());
    ClusterSettings own = ClusterSettings.givenIn(config);
    new ClusterSettings(maps.map().policy().settings()).admit(own);
    AtomicBoolean checked = new AtomicBoolean(maps.confirmed());
    maps.onUpdate(
        map -> {
          try {
            if (!checked.getAndSet(true)) {
              new ClusterSettings(map.policy().settings()).admit(own);
            }
          } catch (ConfigException e) {
            faults.fatal("its settings do not fit the cluster", e);
          }
        });
  }

  private ReplicaServer startReplicas(boolean countsLog) throws IOException {
    ReplicaServer started =
        closers.add(
            "Raft server",
            machine.startReplicas(
                Options.server(config, volumes, machine.tls()),
                resources,
                engine,
                listener,
                peer -> channels.channelOfPeer(peer, Link.BULK),
                disks::room,
                disks.logs()::room));
    started.findShardsIn(maps::map);
    started.closeEntriesOn(channels.threads()::own);
    started.receiveOnlyIf(disks.logs()::takesEntries);
    started.compressEntries(config.get(Setting.RAFT_COMPRESS_ENTRIES));
    resources.countTraffic(
        countsLog ? listener::logWrites : () -> 0, () -> started.replication().appendBytesSent());
    if (config.deviceIops().isEmpty()) {
      resources.correctIops();
    }
    if (countsLog) {
      resources.countSyncs(volumes.syncCost(), listener::logFsyncs, listener::logExtensions);
      resources.countZeros(listener::logZeros);
      started.limitLogSyncs(() -> resources.iops().logSyncs());
    } else {
      resources.countSyncs(volumes.syncCost(), () -> 0, () -> 0);
    }
    return started;
  }

  private ReplicaKeeper openGroups() {
    var kept = new KeptStorage(server, volumes.data()::keep);
    var made = new ReplicaKeeper(peerId, maps, replicas, kept, peers, this::refreshMap);
    listener.ask(made::mayEnd);
    listener.knowShards(id -> maps.map().byId(id) != null);
    founding.open(made::start);
    return made;
  }

  /** Raft may close a group before the request path is there. */
  private void refreshMap() {
    DataPlane started = data;
    if (started != null) {
      started.refreshMap();
    }
  }

  private LeaderContact leaderContact() {
    return new LeaderContact(
        peerId,
        maps,
        replicas,
        (node, request) -> client.shardMap(node, request, LeaderContact.ANSWER_SECONDS),
        Duration.ofMillis(config.get(Setting.RAFT_ELECTION_TIMEOUT_MAX_MILLIS)),
        loop);
  }

  private HealthMonitor healthMonitor() {
    return new HealthMonitor(
        nodeId,
        config.get(Setting.NODE_SLOW_MILLIS),
        maps,
        client,
        (kind, details) -> events.add(kind, 0, details),
        nanoTime);
  }

  private Sampler sampler() {
    return new Sampler(
        new Sampler.Sources(
            machine,
            config.capacity().processors(),
            data.counters(),
            replicas,
            server,
            resources,
            volumes.io(),
            disks,
            listener.syncTimes()));
  }

  private DataPlane dataPlane() {
    var self = new DataPlane.Self(nodeId, true);
    var made = new DataPlane(self, replicas, maps, channels, Options.rpc(config), state, loop);
    made.readMetaOnlyIf(founding::isOpen);
    made.endow(endowment());
    state.require("founding id", "known", founding::problem);
    Foreground foreground = made.background().foreground();
    resources.countCalls(foreground::calls);
    return made;
  }

  private MapBootstrap.Endowment endowment() {
    List<String> founders = maps.map().nodes().stream().map(NodeInfo::nodeId).toList();
    return new MapBootstrap.Endowment(
        ClusterSettings.givenIn(config).founding(founders).storedIn(Policy.DEFAULT),
        AccessControl.Options.of(config).firstRecords());
  }

  private WatchService watchService() {
    var node =
        new WatchService.Node(
            nodeId, server, maps, channels, data.lockQueue(), data::refreshMap, data::keepsUp);
    return WatchService.start(node, config.get(Setting.WATCH_MAX_WATCHES), loop.platform());
  }

  private AccessControl accessControl(FaultHandler faults) throws IOException {
    var options = AccessControl.Options.of(config);
    var rules =
        new RulesStore(
            data.meta(), maps, node -> channels.channel(node, Link.SHORT), loop.platform());
    var made = new AccessControl(options, volumes.data(), rules, faults, loop);
    state.require("users and roles", "known", made::problem);
    return made;
  }

  private NodeFacts facts() {
    return new NodeFacts(
        nodeId,
        peerId,
        sampler::last,
        sampler::now,
        events::recent,
        engine,
        config.capacity().processors(),
        backups);
  }

  private Recorder recorder() {
    var files =
        new RecordingFiles(
            volumes.data().mount(),
            volumes.data().root().resolve("diagnostics"),
            volumes.sizes().diagnosticsBytes());
    var made = new Recorder(files, config.get(Setting.REQUESTS_SLOW_MILLIS) > 0);
    events.tell(made::add);
    data.counters().waits().slowLog().tell(made::add);
    return made;
  }

  /** Tells the recording that it lacks nothing before: no node of this name has run. */
  private void noteFirstStart() {
    AtomicBoolean known = new AtomicBoolean(maps.confirmed());
    boolean founder = volumes.data().identity().isFounder();
    maps.onUpdate(
        map -> {
          if (!known.getAndSet(true) && (founder || map.findNode(nodeId) == null)) {
            String as = founder ? RecordedEvents.FOUNDER : "joiner";
            events.add(RecordedEvents.FIRST_START, 0, Map.of(RecordedEvents.AS, as));
          }
        });
  }

  private List<BindableService> allServices() throws IOException {
    List<BindableService> all = new ArrayList<>(data.services());
    var relay = new AdminRelay(nodeId, channels::channel);
    all.add(relay.around(new AdminService(facts(), replicas, maps, status, data, client, loop)));
    all.add(relay.around(placementService()));
    all.addAll(List.of(health, watches, watches.historyService(), vitals, founding.service()));
    all.add(grpcHealth);
    all.add(relay.around(access.service()));
    all.add(relay.around(new DiagnosticsService(recorder, config::describe, loop)));
    all.add(relay.around(server.transferService()));
    all.add(relay.around(closers.add("ingest", ingestService())));
    all.add(relay.around(closers.add("backups", backupService())));
    return List.copyOf(all);
  }

  private PlacementService placementService() {
    var self =
        new PlacementService.Self(
            nodeId, config.get(Setting.NODE_ZONE), ClusterSettings.givenIn(config));
    var sampler = new LoadSampler(replicas, data.loads(), nanoTime);
    return new PlacementService(self, replicas, maps, placer, sampler, data.mapWriter(), client);
  }

  private IngestService ingestService() {
    Limits limits = Options.rpc(config).limits();
    return new IngestService(peerId, server, maps, limits, state::noRoom, data.lockQueue(), loop);
  }

  private BackupService backupService() throws IOException {
    return new BackupService(
        config.get(Setting.CLUSTER_ID),
        server,
        resources.files(),
        volumes.data().root().resolve("shards"),
        disks::room,
        data.meta(),
        loop);
  }

  /** Begins to follow the shard map. Other nodes must be able to reach this one by now. */
  public void start() {
    data.start();
    MemberTasks tasks = closers.add("reconcilers", new MemberTasks(parts(), loop));
    members = tasks;
    maps.onUpdate(map -> tasks.wake());
    listener.tellChanges(
        () -> {
          data.wakeCalls();
          tasks.wake();
        });
    listener.tellRosters(tasks::rosterChanged);
    disks.whenChanged(tasks::wakeRoom);
    // For what has changed since their first steps.
    tasks.wake();
    readiness.start(loop, grpcHealth::look);
    var polls = new ForegroundPolls(nodeId, maps, peers::recent, data.background().foreground());
    loop.every("foreground", ForegroundPolls.PERIOD, polls::tick);
    watchHealth();
    sampler.start(health::isComparing, List.of(health::read, pulse::read));
    access.start();
    backups.start();
  }

  private MemberTasks.Parts parts() {
    MapWriter writer = data.mapWriter();
    Joiner joiner =
        new Joiner(Options.info(config.self(), peerId), maps, writer, peers, data::refreshMap);
    state.require("member", "known to the cluster", joiner::problem);
    Predicate<Shard> hasRoom = shard -> room.noRoom(shard).isEmpty();
    return new MemberTasks.Parts(
        keeper,
        joiner,
        new GroupChanger(peerId, maps, replicas, peers, successors, data::readMap),
        soon -> new RosterChanger(maps, replicas, hasRoom, data::refreshMap, soon),
        migration,
        new Coordinator(maps, writer, peers, placer, loop.lane(), nanoTime),
        () -> resources.staggerFlushes(FlushStagger.share(maps.map(), peerId)),
        room);
  }

  private void watchHealth() {
    var evacuation = new Evacuation(health::verdict, replicas, maps, successors, nanoTime);
    var steps =
        loop.blocking(
            "evacuation",
            Duration.ofSeconds(1),
            () -> Evacuation.isDue(health.verdict()),
            evacuation::step);
    listener.tellAbdications(health::abdicated);
    state.require("disks and engines", "keep up", health::problem);
    var sensors =
        new Sensors(
            data.counters().waits().pauses(),
            disks::takeReads,
            machine.eventLoops()::takeLongestLagNanos,
            replicas::replicas,
            config.capacity().processors());
    LongSupplier calls = data.background().foreground()::calls;
    health.start(
        new HealthMonitor.Feed(sampler.thread(), sensors, calls, contact::isLost, steps::wake));
  }

  /** Registers the meters of all parts. */
  public void bindTo(NodeMetrics metrics) {
    SampleMeters.add(metrics.of(sampler::now));
    Meters meters = new Meters(metrics);
    meters.add(resources, volumes.io());
    meters.add(server);
    meters.add(data);
    meters.add(state, ImmutableSet.of(volumes.data().root(), volumes.logs().root()));
    access.bindTo(metrics.registry());
    new PlacementMeters(placer).bindTo(metrics);
    watches.bindTo(metrics.registry());
    backups.bindTo(metrics.registry());
  }

  /** What the HTTP port shows of this node. */
  public AdminHttp.Pages pages(NodeMetrics metrics) {
    return new AdminHttp.Pages(
        state::health,
        status::now,
        events::recent,
        data.counters().waits().slowLog()::recent,
        metrics::scrape);
  }

  /** What the HTTP port shows of the whole cluster. */
  ClusterConsole console() {
    var questions =
        new Questions(nodeId, vitals, client, placer.attendance(), loop.platform().wallClock());
    return new ClusterConsole(nodeId, maps::map, questions, loop.platform().wallClock(), nanoTime);
  }

  /** What clients and other nodes call. */
  public List<BindableService> grpcServices() {
    return services;
  }

  /** Refuses the gRPC calls that are meant for another node, cluster or founding. */
  public ServerInterceptor addressee() {
    return Addressee.guard(
        nodeId, () -> new ClusterIdentity(maps.map().clusterId(), maps.foundingId()));
  }

  /** Must see each gRPC call and HTTP request that is meant for this node. */
  public AccessControl access() {
    return access;
  }

  public NodeVolumes volumes() {
    return volumes;
  }

  public ReplicaServer server() {
    return server;
  }

  public ReplicaDirectory replicas() {
    return replicas;
  }

  public ShardMapHolder maps() {
    return maps;
  }

  public NodeState state() {
    return state;
  }

  public DataPlane data() {
    return data;
  }

  Readiness readiness() {
    return readiness;
  }

  ControlLoop loop() {
    return loop;
  }

  /**
   * Hands the node's work to the others within {@code node.shutdown-millis}, and then closes its
   * parts in reverse order. Idempotent.
   */
  @Override
  public void close() {
    // Nobody may move a leadership here any more.
    state.stopping();
    grpcHealth.look();
    health.close();
    Optional.ofNullable(members).ifPresent(MemberTasks::close);
    resources.freeFlushes();
    try {
      new GracefulShutdown(replicas, maps, successors, loop)
          .run(config.get(Setting.NODE_SHUTDOWN_MILLIS), data::beginShutdown);
      pulse.finish(sampler.now());
    } catch (RuntimeException e) {
      // After a fault, groups close by themselves meanwhile.
      LOG.info("handing over failed; the stop goes on: {}", e.toString());
    }
    sampler.close();
    // Before the connections: whoever still waits is told why.
    data.close();
    // Before the parts that its reconcilers use.
    loop.close();
    closers.close();
  }
}
