package io.silkkv.node;

import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.cluster.map.MapBootstrap;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerStatusCache;
import io.silkkv.node.cluster.peer.ReplicaDiskSpace;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.observe.health.HealthMonitor;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.disk.NodeDisks;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.serve.access.AccessControl;
import io.silkkv.node.serve.access.RulesStore;
import io.silkkv.node.serve.backup.BackupService;
import io.silkkv.node.serve.backup.LastBackups;
import io.silkkv.node.serve.ingest.IngestService;
import io.silkkv.node.serve.ready.CatchUp;
import io.silkkv.node.serve.ready.HealthService;
import io.silkkv.node.serve.ready.LeaderContact;
import io.silkkv.node.serve.ready.NodeState;
import io.silkkv.node.serve.ready.Readiness;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.node.serve.watch.WatchService;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Policy;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The second stage of a {@link NodeCore}: the request path, the services that clients call, and the
 * checks that say whether the node can serve them. Thread-safe.
 */
final class ServingWiring {
  private final ReplicaWiring base;
  private final NodeConfig config;
  private final String nodeId;
  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final ControlLoop loop;

  final LeaderContact contact;
  final ReplicaDiskSpace space;
  final HealthMonitor health;
  final NodeState state;
  final Readiness readiness;
  final HealthService grpcHealth;

  final DataPlane data;
  final WatchService watches;
  final AccessControl access;
  final LastBackups backups;

  ServingWiring(ReplicaWiring base, FaultHandler faults) throws IOException {
    this.base = base;
    config = base.config;
    nodeId = base.nodeId;
    peerId = base.peerId;
    maps = base.maps;
    replicas = base.replicas;
    loop = base.loop;

    LongSupplier nanoTime = loop.nanoTime();
    NodeDisks disks = base.disks;
    PeerStatusCache peers = base.peers;
    contact = leaderContact();
    var catchUp =
        new CatchUp(peerId, maps, replicas, CatchUp.asking(peers, maps), contact::isOut, nanoTime);
    space =
        new ReplicaDiskSpace(
            nodeId,
            disks::statistics,
            base.view::statuses,
            replicas,
            loop.serialExecutor(),
            nanoTime);
    health = base.closers.add("health monitor", healthMonitor());
    state = new NodeState(faults, maps, catchUp, replicas, space, disks.volumes(), health::verdict);
    readiness = new Readiness(peerId, maps, catchUp, contact, state);
    grpcHealth = new HealthService(state::health);

    data = base.closers.add("request path", dataPlane());
    watches = base.closers.add("watches", watchService());
    access = base.closers.add("access control", accessControl(faults));
    backups = new LastBackups(data.meta(), loop);
  }

  private LeaderContact leaderContact() {
    return new LeaderContact(
        peerId,
        maps,
        replicas,
        base.view,
        Duration.ofMillis(config.get(Setting.RAFT_ELECTION_TIMEOUT_MAX_MILLIS)));
  }

  private HealthMonitor healthMonitor() {
    return new HealthMonitor(
        nodeId,
        config.get(Setting.NODE_SLOW_MILLIS),
        base.view,
        (kind, details) -> base.events.add(kind, 0, details),
        loop.nanoTime());
  }

  private DataPlane dataPlane() {
    var self = new DataPlane.Self(nodeId, true);
    var made =
        new DataPlane(self, replicas, maps, base.channels, NodeOptions.rpc(config), state, loop);
    base.refreshMapBy(made::refreshMap);
    made.readMetaOnlyIf(base.incarnation::isOpen);
    made.beginWith(initialState());
    state.require("founding id", "known", base.incarnation::problem);
    Foreground foreground = made.background().foreground();
    base.resources.countCalls(foreground::calls);
    return made;
  }

  private MapBootstrap.InitialState initialState() {
    List<String> founders = maps.map().nodes().stream().map(NodeInfo::nodeId).toList();
    return new MapBootstrap.InitialState(
        ClusterSettings.givenIn(config).founding(founders).storedIn(Policy.DEFAULT),
        AccessControl.Options.of(config).firstRecords());
  }

  private WatchService watchService() {
    var node =
        new WatchService.Node(
            nodeId,
            base.server,
            maps,
            base.channels,
            data.lockQueue(),
            data::refreshMap,
            data::keepsUp);
    return WatchService.start(node, config.get(Setting.WATCH_MAX_WATCHES), loop.platform());
  }

  private AccessControl accessControl(FaultHandler faults) throws IOException {
    var options = AccessControl.Options.of(config);
    var rules =
        new RulesStore(
            data.meta(),
            maps,
            node -> base.channels.channel(node, TrafficClass.SHORT),
            loop.platform());
    var made = new AccessControl(options, base.volumes.data(), rules, faults, loop);
    state.require("users and roles", "known", made::problem);
    return made;
  }

  /**
   * Begins to check readiness, and to follow the other nodes' leaderships and loads.
   *
   * @param whenReadinessChanges must not wait
   */
  void start(Runnable whenReadinessChanges) {
    readiness.start(loop, grpcHealth::poll, whenReadinessChanges);
    base.view.onChange(contact::look);
    base.view.onChange(() -> data.background().foreground().heard(hasBusyNeighbour()));
  }

  /** Whether a node that shares a group of data with this one has a foreground load. */
  private boolean hasBusyNeighbour() {
    Map<String, NodeStatus> statuses = base.view.statuses();
    return maps.map().groups().stream()
        .filter(
            group -> group.number() != ShardMap.META_SHARD_ID && group.replicaOn(nodeId) != null)
        .flatMap(group -> group.replicas().stream().map(ReplicaRef::nodeId))
        .filter(other -> !other.equals(nodeId))
        .map(statuses::get)
        .anyMatch(status -> status != null && Foreground.isActiveAt(status));
  }

  IngestService ingestService() {
    Limits limits = NodeOptions.rpc(config).limits();
    return new IngestService(
        peerId, base.server, maps, limits, state::noSpace, data.lockQueue(), loop);
  }

  BackupService backupService() throws IOException {
    return new BackupService(
        config.get(Setting.CLUSTER_ID),
        base.server,
        base.resources.files(),
        base.volumes.data().root().resolve("shards"),
        base.disks::usableBytes,
        data.meta(),
        loop);
  }
}
