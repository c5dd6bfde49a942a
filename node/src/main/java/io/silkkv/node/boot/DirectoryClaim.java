package io.silkkv.node.boot;

import com.google.common.base.Throwables;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.node.cluster.incarnation.FirstStart;
import io.silkkv.node.cluster.incarnation.FirstStartEndpoint;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.node.net.transport.GrpcEndpoint;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.storage.DataDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Locks a node's data directory. An empty one is claimed, and its node waits at its {@link
 * FirstStartEndpoint} until it knows its cluster.
 */
public final class DirectoryClaim {
  private DirectoryClaim() {}

  /** Locks the data directory, and claims it if it is empty. */
  public static DataDirectory open(NodeConfig config, Machine machine, IoCounters counters)
      throws IOException {
    return DataDirectory.open(
        machine.mount(counters),
        config.get(Setting.NODE_DATA_DIR),
        new DataDirectory.Owner(clusterId(config), config.self().id()),
        NodeOptions.claim(config),
        machine.platform()::newId);
  }

  private static @Nullable UUID clusterId(NodeConfig config) {
    UUID id = config.get(Setting.CLUSTER_ID);
    return id.equals(DataDirectory.NO_CLUSTER) ? null : id;
  }

  /**
   * The endpoint at which a node has to wait; null if it has its identity.
   *
   * @param quiet see {@link FirstStart}
   */
  public static @Nullable FirstStartEndpoint lobby(
      NodeConfig config, DataDirectory directory, Machine machine, Duration quiet)
      throws IOException {
    if (!FirstStart.isDue(directory)) {
      return null;
    }
    if (NodeOptions.claim(config) == DataDirectory.Claim.JOIN) {
      directory.stopFounding(machine.platform().newId());
    }
    return directory.identity().isFounder() || clusterId(config) == null
        ? new FirstStartEndpoint(config, clusterId(config), quiet, directory, machine)
        : null;
  }

  /**
   * Returns the cluster's id. Waits for other nodes without a limit, but can be interrupted.
   *
   * @param quiet see {@link FirstStart}
   */
  public static UUID await(
      NodeConfig config, LocalMachine machine, Duration quiet, StartSteps steps)
      throws IOException {
    try (DataDirectory directory = open(config, machine, new IoCounters());
        FirstStartEndpoint lobby = lobby(config, directory, machine, quiet)) {
      if (lobby == null) {
        return directory.identity().clusterId();
      }
      steps.locked();
      Host.loadLibraries(directory.root());
      GrpcEndpoint endpoint = listen(config, machine, lobby);
      try {
        return lobby.start().get();
      } finally {
        endpoint.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while it waited for the other nodes");
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfUnchecked(cause);
      throw new IOException(cause.getMessage(), cause);
    }
  }

  private static GrpcEndpoint listen(
      NodeConfig config, LocalMachine machine, FirstStartEndpoint lobby) throws IOException {
    NodeAddress address = config.listen().address();
    return PortBinding.on(
        "address",
        address,
        () ->
            GrpcEndpoint.start(
                address.toSocketAddress(),
                machine.eventLoops(),
                lobby.services(),
                new ClientConnections(NodeOptions.clients(config)),
                machine.tls()));
  }
}
