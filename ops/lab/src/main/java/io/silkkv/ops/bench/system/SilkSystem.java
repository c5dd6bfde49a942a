package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.environment.ApplicationUser;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.ops.network.LoopbackProxy;
import io.silkkv.router.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SilkKV with the settings of {@code silkkv up}, but for those that a variant is about. */
public final class SilkSystem implements ClusterSystem {

  private static final Duration METRICS_LIMIT = Duration.ofSeconds(10);

  private final Bench bench;
  private final Launcher launcher;
  private final LocalCluster cluster;
  private final List<String> nodeIds;
  private final HttpClient http;
  private final SilkLeaders leaders;
  private final Optional<ApplicationUser> user;
  private final String name;
  private final LongSupplier nanoClock;
  private final Map<String, String> clientEnvironment;
  private List<String> settings;

  /** The setting by which nodes leave their addresses to a proxy, if they do. */
  private List<String> listening = List.of();

  /** Only {@link SilkVariants#RESP} has one. */
  private @Nullable NodeProcess gateway;

  SilkSystem(
      Testbed testbed,
      String name,
      SilkVariants variants,
      List<String> settings,
      List<String> splitAt,
      boolean withRoles,
      int basePort)
      throws IOException {
    this.name = name;
    this.nanoClock = testbed.bench().console().nanoClock();
    this.settings = List.copyOf(settings);
    this.bench = testbed.bench();
    this.launcher = variants.launcher(name);
    ClusterRequest wish =
        new ClusterRequest(MEMBERS, basePort, splitAt.size() + 1, splitAt, UUID::randomUUID);
    this.cluster =
        LocalCluster.open(
            testbed.directory().resolve(name),
            withRoles || name.equals(SilkVariants.TLS) ? wish.withTls() : wish,
            launcher,
            nanoClock);
    this.user = withRoles ? Optional.of(new ApplicationUser(cluster)) : Optional.empty();
    user.ifPresent(ApplicationUser::issueCertificates);
    this.clientEnvironment =
        new HashMap<>(
            user.map(ApplicationUser::credentials).orElse(cluster.credentials()).fileVariables());
    variants
        .libraries(name)
        .ifPresent(jars -> clientEnvironment.put("_SILKKV_CLIENT_LIB", jars.toString()));
    HttpClient.Builder builder = HttpClient.newBuilder();
    cluster.credentials().tls().map(ClientTls::sslContext).ifPresent(builder::sslContext);
    this.http = builder.build();
    this.leaders = new SilkLeaders(cluster);
    this.nodeIds = cluster.spec().nodeIds();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Proxied listenAt(String host) {
    listening = List.of("node.listen-host=" + host);
    settings = Stream.concat(settings.stream(), listening.stream()).toList();
    return new Proxied(
        nodeIds.stream().map(cluster.spec()::raftAddress).toList(),
        () ->
            cluster.nodes().stream()
                .filter(NodeProcess::isAlive)
                .collect(
                    Collectors.toMap(node -> cluster.spec().address(node.id()), NodeProcess::pid)));
  }

  @Override
  public void start() throws IOException, InterruptedException {
    if (!launcher.ensureArchive()) {
      bench.note("  the nodes of %s have no class archive, and start slower", name);
    }
    cluster.shareDisk(settings);
    cluster.start(settings, START_LIMIT);
    user.ifPresent(ApplicationUser::add);
    if (cluster.spec().shards() > 1) {
      // With new connections: those to the nodes of an earlier start may wait to be made again.
      try (SilkLeaders fresh = new SilkLeaders(cluster)) {
        fresh.spread();
      }
    }
    if (name.equals(SilkVariants.RESP)) {
      // Without a prefix, keys fall into the same shards as the Java client's.
      gateway = cluster.startGateway(gatewayPort(), List.of("--prefix="), START_LIMIT);
    }
  }

  private int gatewayPort() {
    return cluster.spec().basePort() + PORTS - 1;
  }

  @Override
  public List<String> clientEndpoints() {
    return gateway == null ? endpoints() : List.of("127.0.0.1:" + gatewayPort());
  }

  /** The gateway's costs count as those of the servers. */
  @Override
  public List<Long> pids() {
    return Stream.concat(
            ClusterSystem.super.pids().stream(), Stream.ofNullable(gateway).map(NodeProcess::pid))
        .toList();
  }

  public SilkLeaders leaders() {
    return leaders;
  }

  @Override
  public boolean leads(int member) {
    return leaders.leadsAllData(member);
  }

  @Override
  public void transferTo(int member) throws InterruptedException {
    leaders.moveDataTo(member);
  }

  @Override
  public List<String> endpoints() {
    return cluster.spec().endpoints();
  }

  @Override
  public Map<String, String> clientEnvironment() {
    return clientEnvironment;
  }

  /** {@code key=value} of all nodes. */
  public List<String> settings() {
    return settings;
  }

  /** Keys that the running nodes have deleted as leaders. */
  public long expiredKeys() throws InterruptedException {
    return (long) sum("silkkv_expired_keys_total");
  }

  /** The sum of all series of a metric, on all nodes that answer. */
  public double sum(String metric) throws InterruptedException {
    // Making all metrics would take a processor from requests for milliseconds.
    return metrics("?name%5B%5D=" + metric)
        .lines()
        .filter(line -> line.startsWith(metric))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /** Of all nodes that answer, since their start. */
  public CallTimes writeTimes() throws InterruptedException {
    return CallTimes.ofWrites(metrics(""));
  }

  private String metrics(String query) throws InterruptedException {
    StringBuilder text = new StringBuilder();
    for (String id : nodeIds) {
      URI uri =
          URI.create(
              (cluster.spec().tls() ? "https://" : "http://")
                  + httpAddress(id)
                  + "/metrics"
                  + query);
      try {
        text.append(
            http.send(
                    HttpRequest.newBuilder(uri).timeout(METRICS_LIMIT).build(),
                    HttpResponse.BodyHandlers.ofString())
                .body());
      } catch (IOException e) {
        bench.note("  %s has no metrics: %s", id, e);
      }
    }
    return text.toString();
  }

  public LocalCluster cluster() {
    return cluster;
  }

  @Override
  public long pid(int member) {
    return cluster.node(nodeIds.get(member)).pid();
  }

  @Override
  public Path dataDirectory(int member) {
    return cluster.directory().dataDirectory(nodeIds.get(member));
  }

  @Override
  public void kill(int member) throws InterruptedException {
    cluster.node(nodeIds.get(member)).kill();
  }

  @Override
  public void restart(int member) throws IOException, InterruptedException {
    cluster.restart(nodeIds.get(member), settings, START_LIMIT);
  }

  @Override
  public void stop(int member) throws InterruptedException {
    NodeProcess node = cluster.node(nodeIds.get(member));
    node.requestStop();
    if (!node.awaitExit(START_LIMIT)) {
      throw new OpsException(ExitCode.FAULT, node.id() + " did not stop");
    }
  }

  /** Variables of the members that are started from now on, besides this process's own. */
  public void setEnvironment(Map<String, String> variables) {
    cluster.nodes().forEach(node -> node.setEnvironment(variables));
  }

  /** Kills all members, and starts them with other settings. */
  public void restartAll(List<String> others) throws IOException, InterruptedException {
    for (int member = 0; member < MEMBERS; member++) {
      kill(member);
    }
    settings = Stream.concat(others.stream(), listening.stream()).toList();
    start();
  }

  /** The caller closes them. */
  public SilkReplicas replicas() {
    return new SilkReplicas(cluster, nanoClock);
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("settings", String.join("; ", settings), "tls", "" + cluster.spec().tls());
  }

  /** No proxy stands before this port. */
  private String httpAddress(String node) {
    String address = cluster.spec().httpAddress(node);
    return listening.isEmpty() ? address : LoopbackProxy.behind(address);
  }

  @Override
  public void close() throws IOException {
    leaders.close();
    cluster.close();
  }
}
