package io.silkkv.testkit.cluster;

import io.silkkv.testkit.internal.nodes.Blueprint;
import io.silkkv.testkit.internal.nodes.Deployment;
import io.silkkv.testkit.internal.tls.Certificates;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.utility.DockerImageName;

/**
 * A {@link FaultyCluster} in containers, for Testcontainers. {@link #kill} sends SIGKILL. {@link
 * #terminate} sends SIGTERM, and SIGKILL if the node takes over 30 s.
 */
public final class SilkKvCluster extends FaultyCluster implements Startable {
  private static final int MAX_NODES = 100;

  /** Each change gives a new one. Written before the start only. */
  private ContainerDeployment.Options options;

  /** For an image such as {@code silkkv:latest}. */
  public SilkKvCluster(String image) {
    super(MAX_NODES);
    options =
        new ContainerDeployment.Options(DockerImageName.parse(image), (node, box) -> {}, false);
  }

  /** Starts this many nodes instead of three. */
  public SilkKvCluster withNodes(int count) {
    blueprint().setNodes(count);
    return this;
  }

  /** Gives all nodes one more setting, such as {@code cluster.shards}. */
  public SilkKvCluster withSetting(String key, String value) {
    blueprint().set(key, value);
    return this;
  }

  /** Requires TLS, and enforces users and roles. The user {@code root} has all permissions. */
  public SilkKvCluster withTls() {
    blueprint().useTls();
    return this;
  }

  /**
   * Turns TLS on, and adds a user with a permission on a prefix. Call it again to give the user
   * more. The empty prefix stands for all keys.
   */
  public SilkKvCluster withUser(String user, Permission permission, String prefix) {
    blueprint().grant(user, permission.word(), prefix);
    return this;
  }

  /**
   * Leads all connections of clients and nodes through a proxy, which {@link #links} needs. It runs
   * in one more container of the same image.
   */
  public SilkKvCluster withLinkFaults() {
    var _ = blueprint();
    options = new ContainerDeployment.Options(options.image(), options.customizer(), true);
    return this;
  }

  /** Changes each node's container before it starts, for example its network or its environment. */
  public SilkKvCluster withContainers(BiConsumer<String, GenericContainer<?>> change) {
    var _ = blueprint();
    options =
        new ContainerDeployment.Options(
            options.image(), options.customizer().andThen(change), options.relayed());
    return this;
  }

  @Override
  protected Deployment deploy(Blueprint plan, @Nullable Certificates tls) {
    return new ContainerDeployment(plan, options, tls);
  }

  /** A node's IP address in the network of the nodes. */
  public String peerIp(String node) {
    return find(node).peerIp();
  }

  /**
   * A node's container, for its log and for commands in it. Its {@code stop()} deletes the node.
   */
  public GenericContainer<?> container(String node) {
    return find(node);
  }

  private NodeContainer find(String node) {
    return ((ContainerDeployment) hosting(node)).container(node);
  }
}
