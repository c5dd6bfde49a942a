package io.silkkv.node;

import io.silkkv.node.boot.AddressCheck;
import io.silkkv.node.boot.Closers;
import io.silkkv.node.boot.DirectoryClaim;
import io.silkkv.node.boot.Host;
import io.silkkv.node.boot.HostNameWait;
import io.silkkv.node.boot.LocalMachine;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.boot.PortBinding;
import io.silkkv.node.boot.SeedDiscovery;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.boot.StartSteps;
import io.silkkv.node.boot.warmup.CompilerPriority;
import io.silkkv.node.cluster.incarnation.FirstStart;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.tls.TlsWatch;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.node.net.transport.GrpcEndpoint;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.node.observe.metrics.NodeMeters;
import io.silkkv.node.observe.metrics.NodeMetrics;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.log.StandardStreams;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: a {@link NodeCore} on this machine, with its sockets, TLS, HTTP and warm-up.
 * Several may run in one JVM, each with its own {@link io.silkkv.node.platform.config.Capacity}.
 * Thread-safe.
 */
public final class KvNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);

  private final NodeConfig config;
  private final Closers closers;
  private final LocalMachine machine;
  private final NodeCore core;

  /**
   * Starts a node; returns before it has caught up, see {@link #ready}. With an empty data
   * directory it first waits for the other founders, until it is interrupted.
   *
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @throws StartException when it cannot start, with what to do about it
   */
  public static KvNode start(NodeConfig config, FaultHandler faults, LongSupplier nanoTime) {
    return start(config, faults, nanoTime, new Prelude(Duration.ZERO, 0, () -> {}, () -> {}));
  }

  /**
   * For a node that has its process to itself, and so may warm up first.
   *
   * @param locked runs once no other process can be this node
   * @param warmedUp runs after the warm-up, before the node opens its replicas
   */
  static KvNode start(
      NodeConfig config,
      FaultHandler faults,
      LongSupplier nanoTime,
      int warmUpMillis,
      Runnable locked,
      Runnable warmedUp) {
    Duration quiet = warmUpMillis == 0 ? FirstStart.BRIEF_QUIET : FirstStart.QUIET;
    return start(config, faults, nanoTime, new Prelude(quiet, warmUpMillis, locked, warmedUp));
  }

  /** What comes before the replicas are opened. For {@code quiet}, see {@link FirstStart}. */
  private record Prelude(Duration quiet, int warmUpMillis, Runnable locked, Runnable warmedUp) {}

  private static KvNode start(
      NodeConfig config, FaultHandler faults, LongSupplier nanoTime, Prelude prelude) {
    Closers closers = new Closers();
    boolean started = false;
    try {
      HostNameWait.await(config.listen(), nanoTime);
      NodeConfig complete = SeedDiscovery.complete(config, nanoTime);
      KvNode node = new KvNode(complete, faults, nanoTime, prelude, closers);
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
      NodeConfig given,
      FaultHandler faults,
      LongSupplier nanoTime,
      Prelude prelude,
      Closers closers)
      throws IOException {
    this.closers = closers;
    Host.log(given);
    machine = new LocalMachine(given, nanoTime, closers);
    Host.sizeWarning(machine.cpuLimit().getAsDouble()).ifPresent(LOG::warn);
    EarlySteps early = new EarlySteps(given, prelude);
    config =
        given.completed(
            DirectoryClaim.await(given, machine, prelude.quiet(), early),
            given.self().id(),
            List.of());
    core = new NodeCore(config, machine, faults, closers, early);
    NodeMetrics metrics = closers.add("metrics", new NodeMetrics(core.replicas()));
    metrics
        .of(() -> config)
        .with("cluster_id", config.get(Setting.CLUSTER_ID).toString())
        .flag("node_info", _ -> true);
    metrics.of(machine::reopenedFiles).counter("tables_reopens", Long::doubleValue);
    StandardStreams.bindTo(metrics.registry(), "silkkv.log.dropped.lines");
    machine.tls().onRefusal(core.access()::refused);
    TlsWatch.start(machine.tls(), config.get(Setting.TLS_RELOAD_MILLIS), core.loop())
        .bindTo(metrics.registry());
    core.bindTo(metrics);
    AdminHttp http = Objects.requireNonNull(early.http);
    http.guard(core.access()::check);
    closers.add("console", http.show(core.console()));
    listen(metrics);
    core.start();
    core.loop().bindTo(metrics.registry());
    closers.add("HTTP pages", http.show(core.pages(metrics)));
    logStart(config.self());
  }

  /** Confined to the thread that starts the node. */
  private final class EarlySteps implements StartSteps {
    private final NodeConfig given;
    private final Prelude prelude;
    private @Nullable AdminHttp http;

    EarlySteps(NodeConfig given, Prelude prelude) {
      this.given = given;
      this.prelude = prelude;
    }

    /** Liveness probes are answered during the rest of the start. */
    @Override
    public void locked() throws IOException {
      if (http == null) {
        http = closers.add("HTTP", startHttp(given));
        http.allowHosts(given.get(Setting.NODE_HTTP_HOSTS));
        prelude.locked().run();
      }
    }

    @Override
    public void loaded(NodeVolumes volumes, ShardMapHolder maps) throws IOException {
      Host.loadLibraries(volumes.data().root());
      AddressCheck.run(config, volumes.data(), volumes.logs().root(), maps);
      Warming.run(
          config, maps, machine.tls(), prelude.warmUpMillis(), machine.platform().nanoTime());
      prelude.warmedUp().run();
    }
  }

  private AdminHttp startHttp(NodeConfig given) throws IOException {
    NodeAddress address = given.listen().http();
    return PortBinding.on(
        "http-address",
        address,
        () ->
            AdminHttp.start(
                address.toSocketAddress(), given.capacity().openFiles(), machine.tls()));
  }

  /** From here on the node can be reached. */
  private void listen(NodeMetrics metrics) throws IOException {
    NodeConfig.Member listen = config.listen();
    ClientConnections connections = new ClientConnections(NodeOptions.clients(config));
    new NodeMeters(metrics).add(connections);
    PortBinding.on(
        "address",
        listen.address(),
        () ->
            closers.add(
                "gRPC",
                GrpcEndpoint.start(
                    listen.address().toSocketAddress(),
                    machine.eventLoops(),
                    core.grpcServices(),
                    connections,
                    machine.tls(),
                    core.access(),
                    core.addressee())));
  }

  private void logStart(NodeConfig.Member self) {
    LOG.info(
        "node {} serves {}, Raft on {}, HTTP on {}, data in {}, logs in {}, I/O policy {}",
        self.id(),
        self.address(),
        self.raft(),
        self.http(),
        config.get(Setting.NODE_DATA_DIR),
        core.volumes().logs().root(),
        config.ioPolicy());
  }

  /** Its name and addresses, also where its settings left them open. */
  public NodeConfig.Member self() {
    return config.self();
  }

  /** Completes when the node has caught up since its start. */
  public CompletableFuture<Void> ready() {
    return core.readiness().ready();
  }

  /** For a node that has its process to itself. */
  void putCallsBeforeCompilers() {
    CompilerPriority.start(core.loop(), machine.idleCpu());
  }

  ReplicaDirectory replicas() {
    return core.replicas();
  }

  /** The shard map, as far as this node knows it. */
  ShardMap map() {
    return core.maps().map();
  }

  /** Completes when the node learns that it was taken out of its cluster: it will not be ready. */
  CompletableFuture<Void> forgotten() {
    return core.readiness().forgotten();
  }

  /** Stops cleanly: within {@code node.shutdown-millis} plus what closing takes. Idempotent. */
  @Override
  public void close() {
    LOG.info("stopping");
    core.close();
    LOG.info("stopped");
  }
}
