package io.silkkv.node;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.BindableService;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.io.DescriptorCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.node.access.AccessControl;
import io.silkkv.node.access.RulesStore;
import io.silkkv.node.admin.AdminHttp;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.admission.ClientMeters;
import io.silkkv.node.admission.Connections;
import io.silkkv.node.backup.BackupService;
import io.silkkv.node.cluster.NodeChannels;
import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.config.NodeAddress;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.console.ClusterConsole;
import io.silkkv.node.console.Questions;
import io.silkkv.node.console.VitalsService;
import io.silkkv.node.control.ControlPlane;
import io.silkkv.node.control.NodeListener;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.ingest.IngestService;
import io.silkkv.node.placement.PlacementMeters;
import io.silkkv.node.request.Foreground;
import io.silkkv.node.rpc.GrpcEndpoint;
import io.silkkv.node.rpc.NodeServices;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.runtime.GrpcThreads;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.node.storage.LogVolume;
import io.silkkv.node.storage.NodeDisks;
import io.silkkv.node.tls.TlsWatch;
import io.silkkv.raftsm.ReplicaListener;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.Feature;
import io.silkkv.router.Limits;
import io.silkkv.router.Link;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It starts in the order of its constructor, from the disk outwards to the network;
 * {@link #close} first hands its work to the others and then goes the other way. Several may run in
 * one JVM, each with its own {@link io.silkkv.node.config.Capacity}. Thread-safe.
 */
public final class KvNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);

  private final NodeConfig config;
  private final Closers closers;
  private final NodeTls tls;
  private final ControlLoop loop;
  private final DataDirectory directory;
  private final LogVolume logs;
  private final DescriptorCache descriptors;
  private final NodeVolumes volumes;
  private final EngineResources resources;
  private final ReplicaServer server;
  private final ControlPlane plane;
  private final AccessControl access;
  private final ShardMapHolder maps;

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
              SeedDiscovery.complete(config, nanoTime), faults, nanoTime, warmUpMillis, closers);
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
    descriptors = new DescriptorCache(config.capacity().openTableFiles());
    FileSystem files = descriptors.over(new LocalFileSystem(firstIo, Options.directIo(config)));
    directory = closers.add("data directory", openDirectory(files));
    AdminHttp http = closers.add("HTTP", startHttp());
    http.allowHosts(config.get(Setting.NODE_HTTP_HOSTS));
    logs = closers.add("log directory", openLogs(files));
    volumes = new NodeVolumes(config, files, descriptors, directory, logs, closers, nanoTime);
    Host.loadLibraries(directory.root());
    loop = closers.add("control loop", new ControlLoop(Platform.system(nanoTime)));
    TlsWatch tlsWatch = TlsWatch.start(tls, config.get(Setting.TLS_RELOAD_MILLIS), loop);
    maps = loadMap();
    AddressCheck.run(config, files, directory, logs.root(), maps);
    Warming.run(config, maps, tls, warmUpMillis, nanoTime);
    resources = closers.add("engine resources", resources(files, firstIo, nanoTime));
    volumes.calibrate(resources);
    GrpcThreads threads = closers.add("gRPC threads", GrpcThreads.forThisMachine());
    NodeChannels channels = closers.add("channels", new NodeChannels(maps, threads, tls, nanoTime));
    PeerClient client = new PeerClient(channels);
    Fence.start(config, directory, maps, client, faults, loop);
    EventLog events = new EventLog(InstantSource.system());
    // The scheduler can do nothing for logs on another volume.
    boolean oneVolume = logs.sharesDataVolume();
    NodeListener listener =
        new NodeListener(faults, events, oneVolume ? resources::logSynced : nanos -> {});
    EngineSettings engine = new EngineSettings(SmallVolumes.of(config).engineOptions());
    NodeDisks disks = volumes.start(resources, io, faults);
    server = closers.add("Raft server", startRaft(engine, channels, listener, disks, nanoTime));
    resources.countTraffic(
        oneVolume && config.get(Setting.IO_COUNT_LOG) ? listener::logWrites : () -> 0,
        () -> server.replication().appendBytesSent());
    var storage =
        new ControlPlane.Storage(
            server,
            listener,
            resources,
            engine,
            directory::keep,
            disks::figures,
            disks.volumes(),
            () -> Volume.traffic(io, server));
    var settings = Options.control(config, directory.identity().peerId());
    plane =
        closers.add(
            "control plane",
            new ControlPlane(settings, storage, maps, channels, faults, events, loop));
    yieldTo(plane.services().background().foreground());
    access = closers.add("access control", accessControl(channels));
    NodeMetrics metrics = metrics(io, tlsWatch);
    List<BindableService> services = new ArrayList<>(plane.grpcServices());
    services.add(access.service());
    services.add(console(http, client, events, nanoTime));
    services.addAll(fileServices(disks));
    listen(threads, services, metrics);
    disks.whenChanged(plane::diskChanged);
    server.receiveOnlyIf(disks.logs()::takesEntries);
    server.countDowntimeIf(() -> maps.map().allows(Feature.DOWNTIME));
    server.hintExpiryIf(() -> maps.map().allows(Feature.EXPIRY_HINTS));
    plane.start();
    access.start();
    loop.bindTo(metrics.registry());
    show(http, metrics, events);
    logStart(self);
  }

  private AccessControl accessControl(NodeChannels channels) throws IOException {
    AccessControl control =
        new AccessControl(
            new AccessControl.Options(config.get(Setting.ACCESS_ENFORCE), tls.mode()),
            directory,
            new RulesStore(
                plane.services().meta(), maps, node -> channels.channel(node, Link.SHORT)),
            InstantSource.system(),
            loop);
    tls.onRefusal(control::refused);
    plane.state().require("users and roles", "known", control::problem);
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

  private EngineResources resources(FileSystem files, IoCounters io, LongSupplier nanoTime) {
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

  private void yieldTo(Foreground foreground) {
    resources.countCalls(foreground::calls);
    resources.watchPressure(foreground::pressureHere);
  }

  private NodeMetrics metrics(IoCounters io, TlsWatch tlsWatch) {
    NodeMetrics metrics = closers.add("metrics", new NodeMetrics(plane.replicas()));
    Meters.add(metrics, resources);
    Meters.addIo(metrics, resources);
    Meters.add(metrics, io, server);
    Meters.add(metrics, server);
    Meters.add(metrics, plane.services());
    Meters.add(metrics, plane.turns());
    Meters.add(metrics, plane.state(), List.of(directory.root(), logs.root()));
    VolumeMeters.add(metrics, plane.state().volumes());
    metrics.counter(
        "silkkv.tables.reopens",
        "SST and blob files opened again because the limit of open files is too low for all",
        descriptors::reopens);
    access.bindTo(metrics.registry());
    new PlacementMeters(plane.placer()).bindTo(metrics.registry());
    plane.watches().bindTo(metrics.registry());
    tlsWatch.bindTo(metrics.registry());
    return metrics;
  }

  /** The services that move whole files. */
  private List<BindableService> fileServices(NodeDisks disk) throws IOException {
    String peerId = directory.identity().peerId();
    Limits limits = Options.rpc(config).limits();
    return List.of(
        closers.add(
            "ingest",
            new IngestService(
                peerId, server, maps, limits, plane.state()::noRoom, plane.services().lockQueue())),
        closers.add(
            "backups",
            new BackupService(
                config.get(Setting.CLUSTER_ID),
                server::replica,
                resources.files(),
                directory.root().resolve("shards"),
                disk::room,
                loop)));
  }

  /** The first pages that show data, so the gate comes up here. */
  private VitalsService console(
      AdminHttp http, PeerClient peers, EventLog events, LongSupplier nanoTime) {
    String id = config.self().id();
    VitalsService vitals =
        new VitalsService(plane.services(), plane.state()::health, events::recent, nanoTime);
    vitals.start(loop);
    Questions questions = new Questions(id, vitals, peers);
    http.guard(access::check);
    closers.add(
        "console",
        http.show(new ClusterConsole(id, maps::map, questions, InstantSource.system(), nanoTime)));
    return vitals;
  }

  /** From here on the node can be reached. */
  private void listen(GrpcThreads threads, List<BindableService> all, NodeMetrics metrics)
      throws IOException {
    server.closeEntriesOn(threads::own);
    NodeConfig.Member listen = config.listen();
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
  }

  private void show(AdminHttp http, NodeMetrics metrics, EventLog events) {
    NodeServices services = plane.services();
    closers.add(
        "HTTP pages",
        http.show(
            new AdminHttp.Pages(
                plane.state()::health,
                () -> json(services.status()),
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
    return plane.ready();
  }

  /** The shard map, as far as this node knows it. */
  ShardMap map() {
    return maps.map();
  }

  /** Completes when the node learns that it was taken out of its cluster: it will not be ready. */
  CompletableFuture<Void> forgotten() {
    return plane.forgotten();
  }

  /** Stops cleanly: within {@code node.shutdown-millis} plus what closing takes. Idempotent. */
  @Override
  public void close() {
    LOG.info("stopping");
    // Before the connections: whoever still waits is told why.
    plane.leave(config.get(Setting.NODE_SHUTDOWN_MILLIS));
    // Before the parts that its reconcilers use.
    loop.close();
    closers.close();
    LOG.info("stopped");
  }
}
