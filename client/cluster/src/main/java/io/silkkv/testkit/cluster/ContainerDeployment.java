package io.silkkv.testkit.cluster;

import io.silkkv.testkit.internal.images.NeededImages;
import io.silkkv.testkit.internal.network.LinkCommand;
import io.silkkv.testkit.internal.network.LinkCommand.Kind;
import io.silkkv.testkit.internal.nodes.Blueprint;
import io.silkkv.testkit.internal.nodes.Deployment;
import io.silkkv.testkit.internal.nodes.Member;
import io.silkkv.testkit.internal.tls.Certificates;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** The containers and the network of one start of a {@link SilkKvCluster}. */
final class ContainerDeployment implements Deployment {

  /**
   * @param customizer changes each node's container
   * @param relayed whether all connections pass a {@link RelayContainer}
   */
  record Options(
      DockerImageName image, BiConsumer<String, GenericContainer<?>> customizer, boolean relayed) {}

  private final Blueprint plan;
  private final Options options;
  private final @Nullable Certificates tls;
  private final Map<String, NodeContainer> containers = new ConcurrentHashMap<>();

  /** The nodes that are partitioned. Changed under this monitor. */
  private final Set<String> cutOff = ConcurrentHashMap.newKeySet();

  // The thread that starts the nodes writes these two.
  private volatile @Nullable PeerNetwork peers;
  private volatile @Nullable RelayContainer relay;

  ContainerDeployment(Blueprint plan, Options options, @Nullable Certificates tls) {
    this.plan = plan;
    this.options = options;
    this.tls = tls;
  }

  @Override
  public void start() {
    NeededImages.require(options.image());
    PeerNetwork network = PeerNetwork.create();
    peers = network;
    List<String> nodes = plan.nodes();
    if (options.relayed()) {
      RelayContainer started = new RelayContainer(options.image(), network, nodes);
      relay = started;
      started.start();
      started.awaitReady();
      nodes.forEach(node -> setEnded(node, true));
    }
    String cluster = Member.bootstrapConfig(members(network));
    for (int index = 0; index < nodes.size(); index++) {
      String node = nodes.get(index);
      var container =
          new NodeContainer(
              options.image(), network.network(), network.ip(index), options.relayed());
      List<String> hosts = List.of(network.ip(index), network.relayIp(), container.host());
      container.configure(
          cluster + "node: {id: " + node + ", allow-non-loopback: true}\n",
          tls == null ? Map.of() : tls.issueNode(node, hosts),
          plan.settings());
      containers.put(node, container);
      options.customizer().accept(node, container);
      container.start();
      setEnded(node, false);
    }
  }

  private List<Member> members(PeerNetwork network) {
    List<Member> members = new ArrayList<>();
    for (String node : plan.nodes()) {
      String own = network.ip(members.size());
      String host = options.relayed() ? network.relayIp() : own;
      int port = clientPort(node);
      members.add(
          new Member(
              node,
              host + ":" + port,
              host + ":" + (port + 1),
              own + ":" + NodeContainer.HTTP_PORT));
    }
    return members;
  }

  private int clientPort(String node) {
    return options.relayed()
        ? RelayContainer.clientPort(plan.nodes().indexOf(node))
        : NodeContainer.CLIENT_PORT;
  }

  /** The relay would wait for an address that nobody has, and hold up all new connections. */
  private void setEnded(String node, boolean ended) {
    if (hasProxy()) {
      change(List.of(LinkCommand.ofNode(Kind.END, node, ended)));
    }
  }

  NodeContainer container(String node) {
    NodeContainer container = containers.get(node);
    if (container == null) {
      throw new IllegalStateException("the cluster does not run; call start()");
    }
    return container;
  }

  @Override
  public void addUsers() {
    NodeContainer first = container(plan.nodes().get(0));
    plan.users()
        .forEach((user, permissions) -> {
          first.runAsNode("role", "add", user);
          permissions.forEach((prefix, permission) -> grant(first, user, permission, prefix));
          first.runAsNode("user", "add", user, "--role", user);
        });
  }

  private static void grant(NodeContainer node, String role, String permission, String prefix) {
    if (prefix.isEmpty()) {
      node.runAsNode("role", "grant", role, permission, "--all-keys");
    } else {
      String hex = HexFormat.of().formatHex(prefix.getBytes(StandardCharsets.UTF_8));
      node.runAsNode("role", "grant", role, permission, hex, "--hex");
    }
  }

  @Override
  public void split(List<String> through, byte[] key) {
    String at = HexFormat.of().withPrefix("\\x").formatHex(key);
    container(through.get(0)).runAsNode("shard", "split", "--at", at);
  }

  @Override
  public String endpoint(String node) {
    RelayContainer before = relay;
    return (before == null ? container(node) : before).published(clientPort(node));
  }

  @Override
  public String httpEndpoint(String node) {
    return container(node).published(NodeContainer.HTTP_PORT);
  }

  @Override
  public boolean isRunning(String node) {
    return container(node).isRunning();
  }

  @Override
  public boolean hasFault(String node) {
    return cutOff.contains(node) || container(node).hasFault();
  }

  @Override
  public String diagnostics(String node) {
    return container(node).endOfLog();
  }

  @Override
  public void kill(String node) {
    container(node).kill();
    awaitEnd(node);
  }

  @Override
  public void terminate(String node) {
    container(node).terminate();
    awaitEnd(node);
  }

  private void awaitEnd(String node) {
    setEnded(node, true);
    Polls.until(() -> !isRunning(node), Polls.LIMIT, () -> "node " + node + " still runs");
  }

  @Override
  public void restart(String node) {
    container(node).restart();
    setEnded(node, false);
  }

  @Override
  public void setPaused(String node, boolean paused) {
    if (paused) {
      container(node).pause();
    } else {
      container(node).resume();
    }
  }

  /** With a relay, a node must stay in its network, through which its clients come too. */
  @Override
  public synchronized void setPartitioned(String node, boolean partitioned) {
    if (partitioned == cutOff.contains(node)) {
      return;
    }
    if (hasProxy()) {
      change(List.of(LinkCommand.ofNode(Kind.PARTITION, node, partitioned)));
    } else if (partitioned) {
      container(node).leavePeers();
    } else {
      container(node).joinPeers();
    }
    var _ = partitioned ? cutOff.add(node) : cutOff.remove(node);
  }

  @Override
  public boolean hasProxy() {
    return options.relayed();
  }

  @Override
  public void change(List<LinkCommand> orders) {
    Objects.requireNonNull(relay, "relay").change(orders);
  }

  @Override
  public void close() {
    containers.values().forEach(NodeContainer::stop);
    containers.clear();
    RelayContainer proxy = relay;
    if (proxy != null) {
      proxy.stop();
    }
    PeerNetwork network = peers;
    if (network != null) {
      network.network().close();
    }
  }
}
