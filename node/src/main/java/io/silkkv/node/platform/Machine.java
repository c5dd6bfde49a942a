package io.silkkv.node.platform;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.member.PeerChannels;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Everything that a node takes from its surroundings: threads, clocks, disks, the network, and the
 * parts that own threads. Production has one implementation and the simulation another; all the
 * rest of a node is the same in both. The caller closes what it starts.
 */
public interface Machine {
  Platform platform();

  /** The CPU time that this process has used, in nanoseconds; negative when unknown. */
  LongSupplier processCpu();

  /** The idle time of the machine's CPUs, in nanoseconds; negative when unknown. */
  LongSupplier idleCpu();

  /** How many CPUs this process may use at the moment, by quota and affinity; 0 when unknown. */
  DoubleSupplier cpuLimit();

  /** Gives access to one volume, whose I/O is counted in the given counters. */
  Mount mount(IoCounters counters);

  EventLoops eventLoops();

  NodeTls tls();

  /**
   * Opens a channel to the gRPC port of another node. Thread-safe.
   *
   * @param addressee finds out when the address leads to a different node
   */
  ManagedChannel connect(String address, ClientInterceptor addressee);

  /** Starts the I/O scheduler and background jobs; see {@link EngineResources#create}. */
  EngineResources startEngines(Mount files, IoCounters counters, EngineResources.Options options);

  /** Starts the schedulers and jobs of further volumes; see {@link SeveralVolumes#start}. */
  Volumes startVolumes(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<SeveralVolumes.Disk> others,
      Volumes.Options options)
      throws IOException;

  /** Starts the replicas on a Raft library; see {@link ReplicaServer#start}. */
  ReplicaServer startReplicas(
      ReplicaServerOptions options,
      EngineResources resources,
      EngineSettings engine,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier usableBytes,
      LongSupplier logSpace)
      throws IOException;
}
