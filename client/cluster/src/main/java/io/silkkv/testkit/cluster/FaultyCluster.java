package io.silkkv.testkit.cluster;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.testkit.internal.network.Network;
import io.silkkv.testkit.internal.nodes.Blueprint;
import io.silkkv.testkit.internal.nodes.Deployment;
import io.silkkv.testkit.internal.tls.Certificates;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Three real nodes, with the faults that an application should survive. {@link SilkKvCluster} runs
 * them in containers, and {@code EmbeddedSilkKvCluster} in this JVM; do not extend it yourself. The
 * nodes are named {@code n1}, {@code n2} and {@code n3}. They serve all calls while at most one has
 * a fault. Without TLS, anybody who reaches their ports may read and write.
 *
 * <p>A call that waits throws an {@link IllegalStateException} after five minutes, or when its
 * thread is interrupted. Configure and start the cluster on one thread; after that it is
 * thread-safe.
 */
public abstract class FaultyCluster implements AutoCloseable {
  /** For {@link #links}: all clients. */
  public static final String CLIENTS = Network.CLIENTS;

  /** For {@link #links}: all nodes. */
  public static final String NODES = "nodes";

  private final Blueprint blueprint;

  /** Null unless the cluster has started. */
  private volatile @Nullable Running running;

  private record Running(Deployment nodes, @Nullable Certificates tls) {}

  /** For a cluster that can have so many nodes. */
  protected FaultyCluster(int maxNodes) {
    this.blueprint = new Blueprint(maxNodes);
  }

  /** For changes before the start. */
  protected final Blueprint blueprint() {
    if (running != null) {
      throw new IllegalStateException("configure the cluster before start()");
    }
    return blueprint;
  }

  /**
   * The nodes of a new start, which have not started yet. The certificates are null without TLS.
   */
  protected abstract Deployment deploy(Blueprint plan, @Nullable Certificates tls);

  /**
   * Starts the nodes, and waits until they serve all calls. A failed start leaves nothing behind.
   */
  public final void start() {
    if (running != null) {
      return;
    }
    Certificates tls = blueprint.tls() ? Certificates.create(blueprint.users().keySet()) : null;
    Deployment nodes = deploy(blueprint, tls);
    running = new Running(nodes, tls);
    try {
      nodes.start();
      nodes().forEach(node -> awaitReady(node, Polls.LIMIT));

      nodes.addUsers();
    } catch (RuntimeException failure) {
      stop();
      throw failure;
    }
  }

  /** Ends the nodes, and deletes their data. */
  public final synchronized void stop() {
    Running ending = running;
    running = null;
    if (ending != null) {
      try {
        ending.nodes().close();
      } finally {
        Optional.ofNullable(ending.tls()).ifPresent(Certificates::close);
      }
    }
  }

  /** Calls {@link #stop}. */
  @Override
  public final void close() {
    stop();
  }

  /** The names of the nodes. */
  public final List<String> nodes() {
    return blueprint.nodes();
  }

  /**
   * Each node's {@code host:port} as this JVM reaches it, also after faults. A client needs all.
   */
  public final List<String> endpoints() {
    return nodes().stream().map(node -> hosting(node).endpoint(node)).toList();
  }

  /** The {@code host:port} of a node's HTTP routes, such as {@code /metrics}. */
  public final String httpEndpoint(String node) {
    return hosting(node).httpEndpoint(node);
  }

  /** A new client with a deadline of 30 s and all permissions, which the caller closes. */
  public final KvClient newClient() {
    return applyTo(clientBuilder()).build();
  }

  /** A new client with a deadline of 30 s and a user's permissions, which the caller closes. */
  public final KvClient newClient(String user) {
    return logIn(applyTo(clientBuilder()), user).build();
  }

  private static KvClientBuilder clientBuilder() {
    return KvClient.builder().deadline(Duration.ofSeconds(30));
  }

  /**
   * Points a builder at this cluster's endpoints, and returns it. With TLS, the client logs in as
   * {@code root}.
   */
  public final KvClientBuilder applyTo(KvClientBuilder builder) {
    builder.endpoints(endpoints()).endpointsOnly(true);
    return running().tls() == null ? builder : logIn(builder, Certificates.ROOT);
  }

  private KvClientBuilder logIn(KvClientBuilder builder, String user) {
    return builder.tls(caFile()).certificate(certificateFile(user), keyFile(user));
  }

  /** With TLS, the PEM file of the CA that clients must trust. It lasts until {@link #stop}. */
  public final Path caFile() {
    return certificatesOf(Certificates.ROOT).caFile();
  }

  /** The PEM file with the certificate of a user, or of {@code root}. */
  public final Path certificateFile(String user) {
    return certificatesOf(user).certificateFile(user);
  }

  /** The PEM file with the key of that certificate. */
  public final Path keyFile(String user) {
    return certificatesOf(user).keyFile(user);
  }

  private Certificates certificatesOf(String user) {
    if (!user.equals(Certificates.ROOT) && !blueprint.users().containsKey(user)) {
      throw new IllegalArgumentException(
          "there is no user '" + user + "'; add it with withUser() before start()");
    }
    Certificates tls = running().tls();
    if (tls == null) {
      throw new IllegalStateException("the cluster has no TLS; call withTls() before start()");
    }
    return tls;
  }

  /**
   * Waits until a node without a fault leads, and returns it. A new cluster has one data shard, so
   * that node leads all keys. With more shards, it is the node that leads the most. Faults of
   * {@link #links} do not count: a leader whose links were just cut still leads for a moment.
   */
  public final String leader() {
    List<String> healthyNodes = healthyNodes("a leader");
    Function<String, String> metrics = node -> fetch(node, LeaderMetrics.ROUTE).orElse("");
    return Polls.find(
        () ->
            LeaderMetrics.ofMostShards(
                healthyNodes.stream().collect(Collectors.toMap(node -> node, metrics))),
        Polls.LIMIT,
        () -> "none of " + healthyNodes + " leads");
  }

  /** The nodes without a fault. */
  private List<String> healthyNodes(String needing) {
    List<String> healthyNodes =
        nodes().stream().filter(node -> !hosting(node).hasFault(node)).toList();
    if (healthyNodes.size() < Math.min(2, nodes().size())) {
      throw new IllegalStateException(
          needing + " needs a majority, but only " + healthyNodes + " has no fault; call heal()");
    }
    return healthyNodes;
  }

  /**
   * Puts a shard boundary before a key, as the cluster does by itself when its data grows, and
   * waits until it is there. Does nothing if it is there already.
   */
  public final void split(byte[] key) {
    if (key.length > 0) {
      running().nodes().split(healthyNodes("a split"), key);
    }
  }

  /** Like {@link #split(byte[])}, for a key given as UTF-8. */
  public final void split(String key) {
    split(key.getBytes(StandardCharsets.UTF_8));
  }

  /** Kills the {@link #leader}, and returns its name. */
  public final String killLeader() {
    String leader = leader();
    kill(leader);
    return leader;
  }

  /** Ends a node without warning, as in a crash. It keeps its data. */
  public final void kill(String node) {
    hosting(node).kill(node);
  }

  /** Lets a node shut down, as in a rolling restart. */
  public final void terminate(String node) {
    hosting(node).terminate(node);
  }

  /** Starts a node that has ended, and does not wait until it is ready. */
  public final void restart(String node) {
    hosting(node).restart(node);
  }

  /** Freezes a node: its connections stay open, but it answers nothing. */
  public final void pause(String node) {
    hosting(node).setPaused(node, true);
  }

  /** Ends a {@link #pause}. */
  public final void resume(String node) {
    hosting(node).setPaused(node, false);
  }

  /** Cuts a node off from all other nodes. Clients still reach it. */
  public final void partition(String node) {
    hosting(node).setPartitioned(node, true);
  }

  /** Ends a {@link #partition}. */
  public final void reconnect(String node) {
    hosting(node).setPartitioned(node, false);
  }

  /**
   * The links between two places, to disturb them. A place is a node's name, {@link #NODES} or
   * {@link #CLIENTS}. They carry all calls of all clients, but no HTTP.
   */
  public final Links links(String one, String other) {
    List<String> senders = place(one);
    List<String> receivers = place(other);
    if (senders.size() == 1 && senders.equals(receivers)) {
      throw new IllegalArgumentException(
          "there is no link between " + one + " and " + other + "; name two places");
    }
    if (!running().nodes().hasProxy()) {
      throw new IllegalStateException(
          "the cluster has no proxy that could disturb links; call withLinkFaults() before start()");
    }
    return new Links(senders, receivers, true, orders -> running().nodes().change(orders));
  }

  private List<String> place(String name) {
    if (name.equals(NODES)) {
      return nodes();
    }
    if (name.equals(CLIENTS) || nodes().contains(name)) {
      return List.of(name);
    }
    throw new IllegalArgumentException(
        "there is no place '" + name + "'; use CLIENTS, NODES or one of " + nodes());
  }

  /** Ends all faults of nodes and links, and waits until all nodes are ready. */
  public final void heal() {
    if (running().nodes().hasProxy()) {
      links(CLIENTS, NODES).heal();
      if (nodes().size() > 1) {
        links(NODES, NODES).heal();
      }
    }
    for (String node : nodes()) {
      resume(node);
      reconnect(node);
      restart(node);
    }
    nodes().forEach(node -> awaitReady(node, Polls.LIMIT));
  }

  /**
   * Waits until a node is ready.
   *
   * @throws IllegalStateException with what is known of the reason, if it ends or is not ready in
   *     time
   */
  public final void awaitReady(String node, Duration limit) {
    Deployment nodes = hosting(node);
    Polls.until(
        () -> {
          if (!nodes.isRunning(node)) {
            throw new IllegalStateException(
                "node " + node + " has ended" + nodes.diagnostics(node));
          }
          return fetch(node, "/readyz").isPresent();
        },
        limit,
        () -> "node " + node + " is not ready" + nodes.diagnostics(node));
  }

  private Optional<String> fetch(String node, String route) {
    return HttpRoutes.fetch(httpEndpoint(node), route, running().tls());
  }

  /** The deployment, after a check that it has this node. */
  final Deployment hosting(String node) {
    if (!nodes().contains(node)) {
      throw new IllegalArgumentException("there is no node '" + node + "'; use one of " + nodes());
    }
    return running().nodes();
  }

  private Running running() {
    Running now = running;
    if (now == null) {
      throw new IllegalStateException("the cluster does not run; call start()");
    }
    return now;
  }
}
