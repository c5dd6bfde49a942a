package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.local.ThreadDump;
import io.silkkv.ops.network.Delays;
import io.silkkv.ops.network.Network;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Nodes in containers of one network, each with a fixed address and a disk of its own: a file
 * system in memory behind a block device, which can be full, slow or dead without harm to anybody
 * else. Needs root, because it makes those disks, and an engine on this machine, because clients
 * reach the containers' addresses directly.
 */
public final class DockerCluster implements ChaosCluster {
  /** For machines that are busy with other work: nothing is judged yet. */
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private static final Duration HTTP_LIMIT = Duration.ofSeconds(1);
  private static final String STOP_SECONDS = "30";
  private static final long POLL_MILLIS = 100;

  /** What the image's user has. */
  private static final int USER = 7400;

  /** For logs, tables and what compactions write beside them. */
  private static final long DISK_BYTES = 768L << 20;

  /** Memory of a container: the launcher gives Java what fits. */
  static final long MEMORY_BYTES = 1280L << 20;

  /**
   * Which containers.
   *
   * @param image to run, such as {@code silkkv:latest}
   * @param nodes how many
   * @param shards of the cluster
   * @param settings {@code key=value} for all nodes
   */
  public record Options(String image, int nodes, int shards, List<String> settings) {
    public Options {
      settings = List.copyOf(settings);
    }
  }

  private final Path root;
  private final Options options;
  private final LongSupplier nanoClock;
  private final String name;
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, RamDisk> disks = new LinkedHashMap<>();

  /** What takes away what was made, the last thing made first. */
  private final Deque<Step> undo = new ConcurrentLinkedDeque<>();

  private final Map<String, Long> pids = new ConcurrentHashMap<>();
  private final DockerNetwork network;
  private final DockerLimits limits;

  /** Written by {@link #start}, before anybody needs an address. */
  private volatile Subnet subnet = Subnet.FIRST;

  /**
   * Makes nothing yet.
   *
   * @param root a directory for configuration and disks
   */
  public DockerCluster(Path root, Options options, LongSupplier nanoClock) {
    this.root = root.toAbsolutePath();
    this.options = options;
    this.nanoClock = nanoClock;
    this.name = "silkkv-chaos-" + UUID.randomUUID().toString().substring(0, 8);
    this.network = new DockerNetwork(this, name);
    this.limits = new DockerLimits(this);
    for (String node : nodes()) {
      disks.put(
          node,
          RamDisk.journaled(this.root.resolve(node), this.root.resolve(node).resolve("disk")));
    }
  }

  /** The container of a node. */
  String container(String node) {
    return name + "-" + node;
  }

  /** The fixed address of a node. */
  String ip(String node) {
    return subnet.address(10 + Integer.parseInt(node.substring(1)));
  }

  /** Where this machine is in the network. */
  String gateway() {
    return subnet.address(1);
  }

  @Override
  public String describe() {
    return options.nodes() + " containers of " + options.image();
  }

  @Override
  public List<String> nodes() {
    List<String> nodes = new ArrayList<>();
    for (int i = 1; i <= options.nodes(); i++) {
      nodes.add("n" + i);
    }
    return List.copyOf(nodes);
  }

  @Override
  public List<String> endpoints() {
    return nodes().stream().map(this::adminAddress).toList();
  }

  @Override
  public String adminAddress(String node) {
    return ip(node) + ":7400";
  }

  @Override
  public String httpAddress(String node) {
    return ip(node) + ":7402";
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Files.createDirectories(root);
    subnet = Subnet.firstFree(range -> Docker.run("network", "create", "--subnet", range, name));
    undo.push(() -> Docker.run("network", "rm", name));
    Files.writeString(root.resolve("node.yaml"), configuration());
    for (Map.Entry<String, RamDisk> disk : disks.entrySet()) {
      Files.createDirectories(root.resolve(disk.getKey()));
      undo.push(
          () -> {
            disk.getValue().remove();
            return "";
          });
      disk.getValue().create(DISK_BYTES);
      Path data = Files.createDirectory(disk(disk.getKey()));
      Files.setAttribute(data, "unix:uid", USER);
      Files.setAttribute(data, "unix:gid", USER);
      create(disk.getKey());
    }
    for (String node : nodes()) {
      begin(node);
    }
    for (String node : nodes()) {
      awaitReady(node, START_LIMIT);
    }
  }

  private String configuration() {
    StringBuilder yaml = new StringBuilder("cluster:\n");
    yaml.append("  id: ").append(UUID.randomUUID()).append('\n');
    yaml.append("  bootstrap: true\n");
    yaml.append("  shards: ").append(options.shards()).append('\n');
    yaml.append("  nodes:\n");
    for (String node : nodes()) {
      yaml.append(
          String.format(
              Locale.ROOT,
              "    - {id: %1$s, address: '%2$s:7400', raft-address: '%2$s:7401', http-address:"
                  + " '%2$s:7402'}\n",
              node,
              ip(node)));
    }
    return yaml.append("node:\n  allow-non-loopback: true\n").toString();
  }

  private void create(String node) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "create",
                "--name",
                container(node),
                "--hostname",
                node,
                "--network",
                name,
                "--ip",
                ip(node),
                "--memory",
                Long.toString(MEMORY_BYTES),
                "--memory-swap",
                Long.toString(MEMORY_BYTES),
                "--no-healthcheck",
                "--env",
                "SILKKV_NODE_ID=" + node,
                "--env",
                "SILKKV_NODE_DATA_DIR=/var/lib/silkkv",
                "--volume",
                root.resolve("node.yaml") + ":/etc/silkkv/node.yaml:ro",
                "--volume",
                disk(node) + ":/var/lib/silkkv",
                options.image(),
                "node",
                "--config",
                "/etc/silkkv/node.yaml"));
    options.settings().forEach(setting -> command.addAll(List.of("--set", setting)));
    String unused = Docker.run(command);
    undo.push(() -> Docker.run("rm", "--force", "--volumes", container(node)));
  }

  /** The node's data; the file system around it has things of its own. */
  Path disk(String node) {
    return root.resolve(node).resolve("disk").resolve("data");
  }

  @Override
  public void begin(String node) throws IOException, InterruptedException {
    String unused = Docker.run("start", container(node));
    pids.put(node, Long.valueOf(inspect(node, "{{.State.Pid}}")));
  }

  private String inspect(String node, String format) throws IOException, InterruptedException {
    return Docker.run("inspect", "--format", format, container(node));
  }

  @Override
  public void awaitReady(String node, Duration limit) throws IOException, InterruptedException {
    long end = nanoClock.getAsLong() + limit.toNanos();
    while (!isReady(node)) {
      if (!isAlive(node)) {
        throw new OpsException(
            ExitCode.FAULT, "node " + node + " did not start: it " + lastWords(node));
      }
      if (nanoClock.getAsLong() - end > 0) {
        throw new OpsException(
            ExitCode.UNAVAILABLE,
            "node "
                + node
                + " is not ready after "
                + limit.toSeconds()
                + " s; it "
                + lastWords(node));
      }
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean unused = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean isReady(String node) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + httpAddress(node) + "/readyz"))
            .timeout(HTTP_LIMIT)
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      // It does not listen yet.
      return false;
    }
  }

  @Override
  public void kill(String node) throws IOException, InterruptedException {
    if (isAlive(node)) {
      String unused = Docker.run("kill", container(node));
      awaitEnd(node);
    }
  }

  private void awaitEnd(String node) throws InterruptedException {
    while (isAlive(node)) {
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean unused = new CountDownLatch(1).await(POLL_MILLIS / 5, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public boolean stop(String node) throws IOException, InterruptedException {
    String unused = Docker.run("stop", "--time", STOP_SECONDS, container(node));
    awaitEnd(node);
    return exitCode(node) == ExitCode.OK;
  }

  @Override
  public void pause(String node) throws IOException, InterruptedException {
    String unused = Docker.run("pause", container(node));
  }

  @Override
  public void resume(String node) throws IOException, InterruptedException {
    String unused = Docker.run("unpause", container(node));
  }

  @Override
  public boolean isAlive(String node) {
    Long pid = pids.get(node);
    return pid != null && ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  @Override
  public long pid(String node) {
    Long pid = pids.get(node);
    if (pid == null) {
      throw new IllegalStateException("node " + node + " was not started");
    }
    return pid;
  }

  @Override
  public int exitCode(String node) throws IOException, InterruptedException {
    return Integer.parseInt(inspect(node, "{{.State.ExitCode}}"));
  }

  @Override
  public String lastWords(String node) throws IOException {
    try {
      return "ended with exit code "
          + inspect(node, "{{.State.ExitCode}} (out of memory: {{.State.OOMKilled}})")
          + ". The end of its log:\n"
          + Docker.run("logs", "--tail", "20", container(node));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "was looked at when the run was given up";
    }
  }

  @Override
  public List<String> logged(String node, String text) throws IOException, InterruptedException {
    return Docker.run("logs", container(node)).lines().filter(line -> line.contains(text)).toList();
  }

  @Override
  public String threads(String node) throws IOException, InterruptedException {
    String unused = Docker.run("kill", "--signal", "QUIT", container(node));
    return ThreadDump.await(() -> Docker.run("logs", "--since", "1m", container(node)), nanoClock);
  }

  @Override
  public Optional<Path> data(String node) {
    return Optional.of(disk(node));
  }

  @Override
  public Optional<Network> network() {
    return Optional.of(network);
  }

  /** The kernel of containers rarely delays packets: process clusters do that. */
  @Override
  public Optional<Delays> delays() {
    return Optional.empty();
  }

  @Override
  public Optional<Disks> disks() {
    return Optional.of(new RamDisks(disks));
  }

  /** The settings of a container are fixed. */
  @Override
  public Optional<Joins> joins() {
    return Optional.empty();
  }

  @Override
  public Optional<Clocks> clocks() {
    return Optional.empty();
  }

  @Override
  public Optional<Limits> limits() {
    return Optional.of(limits);
  }

  /** Removes containers, network and disks, with all data. */
  @Override
  public synchronized void close() throws IOException {
    List<Exception> failures = new ArrayList<>();
    try {
      new RamDisks(disks).restoreAllSpeeds();
    } catch (IOException e) {
      failures.add(e);
    }
    while (!undo.isEmpty()) {
      attempt(failures, undo.pop());
    }
    if (!failures.isEmpty()) {
      IOException left = new IOException("not all was removed of " + name + " in " + root);
      failures.forEach(left::addSuppressed);
      throw left;
    }
  }

  @FunctionalInterface
  private interface Step {
    String run() throws IOException, InterruptedException;
  }

  private static void attempt(List<Exception> failures, Step step) {
    try {
      String unused = step.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failures.add(e);
    } catch (IOException | OpsException e) {
      failures.add(e);
    }
  }
}
