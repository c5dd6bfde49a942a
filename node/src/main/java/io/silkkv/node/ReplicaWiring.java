package io.silkkv.node;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.node.boot.Closers;
import io.silkkv.node.boot.Fence;
import io.silkkv.node.boot.NodeListener;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.boot.StartSteps;
import io.silkkv.node.cluster.incarnation.OwnIncarnation;
import io.silkkv.node.cluster.incarnation.PeerIncarnations;
import io.silkkv.node.cluster.map.LeaseReads;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ServerReplicas;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.ReplicaKeeper;
import io.silkkv.node.cluster.member.ServerStorage;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.cluster.peer.PeerStatusCache;
import io.silkkv.node.cluster.view.ClusterView;
import io.silkkv.node.observe.diagnosis.RecordedEvents;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.disk.NodeDisks;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.log.EventLog;
import io.silkkv.node.serve.access.AccessControl;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.TrafficClass;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * The first stage of a {@link NodeCore}: its volumes, its engines, its channels to other nodes, and
 * the Raft server with the replicas. Thread-safe.
 */
final class ReplicaWiring {
  final NodeConfig config;
  final Machine machine;
  final Closers closers;
  final String nodeId;
  final String peerId;
  final ControlLoop loop;
  final EventLog events;

  final NodeVolumes volumes;
  final EngineResources resources;
  final EngineSettings engine;
  final NodeDisks disks;
  final NodeListener listener;
  final ReplicaServer server;
  final ReplicaDirectory replicas;

  final ShardMapHolder maps;
  final NodeChannels channels;
  final PeerClient client;
  final ClusterView view;
  final OwnIncarnation incarnation;
  final PeerStatusCache peers;
  final ReplicaKeeper keeper;

  /** Does nothing at first: Raft may close a group before the request path is there. */
  private volatile Runnable refreshMap = () -> {};

  /** Opens the disks and the replicas on them. May wait a few seconds for other nodes. */
  ReplicaWiring(
      NodeConfig config, Machine machine, FaultHandler faults, Closers closers, StartSteps steps)
      throws IOException {
    this.config = config;
    this.machine = machine;
    this.closers = closers;
    Platform platform = machine.platform();
    LongSupplier nanoTime = platform.nanoTime();
    volumes = new NodeVolumes(config, machine, closers, steps);
    nodeId = config.self().id();
    peerId = volumes.data().identity().peerId();
    maps = volumes.loadMap();
    checkSettings(faults);
    steps.loaded(volumes, maps);

    loop = closers.add("control loop", ControlLoop.staggered(platform));
    events = new EventLog(platform.wallClock());
    noteFirstStart();
    resources = volumes.startEngines();
    channels =
        closers.add(
            "channels", new NodeChannels(maps, machine.eventLoops(), machine::connect, nanoTime));
    client = new PeerClient(channels);
    view = new ClusterView(nodeId, maps, client, nanoTime);
    incarnation = new OwnIncarnation(volumes.data(), maps, client, loop);
    PeerIncarnations others = Fence.start(config, volumes.data(), maps, client, view, faults, loop);

    // The scheduler can do nothing for logs on another volume.
    boolean oneVolume = volumes.logs().sharesDataVolume();
    listener =
        new NodeListener(faults, events, oneVolume ? resources::logSynced : nanos -> {}, others);
    engine = new EngineSettings(volumes.sizes().engineOptions());
    disks = volumes.start(resources, faults);
    server = startReplicas(oneVolume && config.get(Setting.IO_COUNT_LOG));
    replicas = new ServerReplicas(server, peerId, maps);
    peers = new PeerStatusCache(client, nanoTime);
    keeper = openGroups();
  }

  /** From now on the replicas ask this to read the shard map again. */
  void refreshMapBy(Runnable refresh) {
    refreshMap = refresh;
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
    maps.onUpdate(map -> {
      try {
        if (!checked.getAndSet(true)) {
          new ClusterSettings(map.policy().settings()).admit(own);
        }
      } catch (ConfigException e) {
        faults.fatal("its settings do not fit the cluster", e);
      }
    });
  }

  /** Tells the recording that it lacks nothing before: no node of this name has run. */
  private void noteFirstStart() {
    AtomicBoolean known = new AtomicBoolean(maps.confirmed());
    boolean founder = volumes.data().identity().isFounder();
    maps.onUpdate(map -> {
      if (!known.getAndSet(true) && (founder || map.findNode(nodeId) == null)) {
        String as = founder ? RecordedEvents.FOUNDER : "joiner";
        events.add(RecordedEvents.FIRST_START, 0, Map.of(RecordedEvents.AS, as));
      }
    });
  }

  private ReplicaServer startReplicas(boolean countsLog) throws IOException {
    ReplicaServer started =
        closers.add(
            "Raft server",
            machine.startReplicas(
                NodeOptions.server(config, volumes, maps, machine.tls()),
                resources,
                engine,
                listener,
                peer -> channels.channelOfPeer(peer, TrafficClass.BULK),
                disks::usableBytes,
                disks.logs()::usableBytes));
    started.findShardsIn(maps::map);
    started.follow(loop.rest());
    listener.onWork(loop.rest()::end);
    started.closeEntriesOn(channels.threads()::own);
    started.leaseWhile(new LeaseReads(maps::map));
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
    var kept = new ServerStorage(server, volumes.data()::keep);
    var made = new ReplicaKeeper(peerId, maps, replicas, kept, peers, () -> refreshMap.run());
    listener.ask(made::mayEnd);
    listener.knowShards(id -> maps.map().byId(id) != null);
    incarnation.open(made::start);
    return made;
  }
}
