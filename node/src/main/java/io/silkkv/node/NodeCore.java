package io.silkkv.node;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.silkkv.node.boot.Closers;
import io.silkkv.node.boot.GracefulShutdown;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.boot.StartSteps;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.observe.admin.AdminRelay;
import io.silkkv.node.observe.console.ClusterConsole;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.node.observe.metrics.NodeMetrics;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.serve.access.AccessControl;
import io.silkkv.node.serve.ready.NodeState;
import io.silkkv.node.serve.ready.Readiness;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A whole node, from its disks up to its gRPC services, and the order in which its parts start and
 * stop. It reaches threads, clocks, files and other nodes only through a {@link Machine}, so
 * production and the simulation run the same node. Thread-safe.
 *
 * <p>The parts are wired in four stages, each of which knows only those before it: {@link
 * ReplicaWiring}, {@link ServingWiring}, {@link MemberWiring} and {@link MonitoringWiring}.
 *
 * <p>Life: construct, serve {@link #grpcServices} behind {@link #addressee} and {@link #access},
 * {@link #start}, {@link #close}.
 */
public final class NodeCore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCore.class);

  private final ReplicaWiring base;
  private final ServingWiring serving;
  private final MemberWiring members;
  private final MonitoringWiring monitoring;
  private final List<BindableService> services;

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
    base = new ReplicaWiring(config, machine, faults, closers, steps);
    serving = new ServingWiring(base, faults);
    members = new MemberWiring(base, serving, faults);
    monitoring = new MonitoringWiring(base, serving, members);
    services = allServices(closers);
  }

  private List<BindableService> allServices(Closers closers) throws IOException {
    List<BindableService> all = new ArrayList<>(serving.data.services());
    var relay = new AdminRelay(base.nodeId, base.channels::channel);
    all.add(relay.around(monitoring.adminService()));
    all.add(relay.around(members.placement));
    all.addAll(List.of(serving.health, serving.watches, serving.watches.historyService()));
    all.addAll(List.of(monitoring.vitals, base.incarnation.service(), serving.grpcHealth));
    all.add(relay.around(serving.access.service()));
    all.add(relay.around(monitoring.diagnosticsService()));
    all.add(relay.around(base.server.transferService()));
    all.add(relay.around(closers.add("ingest", serving.ingestService())));
    all.add(relay.around(closers.add("backups", serving.backupService())));
    return List.copyOf(all);
  }

  /** Begins to follow the shard map. Other nodes must be able to reach this one by now. */
  public void start() {
    serving.data.start();
    members.start(monitoring.report::changed);
    serving.start(monitoring.report::changed);
    monitoring.start();
    serving.access.start();
    serving.backups.start();
  }

  /** Registers the meters of all parts. */
  public void bindTo(NodeMetrics metrics) {
    monitoring.bindTo(metrics);
  }

  /** What the HTTP port shows of this node. */
  public AdminHttp.Pages pages(NodeMetrics metrics) {
    return monitoring.pages(metrics);
  }

  /** What the HTTP port shows of the whole cluster. */
  ClusterConsole console() {
    return monitoring.console();
  }

  /** What clients and other nodes call. */
  public List<BindableService> grpcServices() {
    return services;
  }

  /** Refuses the gRPC calls that are meant for another node, cluster or incarnation. */
  public ServerInterceptor addressee() {
    return Addressee.guard(
        base.nodeId,
        () -> new ClusterIdentity(base.maps.map().clusterId(), base.maps.incarnationId()));
  }

  /** Must see each gRPC call and HTTP request that is meant for this node. */
  public AccessControl access() {
    return serving.access;
  }

  public NodeVolumes volumes() {
    return base.volumes;
  }

  public ReplicaServer server() {
    return base.server;
  }

  public ReplicaDirectory replicas() {
    return base.replicas;
  }

  public ShardMapHolder maps() {
    return base.maps;
  }

  public NodeState state() {
    return serving.state;
  }

  public DataPlane data() {
    return serving.data;
  }

  Readiness readiness() {
    return serving.readiness;
  }

  ControlLoop loop() {
    return base.loop;
  }

  /**
   * Hands the node's work to the others within {@code node.shutdown-millis}, and then closes its
   * parts in reverse order. Idempotent.
   */
  @Override
  public void close() {
    // Nobody may move a leadership here any more.
    serving.state.stopping();
    serving.grpcHealth.poll();
    serving.health.close();
    members.stop();
    base.resources.freeFlushes();
    try {
      new GracefulShutdown(base.replicas, base.maps, members.successors, base.loop)
          .run(base.config.get(Setting.NODE_SHUTDOWN_MILLIS), serving.data::beginShutdown);
      monitoring.finishRecording();
    } catch (RuntimeException e) {
      // After a fault, groups close by themselves meanwhile.
      LOG.info("handing over failed; the stop goes on: {}", e.toString());
    }
    monitoring.sampler.close();
    // Before the connections: whoever still waits is told why.
    serving.data.close();
    // Before the parts that its reconcilers use.
    base.loop.close();
    base.closers.close();
  }
}
