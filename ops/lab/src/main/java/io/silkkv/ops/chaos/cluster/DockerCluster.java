package io.silkkv.ops.chaos.cluster;

import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.Volume;
import com.google.common.base.Throwables;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.environment.Disks;
import io.silkkv.ops.environment.Hosts;
import io.silkkv.ops.local.ThreadDump;
import io.silkkv.router.Plural;
import io.silkkv.testkit.cluster.SilkKvCluster;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame.OutputType;

/**
 * The test kit's {@link SilkKvCluster}, where each node has a disk of its own: a file system in
 * memory behind a block device, which can be full, slow or dead without harm to anybody else. Needs
 * root, because it makes those disks, and an engine on this machine, because clients reach the
 * containers' addresses directly.
 */
public final class DockerCluster implements ChaosCluster {
  private static final String DATA_DIR = "/var/lib/silkkv";
  private static final int LOG_LINES = 20;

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
  private final SilkKvCluster containers;
  private final Hosts hosts = new Hosts(null);

  /** What takes away what was made, the last thing made first. */
  private final Deque<Step> undo = new ConcurrentLinkedDeque<>();

  private final Map<String, Long> pids = new ConcurrentHashMap<>();
  private final DockerNetwork network;
  private final DockerLimits limits;

  /**
   * Makes nothing yet.
   *
   * @param root a directory for the disks
   */
  public DockerCluster(Path root, Options options, LongSupplier nanoClock) {
    this.root = root.toAbsolutePath();
    this.options = options;
    this.nanoClock = nanoClock;
    this.containers =
        new SilkKvCluster(options.image())
            .withNodes(options.nodes())
            .withSetting("cluster.shards", Integer.toString(options.shards()))
            .withContainers(this::equip);
    for (String setting : options.settings()) {
      String[] parts = setting.split("=", 2);
      containers.withSetting(parts[0], parts[1]);
    }
    this.network = new DockerNetwork(this, containers);
    this.limits = new DockerLimits(this);
    for (String node : nodes()) {
      hosts.addDisk(node, this.root.resolve(node), this.root.resolve(node).resolve("disk"));
    }
  }

  private void equip(String node, GenericContainer<?> container) {
    // In place of the test kit's variables: the node sizes itself as in production.
    container.setEnv(List.of("SILKKV_NODE_DATA_DIR=" + DATA_DIR));
    container.withCreateContainerCmdModifier(create -> {
      create.withHealthcheck(new HealthCheck().withTest(List.of("NONE")));
      Objects.requireNonNull(create.getHostConfig())
          .withMemory(MEMORY_BYTES)
          .withMemorySwap(MEMORY_BYTES)
          .withBinds(new Bind(disk(node).toString(), new Volume(DATA_DIR)));
    });
  }

  GenericContainer<?> container(String node) {
    return containers.container(node);
  }

  /** Runs a call to the container engine, and gives its failure the type that a nemesis expects. */
  static void engine(Runnable call) throws InterruptedException {
    try {
      call.run();
    } catch (RuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      String cause = e.getCause() == null ? "" : ": " + Throwables.getRootCause(e).getMessage();
      throw new OpsException(ExitCode.FAULT, e.getMessage() + cause, e);
    }
  }

  @Override
  public String describe() {
    return Plural.of(options.nodes(), "container") + " of " + options.image();
  }

  @Override
  public List<String> nodes() {
    return containers.nodes();
  }

  @Override
  public List<String> endpoints() {
    return nodes().stream().map(this::adminAddress).toList();
  }

  @Override
  public String adminAddress(String node) {
    return containers.peerIp(node) + ":7400";
  }

  @Override
  public String httpAddress(String node) {
    return containers.peerIp(node) + ":7402";
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Files.createDirectories(root);
    if (!DockerClientFactory.instance().isDockerAvailable()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "no container engine answers; start one, e.g. with ops/docker/engine-up");
    }
    undo.push(hosts::close);
    hosts.createDisks(DISK_BYTES);
    for (String node : nodes()) {
      Path data = Files.createDirectory(disk(node));
      Files.setAttribute(data, "unix:uid", USER);
      Files.setAttribute(data, "unix:gid", USER);
    }
    undo.push(() -> engine(containers::stop));
    engine(containers::start);
    nodes().forEach(this::notePid);
  }

  /** The node's data; the file system around it has things of its own. */
  Path disk(String node) {
    return root.resolve(node).resolve("disk").resolve("data");
  }

  @Override
  public void begin(String node) throws IOException, InterruptedException {
    engine(() -> awaitNoticedEnd(node));
    engine(() -> containers.restart(node));
    notePid(node);
  }

  /** The engine sees the end of a process a moment late, and until then reports exit code 0. */
  private void awaitNoticedEnd(String node) {
    if (pids.containsKey(node) && !isAlive(node)) {
      containers.kill(node);
    }
  }

  private void notePid(String node) {
    pids.put(node, Objects.requireNonNull(state(node).getPidLong()));
  }

  private ContainerState state(String node) {
    return container(node).getCurrentContainerInfo().getState();
  }

  @Override
  public void awaitReady(String node, Duration limit) throws InterruptedException {
    try {
      engine(() -> containers.awaitReady(node, limit));
    } catch (OpsException e) {
      throw isAlive(node)
          ? new OpsException(ExitCode.UNAVAILABLE, String.valueOf(e.getMessage()), e)
          : new OpsException(
              ExitCode.FAULT, "node " + node + " did not start: it " + lastWords(node), e);
    }
  }

  @Override
  public void kill(String node) throws InterruptedException {
    engine(() -> containers.kill(node));
  }

  @Override
  public boolean stop(String node) throws InterruptedException {
    engine(() -> containers.terminate(node));
    return exitCode(node) == ExitCode.OK;
  }

  @Override
  public void pause(String node) throws InterruptedException {
    engine(() -> containers.pause(node));
  }

  @Override
  public void resume(String node) throws InterruptedException {
    engine(() -> containers.resume(node));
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
    // The container's first process is the launcher.
    return ProcessHandle.of(pid).stream()
        .flatMap(ProcessHandle::children)
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .mapToLong(ProcessHandle::pid)
        .findFirst()
        .orElse(pid);
  }

  @Override
  public int exitCode(String node) {
    awaitNoticedEnd(node);
    return Objects.requireNonNull(state(node).getExitCodeLong()).intValue();
  }

  @Override
  public String lastWords(String node) {
    List<String> lines = logged(node, "");
    return "ended with exit code "
        + exitCode(node)
        + " (out of memory: "
        + state(node).getOOMKilled()
        + "). The end of its log:\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
  }

  @Override
  public List<String> logged(String node, String text) {
    return container(node).getLogs().lines().filter(line -> line.contains(text)).toList();
  }

  @Override
  public String threads(String node) throws IOException, InterruptedException {
    GenericContainer<?> container = container(node);
    int before = container.getLogs(OutputType.STDOUT).length();
    engine(
        container.getDockerClient().killContainerCmd(container.getContainerId()).withSignal("QUIT")
            ::exec);
    return ThreadDump.await(
        () -> container.getLogs(OutputType.STDOUT).substring(before), nanoClock);
  }

  @Override
  public Optional<Path> data(String node) {
    return Optional.of(disk(node));
  }

  @Override
  public Optional<Network> network() {
    return Optional.of(network);
  }

  @Override
  public Optional<Disks> disks() {
    return Optional.of(hosts);
  }

  @Override
  public Optional<NodeLimits> limits() {
    return Optional.of(limits);
  }

  /** Removes containers, network and disks, with all data. */
  @Override
  public synchronized void close() throws IOException {
    List<Exception> failures = new ArrayList<>();
    try {
      hosts.restoreAllSpeeds();
    } catch (IOException e) {
      failures.add(e);
    }
    while (!undo.isEmpty()) {
      attempt(failures, undo.pop());
    }
    if (!failures.isEmpty()) {
      IOException left = new IOException("not all was removed of the cluster in " + root);
      failures.forEach(left::addSuppressed);
      throw left;
    }
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private static void attempt(List<Exception> failures, Step step) {
    try {
      step.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failures.add(e);
    } catch (IOException | OpsException e) {
      failures.add(e);
    }
  }
}
