package io.silkkv.node.boot;

import com.google.common.base.Suppliers;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.io.DescriptorCache;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.member.PeerChannels;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The real machine: system threads, local disks, Netty and Ratis. */
public final class LocalMachine implements Machine {
  private final NodeConfig config;
  private final Platform platform;
  private final NodeTls tls;
  private final DescriptorCache descriptors;

  // Made at their first use, because Netty must not load before Host.loadLibraries has run.
  private final Supplier<GrpcThreads> threads;
  private final Supplier<NodeChannels.Connector> connector;

  /**
   * @param closers takes the event loops once they have started
   * @throws StartException when the certificates cannot be used
   */
  public LocalMachine(NodeConfig config, LongSupplier nanoTime, Closers closers) {
    this.config = config;
    this.platform = Platform.system(nanoTime);
    this.tls = NodeOptions.tls(config);
    this.descriptors = new DescriptorCache(config.capacity().openTableFiles());
    this.threads =
        Suppliers.memoize(() -> closers.add("gRPC threads", GrpcThreads.forThisMachine()));
    this.connector = Suppliers.memoize(() -> NodeChannels.over(threads.get(), tls.credentials()));
  }

  @Override
  public Platform platform() {
    return platform;
  }

  @Override
  public LongSupplier processCpu() {
    return EngineResources.processCpuClock();
  }

  @Override
  public LongSupplier idleCpu() {
    return EngineResources.idleCpuClock();
  }

  @Override
  public DoubleSupplier cpuLimit() {
    return EngineResources.cpuLimit();
  }

  @Override
  public Mount mount(IoCounters counters) {
    return new LocalMount(
        descriptors.over(new LocalFileSystem(counters, NodeOptions.directIo(config))));
  }

  /** How often a file was opened again because the limit of open files is too low for all. */
  public long reopenedFiles() {
    return descriptors.reopens();
  }

  @Override
  public GrpcThreads eventLoops() {
    return threads.get();
  }

  @Override
  public NodeTls tls() {
    return tls;
  }

  @Override
  public ManagedChannel connect(String address, ClientInterceptor addressee) {
    return connector.get().connect(address, addressee);
  }

  @Override
  public EngineResources startEngines(
      Mount files, IoCounters counters, EngineResources.Options options) {
    // The names of SST files come from the seed, and a clock that starts at boot can repeat.
    return EngineResources.create(
        files, counters, options, platform.nanoTime(), new SecureRandom().nextLong());
  }

  @Override
  public Volumes startVolumes(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<SeveralVolumes.Disk> others,
      Volumes.Options options)
      throws IOException {
    return SeveralVolumes.start(resources, root, rootSpace, others, config.ioPolicy(), options);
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
    return PortBinding.on(
        "raft-address",
        config.listen().raft(),
        () ->
            ReplicaServer.start(
                options,
                resources,
                engine,
                listener,
                channels,
                threads.get().members(),
                usableBytes,
                logSpace,
                platform.nanoTime()));
  }
}
