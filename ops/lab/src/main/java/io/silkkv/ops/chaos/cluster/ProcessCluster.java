package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.chaos.stall.ThreadStalls;
import io.silkkv.ops.environment.ApplicationUser;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.environment.Disks;
import io.silkkv.ops.environment.Hosts;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.ClusterSpec;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.ops.network.LoopbackProxy;
import io.silkkv.router.Plural;
import io.silkkv.testkit.internal.network.DegradableNetwork;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes as processes of this machine. They say that they are at 127.0.0.1, where a proxy stands;
 * they listen at 127.0.0.2 with the same ports. Linux only: elsewhere there is no second loopback
 * address, and no way to see who opened a connection.
 */
public final class ProcessCluster implements ChaosCluster {
  /** For machines that are busy with other work: nothing is judged yet. */
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final LocalCluster cluster;
  private final List<String> settings;
  private final long diskBytes;
  private final @Nullable CloudProfile cloud;

  private final Optional<FakeClocks> clocks;

  /** Of all processes so far. */
  private final Set<Long> started = ConcurrentHashMap.newKeySet();

  private final Hosts hosts;
  private final ThreadStalls stalls;
  private final Launcher launcher;

  /** Set before the start, and never again. */
  private volatile int oldNodes;

  /**
   * How the processes are made.
   *
   * @param settings {@code key=value} for all nodes
   * @param diskBytes size of a disk in memory that each node has for itself, so that it can fail; 0
   *     for none. Needs root; data does not outlive {@link #close} then
   * @param launcher starts nodes
   * @param seed of delays and losses
   * @param cloud null for none; else it needs disks and a cluster with TLS
   */
  public record Options(
      List<String> settings,
      long diskBytes,
      Launcher launcher,
      long seed,
      @Nullable CloudProfile cloud) {
    /** Without a profile. */
    public Options(List<String> settings, long diskBytes, Launcher launcher, long seed) {
      this(settings, diskBytes, launcher, seed, null);
    }

    public Options {
      settings = List.copyOf(settings);
    }
  }

  /**
   * @param root directory of the cluster's data and logs
   * @param wish a new cluster
   */
  public static ProcessCluster open(
      Path root, ClusterRequest wish, Options options, LongSupplier nanoClock) throws IOException {
    LocalCluster cluster = LocalCluster.open(root, wish, options.launcher(), nanoClock);
    boolean opened = false;
    try {
      ProcessCluster chaos = new ProcessCluster(cluster, options, nanoClock);
      opened = true;
      return chaos;
    } finally {
      if (!opened) {
        cluster.close();
      }
    }
  }

  private ProcessCluster(LocalCluster cluster, Options options, LongSupplier nanoClock)
      throws IOException {
    this.cluster = cluster;
    this.diskBytes = options.diskBytes();
    this.cloud = options.cloud();
    this.launcher = options.launcher();
    this.hosts = new Hosts(cloud);
    this.settings = new ArrayList<>(options.settings());
    this.settings.add("node.listen-host=" + LoopbackProxy.LISTEN_HOST);
    ClusterSpec spec = cluster.spec();
    for (String node : diskBytes > 0 ? spec.nodeIds() : List.<String>of()) {
      Path root = cluster.directory().root().resolve("disk-" + node);
      hosts.addDisk(node, root, cluster.directory().dataDirectory(node));
    }
    this.clocks = FakeClocks.find(cluster.directory().root());
    for (NodeProcess node : clocks.isPresent() ? cluster.nodes() : List.<NodeProcess>of()) {
      node.setEnvironment(clocks.get().environment(node.id()));
    }
    Map<String, List<String>> addresses = new LinkedHashMap<>();
    for (String node : spec.nodeIds()) {
      addresses.put(node, List.of(spec.address(node), spec.raftAddress(node)));
    }
    hosts.addNetwork(
        LoopbackProxy.before(addresses, this::pids, nanoClock, new Random(options.seed())));
    if (spec.tls()) {
      new ApplicationUser(cluster).issueCertificates();
    }
    this.stalls = new ThreadStalls();
  }

  /**
   * Before the start: an older build founds the cluster, and stays on the first nodes. The start
   * upgrades the others.
   */
  public void keepOld(Launcher older, int count) {
    oldNodes = count;
    cluster.nodes().forEach(node -> node.setLauncher(older));
  }

  private Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>();
    for (NodeProcess node : cluster.nodes()) {
      if (node.isAlive()) {
        pids.put(node.id(), node.pid());
      }
    }
    return pids;
  }

  @Override
  public String describe() {
    return Plural.of(cluster.spec().nodes(), "process", "processes")
        + " on this machine, a TCP proxy between them"
        + (hosts.hasDisks() ? ", each with a disk of its own" : "")
        + (oldNodes == 0 ? "" : ", " + oldNodes + " of an older build")
        + (cloud != null ? " (" + cloud + ")" : cluster.spec().tls() ? ", with TLS" : "");
  }

  @Override
  public List<String> nodes() {
    return cluster.spec().nodeIds();
  }

  @Override
  public List<String> endpoints() {
    return cluster.spec().endpoints();
  }

  @Override
  public Credentials adminCredentials() {
    return cluster.credentials();
  }

  @Override
  public Credentials credentials() {
    return cloud == null ? cluster.credentials() : new ApplicationUser(cluster).credentials();
  }

  @Override
  public String adminAddress(String node) {
    return LoopbackProxy.behind(cluster.spec().address(node));
  }

  @Override
  public String httpAddress(String node) {
    return LoopbackProxy.behind(cluster.spec().httpAddress(node));
  }

  @Override
  public void start() throws IOException, InterruptedException {
    hosts.createDisks(diskBytes);
    hosts.applyProfile();
    cluster.start(settings, START_LIMIT, node -> started.add(node.pid()));
    if (cloud != null) {
      new ApplicationUser(cluster).add();
    }
    if (oldNodes > 0) {
      for (String node : nodes().subList(oldNodes, nodes().size())) {
        upgrade(node);
      }
    }
  }

  private void upgrade(String node) throws IOException, InterruptedException {
    if (!stop(node)) {
      throw new OpsException(ExitCode.FAULT, node + " did not stop cleanly: " + lastWords(node));
    }
    cluster.node(node).setLauncher(launcher);
    begin(node);
    awaitReady(node, START_LIMIT);
  }

  @Override
  public void begin(String node) throws IOException {
    begin(node, settings);
  }

  private void begin(String node, List<String> with) throws IOException {
    cluster.node(node).start(with);
    started.add(pid(node));
  }

  @Override
  public void awaitReady(String node, Duration limit) throws IOException, InterruptedException {
    cluster.node(node).awaitReady(limit);
  }

  @Override
  public void kill(String node) throws InterruptedException {
    cluster.node(node).kill();
  }

  @Override
  public boolean stop(String node) throws InterruptedException {
    NodeProcess process = cluster.node(node);
    process.requestStop();
    if (process.awaitExit(STOP_LIMIT)) {
      return process.exitCode() == ExitCode.OK;
    }
    process.kill();
    return false;
  }

  @Override
  public void pause(String node) throws IOException, InterruptedException {
    cluster.node(node).pause();
  }

  @Override
  public void resume(String node) throws IOException, InterruptedException {
    cluster.node(node).resume();
  }

  @Override
  public boolean isAlive(String node) {
    return cluster.node(node).isAlive();
  }

  @Override
  public long pid(String node) {
    return cluster.node(node).pid();
  }

  @Override
  public int exitCode(String node) {
    return cluster.node(node).exitCode();
  }

  @Override
  public String lastWords(String node) throws IOException {
    NodeProcess process = cluster.node(node);
    String end = process.isAlive() ? "runs" : NodeProcess.describe(process.exitCode());
    return end + ". The end of " + process.logFile() + ":\n" + process.logTail();
  }

  @Override
  public List<String> logged(String node, String text) throws IOException {
    // Every byte is a character of this set, also one of a line that a kill has torn.
    try (Stream<String> lines =
        Files.lines(cluster.node(node).logFile(), StandardCharsets.ISO_8859_1)) {
      return lines.filter(line -> line.contains(text)).toList();
    }
  }

  @Override
  public String threads(String node) throws IOException, InterruptedException {
    return cluster.node(node).threads();
  }

  @Override
  public Optional<Path> data(String node) {
    return Optional.of(cluster.directory().dataDirectory(node));
  }

  @Override
  public Optional<Network> network() {
    return Optional.of(hosts.network());
  }

  @Override
  public Optional<DegradableNetwork> delays() {
    return Optional.of(hosts.network());
  }

  @Override
  public Optional<Disks> disks() {
    return hosts.hasDisks() ? Optional.of(hosts) : Optional.empty();
  }

  @Override
  public Optional<Joins> joins() {
    List<String> joining = new ArrayList<>(settings);
    joining.add("cluster.join=true");
    return Optional.of(node -> begin(node, joining));
  }

  @Override
  public Optional<Clocks> clocks() {
    return clocks.map(found -> found);
  }

  @Override
  public Optional<ThreadStalls> stalls() {
    return Optional.of(stalls);
  }

  @Override
  public void close() throws IOException {
    try (stalls;
        hosts;
        cluster) {
      hosts.restoreAllSpeeds();
    } finally {
      for (long pid : clocks.isPresent() ? started : Set.<Long>of()) {
        FakeClocks.cleanUpAfter(pid);
      }
    }
  }
}
