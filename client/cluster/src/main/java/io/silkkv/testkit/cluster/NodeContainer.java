package io.silkkv.testkit.cluster;

import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * One node of a {@link SilkKvCluster}. It keeps its data, address and published ports across
 * restarts. Each fault and each repair does nothing if the node is in that state already. Once it
 * has started, it is thread-safe: its monitor orders the changes.
 */
final class NodeContainer extends GenericContainer<NodeContainer> {
  static final int CLIENT_PORT = 7400;
  static final int RAFT_PORT = 7401;
  static final int HTTP_PORT = 7402;

  private static final String CONFIG_FILE = "/etc/silkkv/node.yaml";
  private static final int STOP_SECONDS = 30;
  private static final int HTTP_MILLIS = 2_000;

  /** Makes a node small, and quick to start. Settings override it. */
  private static final Map<String, String> FOR_TESTS =
      Map.of(
          "SILKKV_MEMORY_MIB", "512",
          "SILKKV_NODE_DISK_RESERVE_BYTES", "64MiB",
          "SILKKV_NODE_WARM_UP_MILLIS", "0",
          "SILKKV_IO_PROBE_MILLIS", "0");

  private final Network peers;
  private final String peerIp;

  /** Chosen here, because the engine would choose others at each restart. */
  private final int publishedClientPort;

  private final int publishedHttpPort;
  private volatile boolean partitioned;

  NodeContainer(
      DockerImageName image,
      String config,
      Map<String, String> settings,
      Network peers,
      String peerIp) {
    super(image);
    this.peers = peers;
    this.peerIp = peerIp;
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket client = new ServerSocket(0, 1, loopback);
        ServerSocket http = new ServerSocket(0, 1, loopback)) {
      this.publishedClientPort = client.getLocalPort();
      this.publishedHttpPort = http.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot find free ports for a node", e);
    }
    List<String> command = new ArrayList<>(List.of("node", "--config", CONFIG_FILE));
    settings.forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
    setCommand(command.toArray(String[]::new));
    withCopyToContainer(Transferable.of(config), CONFIG_FILE);
    withEnv(FOR_TESTS);
    withCreateContainerCmdModifier(
        create -> Objects.requireNonNull(create.getHostConfig()).withPortBindings(ports()));
  }

  private Ports ports() {
    String ip = isEngineLocal() ? host() : "0.0.0.0";
    Ports ports = new Ports();
    ports.bind(ExposedPort.tcp(CLIENT_PORT), Ports.Binding.bindIpAndPort(ip, publishedClientPort));
    ports.bind(ExposedPort.tcp(HTTP_PORT), Ports.Binding.bindIpAndPort(ip, publishedHttpPort));
    return ports;
  }

  private boolean isEngineLocal() {
    return Set.of("localhost", "127.0.0.1").contains(getHost());
  }

  private String host() {
    return isEngineLocal() ? "127.0.0.1" : getHost();
  }

  @Override
  protected void containerIsCreated(String containerId) {
    joinPeers();
  }

  @Override
  protected void waitUntilContainerStarted() {
    // No node is ready before others have started, so the cluster waits.
  }

  String endpoint() {
    return host() + ":" + publishedClientPort;
  }

  String httpEndpoint() {
    return host() + ":" + publishedHttpPort;
  }

  String peerIp() {
    return peerIp;
  }

  /** The answer to an HTTP GET; empty after any error. */
  Optional<String> fetch(String route) {
    try {
      URLConnection http =
          URI.create("http://" + httpEndpoint() + route).toURL().openConnection(Proxy.NO_PROXY);
      http.setConnectTimeout(HTTP_MILLIS);
      http.setReadTimeout(HTTP_MILLIS);
      try (InputStream body = http.getInputStream()) {
        return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  boolean hasFault() {
    return partitioned || !isRunning() || isPaused();
  }

  private boolean isPaused() {
    return Objects.requireNonNullElse(getCurrentContainerInfo().getState().getPaused(), false);
  }

  synchronized void kill() {
    try {
      getDockerClient().killContainerCmd(getContainerId()).exec();
    } catch (ConflictException notRunning) {
      // It has ended already.
    }
  }

  synchronized void terminate() {
    try {
      getDockerClient().stopContainerCmd(getContainerId()).withTimeout(STOP_SECONDS).exec();
    } catch (NotModifiedException notRunning) {
      // It has ended already.
    }
  }

  synchronized void restart() {
    if (!isRunning()) {
      getDockerClient().startContainerCmd(getContainerId()).exec();
    }
  }

  synchronized void pause() {
    if (!isPaused()) {
      getDockerClient().pauseContainerCmd(getContainerId()).exec();
    }
  }

  synchronized void resume() {
    if (isPaused()) {
      getDockerClient().unpauseContainerCmd(getContainerId()).exec();
    }
  }

  synchronized void partition() {
    if (!partitioned) {
      getDockerClient()
          .disconnectFromNetworkCmd()
          .withNetworkId(peers.getId())
          .withContainerId(getContainerId())
          .exec();
      partitioned = true;
    }
  }

  synchronized void reconnect() {
    if (partitioned) {
      joinPeers();
      partitioned = false;
    }
  }

  private void joinPeers() {
    var fixed = new ContainerNetwork.Ipam().withIpv4Address(peerIp);
    getDockerClient()
        .connectToNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(getContainerId())
        .withContainerNetwork(new ContainerNetwork().withIpamConfig(fixed))
        .exec();
  }
}
