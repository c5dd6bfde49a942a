package io.silkkv.node;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.BindableService;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.IoPolicy;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.node.access.AccessControl;
import io.silkkv.node.access.MetaShard;
import io.silkkv.node.admin.AdminHttp;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.admission.ClientMeters;
import io.silkkv.node.admission.Connections;
import io.silkkv.node.backup.BackupService;
import io.silkkv.node.config.NodeAddress;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.console.ClusterConsole;
import io.silkkv.node.console.Questions;
import io.silkkv.node.console.VitalsService;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.figures.Surveyor;
import io.silkkv.node.ingest.IngestService;
import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.Peers;
import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.member.RosterChanger;
import io.silkkv.node.member.SoloSplitter;
import io.silkkv.node.member.TurnTaker;
import io.silkkv.node.placement.PlacementMeters;
import io.silkkv.node.placement.Placer;
import io.silkkv.node.rpc.AdminPeers;
import io.silkkv.node.rpc.GrpcEndpoint;
import io.silkkv.node.rpc.GrpcThreads;
import io.silkkv.node.rpc.NodeChannels;
import io.silkkv.node.rpc.NodeServices;
import io.silkkv.node.rpc.PlacementService;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.node.storage.LogVolume;
import io.silkkv.node.storage.NodeDisks;
import io.silkkv.node.tls.TlsWatch;
import io.silkkv.node.watch.WatchService;
import io.silkkv.raftsm.ReplicaListener;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.router.Feature;
import io.silkkv.router.Limits;
import io.silkkv.router.Link;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It starts in the order of its constructor, from the disk outwards to the network;
 * {@link #close} first hands its work to the others and then goes the other way. Several may run in
 * one JVM, each with its own {@link io.silkkv.node.config.Capacity}. Thread-safe.
 */
public final class KvNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);
  private static final String VERSION = "0.1.0";

  private final NodeConfig config;
  private final Closers closers;
  private final NodeTls tls;
  private final DataDirectory directory;
  private final LogVolume logs;
  private final NodeVolumes volumes;
  private final EngineResources resources;
  private final ReplicaServer server;
  private final NodeState state;
  private final NodeServices services;
  private final AccessControl access;
  private final TurnTaker turns;
  private final Placer placer;
  private final MemberTasks members;
  private final Departure departure;
  private final ShardMapHolder maps;
  private final Readiness readiness;

  /**
   * Starts a node; returns before it has caught up, see {@link #ready}.
   *
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @throws StartException when it cannot start, with what to do about it
   */
  public static KvNode start(NodeConfig config, FaultHandler faults, LongSupplier nanoTime) {
    return start(config, faults, nanoTime, 0);
  }

  /** For a node that has its process to itself, and so may warm up first. */
  static KvNode start(
      NodeConfig config, FaultHandler faults, LongSupplier nanoTime, int warmUpMillis) {
    Closers closers = new Closers();
    boolean started = false;
    try {
      KvNode node =
          new KvNode(
              Introduction.complete(config, nanoTime), faults, nanoTime, warmUpMillis, closers);
      started = true;
      return node;
    } catch (IOException | RuntimeException e) {
      throw StartException.of(e, config.get(Setting.NODE_DATA_DIR));
    } finally {
      if (!started) {
        closers.close();
      }
    }
  }

  private KvNode(
      NodeConfig config,
      FaultHandler faults,
      LongSupplier nanoTime,
      int warmUpMillis,
      Closers closers)
      throws IOException {
    this.config = config;
    this.closers = closers;
    NodeConfig.Member self = config.self();
    Host.log(config);
    tls = Options.tls(config);
    IoCounters io = new IoCounters();
    IoCounters firstIo = new IoCounters(io);
    LocalFileSystem files = new LocalFileSystem(firstIo, Options.directIo(config));
    directory = closers.add("data directory", openDirectory(files));
    AdminHttp http = closers.add("HTTP", startHttp());
    logs = closers.add("log directory", openLogs(files));
    volumes = new NodeVolumes(config, files, directory, logs, closers, nanoTime);
    Host.loadLibraries(directory.root());
    TlsWatch tlsWatch =
        closers.add("TLS watch", TlsWatch.start(tls, config.get(Setting.TLS_RELOAD_MILLIS)));
    String peerId = directory.identity().peerId();
    maps = loadMap();
    AddressCheck.run(config, files, directory, logs.root(), maps);
    Warming.run(config, maps, tls, warmUpMillis, nanoTime);
    resources = closers.add("engine resources", resources(files, firstIo, nanoTime));
    volumes.calibrate(resources);
    GrpcThreads threads = closers.add("gRPC threads", GrpcThreads.forThisMachine());
    NodeChannels channels = closers.add("channels", new NodeChannels(maps, threads, tls, nanoTime));
    closers.add("fence", Fence.start(config, directory, maps, channels, faults));
    EventLog events = new EventLog(InstantSource.system());
    // The scheduler can do nothing for logs on another volume.
    boolean oneVolume = logs.sharesDataVolume();
    NodeListener listener =
        new NodeListener(faults, events, oneVolume ? resources::logSynced : nanos -> {});
    EngineSettings engine = new EngineSettings(SmallVolumes.of(config).engineOptions());
    NodeDisks disks = volumes.start(resources, io, faults);
    server = closers.add("Raft server", startRaft(engine, channels, listener, disks, nanoTime));
    resources.countTraffic(
        oneVolume ? server::loggedBytes : () -> 0, () -> server.replication().appendBytesSent());
    ReplicaDirectory replicas = new ServerReplicas(server, peerId, maps);
    Peers peers = new AdminPeers(channels);
    var storage = new KeptStorage(server, directory);
    var keeper = new ReplicaKeeper(peerId, maps, replicas, storage, peers, this::refreshMap);
    listener.ask(keeper::mayEnd);
    keeper.start(StartedGroups.of(peerId, maps, peers));
    CatchUp catchUp = new CatchUp(peerId, maps, replicas, new PeerCommits(channels));
    DiskRoom room = new DiskRoom(self.id(), disks::figures, peers, maps, replicas, nanoTime);
    turns = turns(maps, peers, nanoTime);
    state = new NodeState(faults, maps, catchUp, replicas, room, disks.volumes());
    services =
        closers.add(
            "services",
            new NodeServices(
                identity(io, events, engine),
                replicas,
                maps,
                channels,
                Options.rpc(config),
                state,
                nanoTime));
    access = closers.add("access control", accessControl(replicas, maps, channels));
    placer = Placing.placer(config, channels, events, nanoTime);
    NodeMetrics metrics = metrics(io, replicas, tlsWatch);
    VitalsService vitals = console(http, maps, channels, events, nanoTime);
    List<BindableService> more = more(replicas, channels, metrics, disks, nanoTime);
    listen(threads, http, metrics, events, vitals, more);
    departure = new Departure(self.id(), replicas, maps, nanoTime);
    members = closers.add("members", members(keeper, maps, replicas, peers, room));
    follow(maps, listener, disks);
    logStart(self);
    readiness = closers.add("readiness watch", new Readiness(peerId, maps, catchUp, state));
  }

  private NodeServices.Identity identity(IoCounters io, EventLog events, EngineSettings engine) {
    return new NodeServices.Identity(
        config.self().id(),
        directory.identity().peerId(),
        VERSION,
        true,
        resources::io,
        () -> Volume.traffic(io, server),
        events::recent,
        turns::status,
        engine,
        config.capacity().processors());
  }

  private TurnTaker turns(ShardMapHolder maps, Peers peers, LongSupplier nanoTime) {
    return new TurnTaker(
        directory.identity().peerId(),
        maps,
        peers,
        new TurnTaker.Scheduler(resources::strain, resources::take, resources::staggerFlushes),
        config.get(Setting.IO_TURNS) && config.ioPolicy() instanceof IoPolicy.Silk,
        nanoTime);
  }

  private AccessControl accessControl(
      ReplicaDirectory replicas, ShardMapHolder maps, NodeChannels channels) throws IOException {
    AccessControl control =
        new AccessControl(
            new AccessControl.Options(config.get(Setting.ACCESS_ENFORCE), tls.mode()),
            directory,
            new MetaShard(
                services::readMeta, replicas, maps, node -> channels.channel(node, Link.SHORT)),
            InstantSource.system());
    tls.onRefusal(control::refused);
    state.require("users and roles", "known", control::problem);
    return control;
  }

  private DataDirectory openDirectory(FileSystem files) throws IOException {
    return DataDirectory.open(
        files,
        config.get(Setting.NODE_DATA_DIR),
        new DataDirectory.Owner(config.get(Setting.CLUSTER_ID), config.self().id()),
        Options.claim(config));
  }

  private LogVolume openLogs(FileSystem files) throws IOException {
    return LogVolume.open(files, directory, config.get(Setting.NODE_LOG_DIR).orElse(null));
  }

  private AdminHttp startHttp() throws IOException {
    NodeAddress address = config.listen().http();
    return Listening.on(
        "http-address",
        address,
        () -> AdminHttp.start(address.toSocketAddress(), config.capacity().openFiles(), tls));
  }

  private EngineResources resources(LocalFileSystem files, IoCounters io, LongSupplier nanoTime) {
    EngineResources made =
        EngineResources.create(
            files,
            io,
            new EngineResources.Options(
                config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES),
                config.get(Setting.ENGINE_BLOCK_CACHE_BYTES),
                config.ioPolicy()),
            nanoTime,
            // Names of tables come from it, and a clock that starts at boot can repeat.
            new SecureRandom().nextLong());
    made.writeBlobsOnlyIf(() -> maps.map().allows(Feature.BLOB_FILES));
    return made;
  }

  private void logStart(NodeConfig.Member self) {
    LOG.info(
        "node {} serves {}, Raft on {}, HTTP on {}, data in {}, logs in {}, I/O policy {}",
        self.id(),
        self.address(),
        self.raft(),
        self.http(),
        config.get(Setting.NODE_DATA_DIR),
        logs.root(),
        config.ioPolicy());
  }

  private NodeMetrics metrics(IoCounters io, ReplicaDirectory replicas, TlsWatch tlsWatch) {
    NodeMetrics metrics = closers.add("metrics", new NodeMetrics(replicas));
    Meters.add(metrics, resources);
    Meters.addIo(metrics, resources);
    Meters.add(metrics, io, server);
    Meters.add(metrics, server);
    Meters.add(metrics, services);
    Meters.add(metrics, turns);
    Meters.add(metrics, state, List.of(directory.root(), logs.root()));
    VolumeMeters.add(metrics, state.volumes());
    access.bindTo(metrics.registry());
    new PlacementMeters(placer).bindTo(metrics.registry());
    tlsWatch.bindTo(metrics.registry());
    return metrics;
  }

  /** Placement, watches, and the services that move whole files. */
  private List<BindableService> more(
      ReplicaDirectory replicas,
      NodeChannels channels,
      NodeMetrics metrics,
      NodeDisks disk,
      LongSupplier nanoTime)
      throws IOException {
    String peerId = directory.identity().peerId();
    Limits limits = Options.rpc(config).limits();
    var node = new WatchService.Node(config.self().id(), server, maps, channels, this::refreshMap);
    WatchService watches =
        closers.add(
            "watches", WatchService.start(node, config.get(Setting.WATCH_MAX_WATCHES), nanoTime));
    watches.bindTo(metrics.registry());
    return List.of(
        watches,
        watches.historyService(),
        new PlacementService(
            Placing.self(config),
            replicas,
            maps,
            placer,
            new Surveyor(replicas, services.loads(), nanoTime),
            services,
            channels),
        server.transferService(),
        closers.add("ingest", new IngestService(peerId, server, maps, limits, state::noRoom)),
        closers.add(
            "backups",
            new BackupService(
                config.get(Setting.CLUSTER_ID),
                server::replica,
                resources.files(),
                directory.root().resolve("shards"),
                disk::room,
                nanoTime)));
  }

  /** The first pages that show data, so the gate comes up here. */
  private VitalsService console(
      AdminHttp http,
      ShardMapHolder maps,
      NodeChannels channels,
      EventLog events,
      LongSupplier nanoTime) {
    String id = config.self().id();
    VitalsService vitals = new VitalsService(services, state::health, events::recent, nanoTime);
    closers.add("vitals", vitals).start();
    Questions questions = new Questions(id, vitals, channels);
    http.guard(access::check);
    closers.add(
        "console",
        http.show(new ClusterConsole(id, maps::map, questions, InstantSource.system(), nanoTime)));
    return vitals;
  }

  /** From here on the node can be reached. */
  private void listen(
      GrpcThreads threads,
      AdminHttp http,
      NodeMetrics metrics,
      EventLog events,
      VitalsService vitals,
      List<BindableService> more)
      throws IOException {
    server.closeEntriesOn(threads::own);
    NodeConfig.Member listen = config.listen();
    List<BindableService> all = new ArrayList<>(services.services());
    all.addAll(more);
    all.add(access.service());
    all.add(vitals);
    Connections connections = new Connections(Options.clients(config));
    new ClientMeters(connections).bindTo(metrics.registry());
    Listening.on(
        "address",
        listen.address(),
        () ->
            closers.add(
                "gRPC",
                GrpcEndpoint.start(
                    listen.address().toSocketAddress(), threads, all, connections, tls, access)));
    services.start();
    access.start();
    closers.add(
        "HTTP pages",
        http.show(
            new AdminHttp.Pages(
                state::health,
                this::statusJson,
                () -> json(events.recent()),
                services.counters().waits().slowLog()::recent,
                metrics::scrape)));
  }

  private ShardMapHolder loadMap() throws IOException {
    ShardMap map = directory.shardMap();
    ShardMap configured = Options.initialMap(config);
    if (map == null) {
      return new ShardMapHolder(configured, false);
    }
    if (map.featureLevel() > Feature.SUPPORTED_LEVEL) {
      // This release would rewrite the map without the fields that it does not know.
      throw new StartException(
          StartException.BAD_INPUT,
          "the cluster uses feature level "
              + map.featureLevel()
              + ", but this release supports "
              + Feature.SUPPORTED_LEVEL
              + "; use a newer SilkKV");
    }
    if (map.shards().size() != configured.shards().size()) {
      LOG.info(
          "cluster.shards={} only counts when a cluster is created; this one has {} shards",
          configured.shards().size(),
          map.shards().size());
    }
    return new ShardMapHolder(map, true);
  }

  private ReplicaServer startRaft(
      EngineSettings engine,
      NodeChannels channels,
      ReplicaListener listener,
      NodeDisks disks,
      LongSupplier nanoTime)
      throws IOException {
    return Listening.on(
        "raft-address",
        config.listen().raft(),
        () ->
            ReplicaServer.start(
                Options.server(config, directory.identity().peerId(), tls, logs.root()),
                resources,
                engine,
                listener,
                peerId -> channels.channelOfPeer(peerId, Link.BULK),
                disks::room,
                disks.logs()::room,
                nanoTime));
  }

  private void follow(ShardMapHolder maps, NodeListener listener, NodeDisks disks) {
    disks.whenChanged(members::wakeRoom);
    server.receiveOnlyIf(disks.logs()::takesEntries);
    maps.onUpdate(map -> members.wake());
    listener.tellChanges(members::wake);
    members.start();
  }

  /** What follows the shard map from now on. */
  private MemberTasks members(
      ReplicaKeeper keeper,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Peers peers,
      DiskRoom room) {
    String peerId = directory.identity().peerId();
    Joiner joiner =
        new Joiner(
            Options.info(config.self(), peerId),
            maps,
            services.mapWriter(),
            peers,
            services::refreshMap);
    state.require("member", "known to the cluster", joiner::problem);
    Predicate<Shard> hasRoom = shard -> room.noRoom(shard).isEmpty();
    return new MemberTasks(
        keeper,
        joiner,
        new GroupChanger(peerId, maps, replicas, peers, services::readMap),
        (flushing, tickSoon) ->
            new RosterChanger(maps, replicas, hasRoom, services::refreshMap, flushing, tickSoon),
        new SoloSplitter(maps, replicas, hasRoom),
        new Coordinator(maps, services.mapWriter(), peers, placer, room.nanoTime()),
        turns,
        room);
  }

  /** Raft may close a group before the services are there. */
  private void refreshMap() {
    NodeServices started = services;
    if (started != null) {
      started.refreshMap();
    }
  }

  private String statusJson() {
    return json(services.status());
  }

  private static String json(MessageOrBuilder message) {
    try {
      return JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a message without a JSON form", e);
    }
  }

  /** Its name and addresses, also where its settings left them open. */
  public NodeConfig.Member self() {
    return config.self();
  }

  /** Completes when the node has caught up since its start. */
  public CompletableFuture<Void> ready() {
    return readiness.ready();
  }

  /** The shard map, as far as this node knows it. */
  ShardMap map() {
    return maps.map();
  }

  /** Completes when the node learns that it was taken out of its cluster: it will not be ready. */
  CompletableFuture<Void> forgotten() {
    return readiness.forgotten();
  }

  /** Stops cleanly: within {@code node.shutdown-millis} plus what closing takes. Idempotent. */
  @Override
  public void close() {
    LOG.info("stopping");
    // Nobody may move a leadership here any more.
    state.stopping();
    members.close();
    services.beginShutdown();
    resources.freeFlushes();
    try {
      departure.run(config.get(Setting.NODE_SHUTDOWN_MILLIS));
    } catch (RuntimeException e) {
      // After a fault, groups close by themselves meanwhile.
      LOG.info("handing over failed; the stop goes on: {}", e.toString());
    }
    // Before the connections: whoever still waits is told why.
    services.close();
    closers.close();
    LOG.info("stopped");
  }
}
