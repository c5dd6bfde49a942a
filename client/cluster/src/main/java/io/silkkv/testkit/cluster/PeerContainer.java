package io.silkkv.testkit.cluster;

import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/**
 * A container in a {@link PeerNetwork}. It keeps its address and published ports across restarts.
 */
abstract class PeerContainer<S extends PeerContainer<S>> extends GenericContainer<S> {
  private static final int LOG_LINES = 20;

  private final Network peers;
  private final String peerIp;

  /** By the port inside. Chosen here, because the engine would choose others at each restart. */
  private final Map<Integer, Integer> published;

  PeerContainer(DockerImageName image, Network peers, String peerIp, List<Integer> ports) {
    super(image);
    this.peers = peers;
    this.peerIp = peerIp;
    try {
      this.published = freePorts(ports);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot find free ports for a container", e);
    }
    withCreateContainerCmdModifier(
        create -> Objects.requireNonNull(create.getHostConfig()).withPortBindings(bindings()));
    withCreateContainerCmdModifier(
        create -> create.withExposedPorts(ports.stream().map(ExposedPort::tcp).toList()));
  }

  private static Map<Integer, Integer> freePorts(List<Integer> ports) throws IOException {
    Map<Integer, Integer> free = new HashMap<>();
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (int port : ports) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        held.add(socket);
        free.put(port, socket.getLocalPort());
      }
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
    return Map.copyOf(free);
  }

  private Ports bindings() {
    String ip = isEngineLocal() ? host() : "0.0.0.0";
    Ports ports = new Ports();
    published.forEach((inside, outside) ->
        ports.bind(ExposedPort.tcp(inside), Ports.Binding.bindIpAndPort(ip, outside)));
    return ports;
  }

  private boolean isEngineLocal() {
    return Set.of("localhost", "127.0.0.1").contains(getHost());
  }

  /** Where this JVM reaches the published ports. */
  final String host() {
    return isEngineLocal() ? "127.0.0.1" : getHost();
  }

  final int publishedPort(int port) {
    return Objects.requireNonNull(published.get(port));
  }

  /** The {@code host:port} at which this JVM reaches a port. */
  final String published(int port) {
    return host() + ":" + publishedPort(port);
  }

  final String peerIp() {
    return peerIp;
  }

  @Override
  protected final void containerIsCreated(String containerId) {
    joinPeers();
  }

  @Override
  protected final void waitUntilContainerStarted() {
    // No node is ready before others have started, so the cluster waits.
  }

  final void joinPeers() {
    var fixed = new ContainerNetwork.Ipam().withIpv4Address(peerIp);
    getDockerClient()
        .connectToNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(getContainerId())
        .withContainerNetwork(new ContainerNetwork().withIpamConfig(fixed))
        .exec();
  }

  final void leavePeers() {
    getDockerClient()
        .disconnectFromNetworkCmd()
        .withNetworkId(peers.getId())
        .withContainerId(getContainerId())
        .exec();
  }

  /** To follow a sentence without its period. */
  final String endOfLog() {
    List<String> lines = getLogs().lines().toList();
    return ". The end of its log:\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
  }
}
