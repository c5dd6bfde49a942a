package io.silkkv.testkit.cluster;

import io.silkkv.client.KvClient;
import io.silkkv.testkit.internal.SuppressForbidden;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.utility.DockerImageName;

/**
 * Three nodes in containers, for Testcontainers, with the faults that an application should
 * survive. The nodes are named {@code n1}, {@code n2} and {@code n3}. They serve all calls while at
 * most one has a fault. Anybody who reaches their ports may read and write.
 *
 * <p>A call that waits throws an {@link IllegalStateException} after five minutes, or when its
 * thread is interrupted. Configure and start the cluster on one thread; after that it is
 * thread-safe.
 */
public final class SilkKvCluster implements Startable {
  private static final int MOST_NODES = 100;
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int LOG_LINES = 20;

  /**
   * A new cluster turns its features on a moment after it is ready, and needs all nodes for that.
   */
  private static final String FEATURES_ON = " all nodes support feature level ";

  private final DockerImageName image;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, NodeContainer> containers = new ConcurrentHashMap<>();
  private BiConsumer<String, GenericContainer<?>> customizer = (node, container) -> {};
  private int nodeCount = 3;

  /** Null unless the cluster has started. */
  private volatile @Nullable PeerNetwork peers;

  /** For an image such as {@code silkkv:latest}. */
  public SilkKvCluster(String image) {
    this.image = DockerImageName.parse(image);
  }

  /** Starts this many nodes instead of three. */
  public SilkKvCluster withNodes(int count) {
    checkNotStarted();
    if (count < 1 || count > MOST_NODES) {
      throw new IllegalArgumentException(
          "a cluster has 1 to " + MOST_NODES + " nodes, not " + count);
    }
    nodeCount = count;
    return this;
  }

  /** Gives all nodes one more setting, such as {@code cluster.shards}. */
  public SilkKvCluster withSetting(String key, String value) {
    checkNotStarted();
    settings.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
    return this;
  }

  /** Changes each node's container before it starts, for example its network or its environment. */
  public SilkKvCluster withContainers(BiConsumer<String, GenericContainer<?>> change) {
    checkNotStarted();
    customizer = customizer.andThen(change);
    return this;
  }

  private void checkNotStarted() {
    if (peers != null) {
      throw new IllegalStateException("configure the cluster before start()");
    }
  }

  /**
   * Starts the nodes, and waits until they serve all calls. A failed start leaves nothing behind.
   */
  @Override
  public void start() {
    if (peers != null) {
      return;
    }
    PeerNetwork network = PeerNetwork.create();
    peers = network;
    try {
      String cluster = configuration(network);
      for (int index = 0; index < nodeCount; index++) {
        String node = nodes().get(index);
        String config = cluster + "node: {id: " + node + ", allow-non-loopback: true}\n";
        var container =
            new NodeContainer(image, config, settings, network.network(), network.ip(index));
        containers.put(node, container);
        customizer.accept(node, container);
        container.start();
      }
      nodes().forEach(node -> awaitReady(node, WAIT_LIMIT));
      nodes().forEach(this::awaitFeatures);
    } catch (RuntimeException failure) {
      stop();
      throw failure;
    }
  }

  private void awaitFeatures(String node) {
    var unused =
        await(
            () -> Optional.of(find(node).getLogs()).filter(log -> log.contains(FEATURES_ON)),
            WAIT_LIMIT,
            () -> "node " + node + " has not turned its features on" + endOfLog(node));
  }

  private String configuration(PeerNetwork network) {
    var yaml =
        new StringBuilder(
            "cluster:\n  id: " + UUID.randomUUID() + "\n  bootstrap: true\n  nodes:\n");
    for (int index = 0; index < nodeCount; index++) {
      yaml.append(
          String.format(
              Locale.ROOT,
              "    - {id: %s, address: '%s:%d', raft-address: '%2$s:%d', http-address: '%2$s:%d'}\n",
              nodes().get(index),
              network.ip(index),
              NodeContainer.CLIENT_PORT,
              NodeContainer.RAFT_PORT,
              NodeContainer.HTTP_PORT));
    }
    return yaml.toString();
  }

  /** Removes the containers, with their data. */
  @Override
  public synchronized void stop() {
    containers.values().forEach(NodeContainer::stop);
    containers.clear();
    PeerNetwork network = peers;
    peers = null;
    if (network != null) {
      network.network().close();
    }
  }

  /** The names of the nodes. */
  public List<String> nodes() {
    return IntStream.rangeClosed(1, nodeCount).mapToObj(number -> "n" + number).toList();
  }

  /**
   * Each node's {@code host:port} as this JVM reaches it, also after faults. A client needs all.
   */
  public List<String> endpoints() {
    return nodes().stream().map(node -> find(node).endpoint()).toList();
  }

  /** The {@code host:port} of a node's HTTP routes, such as {@code /metrics}. */
  public String httpEndpoint(String node) {
    return find(node).httpEndpoint();
  }

  /** The IP address at which the other nodes reach a node. */
  public String peerIp(String node) {
    return find(node).peerIp();
  }

  /**
   * A node's container, for its log and for commands in it. Its {@code stop()} deletes the node.
   */
  public GenericContainer<?> container(String node) {
    return find(node);
  }

  /** A new client with a deadline of 30 s, which the caller closes. */
  public KvClient newClient() {
    return KvClient.builder().endpoints(endpoints()).deadline(Duration.ofSeconds(30)).build();
  }

  /**
   * Waits until a node without a fault leads, and returns it. A new cluster has one data shard, so
   * that node leads all keys. With more shards, it is the node that leads the most.
   */
  public String leader() {
    List<String> sound = nodes().stream().filter(node -> !find(node).hasFault()).toList();
    if (sound.size() < Math.min(2, nodeCount)) {
      throw new IllegalStateException(
          "a leader needs a majority, but only " + sound + " has no fault; call heal()");
    }
    Function<String, String> metrics = node -> find(node).fetch(Leaders.ROUTE).orElse("");
    return await(
        () -> Leaders.ofMostShards(sound.stream().collect(Collectors.toMap(node -> node, metrics))),
        WAIT_LIMIT,
        () -> "none of " + sound + " leads");
  }

  /** Kills the {@link #leader}, and returns its name. */
  public String killLeader() {
    String leader = leader();
    kill(leader);
    return leader;
  }

  /** Ends a node with SIGKILL, as in a crash. It keeps its data. */
  public void kill(String node) {
    find(node).kill();
    awaitEnd(node);
  }

  /** Ends a node with SIGTERM, as in a rolling restart. It is killed if it takes over 30 s. */
  public void terminate(String node) {
    find(node).terminate();
    awaitEnd(node);
  }

  /** Starts a node that has ended, and does not wait until it is ready. */
  public void restart(String node) {
    find(node).restart();
  }

  /** Freezes a node: its connections stay open, but it answers nothing. */
  public void pause(String node) {
    find(node).pause();
  }

  /** Ends a {@link #pause}. */
  public void resume(String node) {
    find(node).resume();
  }

  /** Cuts a node off from all other nodes. Clients still reach it. */
  public void partition(String node) {
    find(node).partition();
  }

  /** Ends a {@link #partition}. */
  public void reconnect(String node) {
    find(node).reconnect();
  }

  /** Resumes, reconnects and restarts all nodes, and waits until they are ready. */
  public void heal() {
    for (String node : nodes()) {
      resume(node);
      reconnect(node);
      restart(node);
    }
    nodes().forEach(node -> awaitReady(node, WAIT_LIMIT));
  }

  /**
   * Waits until a node is ready.
   *
   * @throws IllegalStateException with the end of its log, if it ends or is not ready in time
   */
  public void awaitReady(String node, Duration limit) {
    NodeContainer container = find(node);
    var unused =
        await(
            () -> {
              if (!container.isRunning()) {
                throw new IllegalStateException("node " + node + " has ended" + endOfLog(node));
              }
              return container.fetch("/readyz");
            },
            limit,
            () -> "node " + node + " is not ready" + endOfLog(node));
  }

  private void awaitEnd(String node) {
    var unused =
        await(
            () -> Optional.of(find(node)).filter(container -> !container.isRunning()),
            WAIT_LIMIT,
            () -> "node " + node + " still runs");
  }

  private String endOfLog(String node) {
    List<String> lines = find(node).getLogs().lines().toList();
    return ". The end of its log:\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
  }

  private NodeContainer find(String node) {
    if (!nodes().contains(node)) {
      throw new IllegalArgumentException("there is no node '" + node + "'; use one of " + nodes());
    }
    NodeContainer container = containers.get(node);
    if (container == null) {
      throw new IllegalStateException("the cluster does not run; call start()");
    }
    return container;
  }

  @SuppressForbidden
  private static <T> T await(Supplier<Optional<T>> poll, Duration limit, Supplier<String> problem) {
    long began = System.nanoTime();
    Optional<T> found = poll.get();
    while (found.isEmpty()) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(limit) > 0) {
        throw new IllegalStateException("after " + limit.toSeconds() + " s, " + problem.get());
      }
      LockSupport.parkNanos(POLL_NANOS);
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for the cluster");
      }
      found = poll.get();
    }
    return found.get();
  }
}
