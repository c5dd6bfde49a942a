package io.silkkv.ops.it;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.load.RecordDigest;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Real nodes, three unless said otherwise, and what tests do to them and ask of them. */
final class TestCluster implements AutoCloseable {
  static final long DATA_SHARD = 2;
  static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration ADMIN_DEADLINE = Duration.ofSeconds(30);
  private static final Launcher LAUNCHER =
      new Launcher(Checkout.file("ops/bin/silkkv"), Path.of(System.getProperty("java.home")));

  private final LocalCluster cluster;
  private final EmbeddedNodes embedded;
  private final List<String> settings;
  private final AdminClient admin;
  private final KvClient client;

  /** Apart from admin's, which back off after polls of a node that was down. */
  private final AdminClient rawChannels;

  private TestCluster(LocalCluster cluster, List<String> settings) {
    this.cluster = cluster;
    this.settings = settings;
    this.embedded = new EmbeddedNodes(cluster, settings);
    this.admin = new AdminClient(cluster.spec().endpoints(), ADMIN_DEADLINE, credentials());
    this.rawChannels = new AdminClient(List.of(), ADMIN_DEADLINE, credentials());
    this.client =
        credentials()
            .clientBuilder()
            .endpoints(cluster.spec().endpoints())
            .deadline(Duration.ofSeconds(60))
            .build();
  }

  /** In a run that starts many nodes, the first test makes the archive that they start from. */
  static synchronized Launcher launcher() {
    if (!Boolean.getBoolean("silkkv.class-archive")) {
      return LAUNCHER;
    }
    Path dist = Checkout.file("ops/target/dist");
    // The other test process may be making it.
    try (FileChannel turn = FileChannel.open(dist.resolveSibling("archive.lock"), CREATE, WRITE);
        Stream<Path> jars = Files.list(dist.resolve("lib"))) {
      turn.lock();
      String prefix = "classes-" + Runtime.version().feature() + "-";
      File[] archives = dist.toFile().listFiles((parent, name) -> name.startsWith(prefix));
      long made = Stream.of(archives).mapToLong(File::lastModified).max().orElse(0);
      if (jars.anyMatch(
          jar -> jar.toString().endsWith(".jar") && jar.toFile().lastModified() > made)) {
        Programs.output(LAUNCHER.command(List.of("archive")));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return LAUNCHER;
  }

  static TestCluster start(Path dir, int shards, List<String> settings)
      throws IOException, InterruptedException {
    return start(dir, 3, shards, settings);
  }

  static TestCluster start(Path dir, int nodes, int shards, List<String> settings)
      throws IOException, InterruptedException {
    ClusterRequest request = ClusterRequest.exactly(nodes, TestPorts.inARow(10 * nodes), shards);
    return start(dir, request, launcher(), settings);
  }

  static TestCluster start(Path dir, ClusterRequest request, Launcher build, List<String> settings)
      throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.open(dir, request, build, System::nanoTime);
    TestCluster started = new TestCluster(cluster, settings);
    try {
      cluster
          .nodes()
          .forEach(node -> node.setEnvironment(SecondVolume.environment(cluster, node.id())));
      cluster.start(settings, START_LIMIT);
      started.awaitLeaders();
      return started;
    } catch (RuntimeException | Error e) {
      started.close();
      throw e;
    }
  }

  /** For nodes whose disks or ports are prepared first; {@link #restartAll} starts them. */
  static TestCluster notStarted(Path dir, ClusterRequest request, List<String> settings)
      throws IOException {
    return new TestCluster(LocalCluster.open(dir, request, launcher(), System::nanoTime), settings);
  }

  /** For tests in which no process must die: the nodes share this JVM's loaded classes. */
  static TestCluster inThisJvm(Path dir, ClusterRequest request, String... settings)
      throws Exception {
    LocalCluster cluster = LocalCluster.open(dir, request, LAUNCHER, System::nanoTime);
    TestCluster started = new TestCluster(cluster, List.of(settings));
    try {
      started.embedded.start(cluster.spec().nodeIds());
      started.awaitLeaders();
      return started;
    } catch (Exception | Error e) {
      started.close();
      throw e;
    }
  }

  EmbeddedNodes embedded() {
    return embedded;
  }

  static ConditionFactory within(Duration limit) {
    return Awaitility.await().atMost(limit).pollInterval(Duration.ofMillis(50)).ignoreExceptions();
  }

  LocalCluster local() {
    return cluster;
  }

  Credentials credentials() {
    return cluster.credentials();
  }

  AdminClient admin() {
    return admin;
  }

  KvClient client() {
    return client;
  }

  NodeProcess node(String id) {
    return cluster.node(id);
  }

  String leader(long shard) {
    for (String id : cluster.spec().nodeIds()) {
      if ((node(id).isAlive() || embedded.runs(id))
          && status(id).getReplicasList().stream()
              .anyMatch(r -> r.getShardId() == shard && r.getRole().equals("LEADER"))) {
        return id;
      }
    }
    throw new IllegalStateException("no running node says that it leads shard " + shard);
  }

  List<String> followers(long shard) {
    String leader = leader(shard);
    return admin.map().shards().byId(shard).replicas().stream()
        .map(ReplicaRef::nodeId)
        .filter(id -> !id.equals(leader))
        .toList();
  }

  NodeStatus status(String id) {
    return admin.status(cluster.spec().address(id));
  }

  /** Whether the log of a node's process has a text. */
  boolean logged(String id, String text) throws IOException {
    return Files.readString(node(id).logFile(), StandardCharsets.ISO_8859_1).contains(text);
  }

  /** The page that Prometheus scrapes. */
  String metrics(String id) throws IOException {
    URI page = URI.create("http://" + local().spec().httpAddress(id) + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  ReplicaStatus replica(String id, long shard) {
    return status(id).getReplicasList().stream()
        .filter(replica -> replica.getShardId() == shard)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(id + " has no replica of shard " + shard));
  }

  /** Direct calls to one node, without the client's routing and retries. */
  KvGrpc.KvBlockingStub raw(String id, Duration deadline) {
    return KvGrpc.newBlockingStub(rawChannels.channel(cluster.spec().address(id)))
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  void awaitLeaders() {
    Set<UUID> groups = new HashSet<>();
    for (Shard shard : admin.map().shards().all()) {
      if (groups.add(shard.groupId())) {
        within(Duration.ofSeconds(30)).until(() -> !leader(shard.shardId()).isEmpty());
      }
    }
  }

  void restart(String id) throws IOException, InterruptedException {
    cluster.restart(id, settings, START_LIMIT);
  }

  /** Starts a node whose disk was lost, as a new peer. */
  void rejoin(String id) throws IOException, InterruptedException {
    List<String> joining = new ArrayList<>(settings);
    joining.add("cluster.join=true");
    cluster.restart(id, joining, START_LIMIT);
  }

  void restartAll() throws IOException, InterruptedException {
    cluster.start(settings, START_LIMIT);
    awaitLeaders();
  }

  void killAll() throws InterruptedException {
    for (NodeProcess node : cluster.nodes()) {
      if (node.isAlive()) {
        node.kill();
      }
    }
  }

  /** Waits until a node has applied what its shard's leader had committed when this was called. */
  void awaitCaughtUp(String id, long shard) {
    long committed =
        within(Duration.ofSeconds(30))
            .until(() -> replica(leader(shard), shard), found -> true)
            .getCommittedIndex();
    within(Duration.ofSeconds(60)).until(() -> replica(id, shard).getAppliedIndex() >= committed);
  }

  /** Moves leadership and waits until the new leader answers. */
  void lead(String id, long shard) {
    within(Duration.ofSeconds(30))
        .until(() -> {
          String leader = leader(shard);
          if (!leader.equals(id)) {
            admin.transferLeadership(cluster.spec().address(leader), shard, id);
          }
          return leader(shard).equals(id);
        });
  }

  RecordDigest digest() {
    RecordDigest digest = new RecordDigest();
    try (KvScan scan = client.scan(ScanOptions.all())) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        digest.add(entry.key(), entry.value());
      }
    }
    return digest;
  }

  @Override
  public void close() throws IOException {
    rawChannels.close();
    client.close();
    admin.close();
    cluster.close();
    embedded.close();
  }
}
