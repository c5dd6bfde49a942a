package io.silkkv.node.sim;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.SteppedEngines;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.SimulatedServer;
import io.silkkv.raftsm.member.PeerChannels;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.Ports;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What one process of a simulated node runs on. */
final class SimulatedMachine implements Machine, EventLoops {
  private final Host host;
  private final Mount mount;
  private final Ports ports;
  private final SimulatedServer server;
  private final ScheduledExecutorService loop;

  SimulatedMachine(Host host, Mount mount, Ports ports, SimulatedServer server) {
    this.host = host;
    this.mount = mount;
    this.ports = ports;
    this.server = server;
    this.loop = host.timer("grpc");
  }

  @Override
  public Platform platform() {
    return host;
  }

  @Override
  public LongSupplier processCpu() {
    return () -> -1;
  }

  @Override
  public LongSupplier idleCpu() {
    return () -> -1;
  }

  @Override
  public DoubleSupplier cpuLimit() {
    return () -> 0;
  }

  @Override
  public Mount mount(IoCounters counters) {
    return mount;
  }

  @Override
  public EventLoops eventLoops() {
    return this;
  }

  @Override
  public Executor current() {
    return loop;
  }

  @Override
  public ScheduledExecutorService loops() {
    return loop;
  }

  /** There is no handshake: {@link Ports} tells a node who calls. */
  @Override
  public NodeTls tls() {
    return NodeTls.OFF;
  }

  @Override
  public ManagedChannel connect(String address, ClientInterceptor addressee) {
    return ports.connect(host, address, addressee);
  }

  @Override
  public EngineResources startEngines(
      Mount files, IoCounters counters, EngineResources.Options options) {
    return server.startEngines(files, options.blockCacheBytes());
  }

  @Override
  public Volumes startVolumes(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<SeveralVolumes.Disk> others,
      Volumes.Options options)
      throws IOException {
    Volumes volumes = SteppedEngines.spread(resources, root, rootSpace, others, options);
    new PeriodicTask("moving tables", volumes::move).repeat(host.timer("volumes"), () -> 1_000);
    return volumes;
  }

  @Override
  public ReplicaServer startReplicas(
      ReplicaServerOptions options,
      EngineResources resources,
      EngineSettings engine,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier usableBytes,
      LongSupplier logSpace)
      throws IOException {
    return server.startReplicas(
        options, resources, engine, listener, channels, usableBytes, logSpace);
  }
}
