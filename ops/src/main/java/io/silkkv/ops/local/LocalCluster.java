package io.silkkv.ops.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.Subject;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes on this machine. It holds the directory's lock from {@link #open} to
 * {@link #close}. Starting is for one thread; {@link #stop} may come from another one and is final;
 * nodes may die at any time.
 */
public final class LocalCluster implements AutoCloseable {
  /** More than the 20 s after which a node ends its stop itself and logs what it waited for. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final ClusterDirectory directory;
  private final ClusterSpec spec;
  private final LongSupplier nanoClock;
  private final Map<String, NodeProcess> nodes = new LinkedHashMap<>();
  private final NodeProcess gateway;
  private boolean founded;

  /** Set by {@link #stop}, which may come while {@link #start} is under way: no more launches. */
  @GuardedBy("this")
  private boolean stopping;

  private LocalCluster(
      ClusterDirectory directory,
      ClusterDirectory.Stored stored,
      Launcher launcher,
      LongSupplier nanoClock) {
    this.directory = directory;
    this.spec = stored.spec();
    this.founded = stored.founded();
    this.nanoClock = nanoClock;
    this.gateway = new NodeProcess(NodeProcess.GATEWAY, directory, launcher, nanoClock);
    for (String id : spec.nodeIds()) {
      nodes.put(id, new NodeProcess(id, directory, launcher, nanoClock));
    }
  }

  /**
   * Takes the cluster in a directory over, or prepares a new one there.
   *
   * @param wanted what a new cluster should be, or what an existing one is expected to be
   * @throws OpsException when the directory is in use or unreadable
   */
  public static LocalCluster open(
      Path root, ClusterRequest wanted, Launcher launcher, LongSupplier nanoClock)
      throws IOException {
    return open(root, wanted, launcher, nanoClock, port -> true);
  }

  /**
   * Opens the cluster, but refuses ports that are in use. It checks them before it stores a new
   * cluster, so that the next attempt may choose others.
   */
  public static LocalCluster open(
      Path root,
      ClusterRequest wanted,
      Launcher launcher,
      LongSupplier nanoClock,
      IntPredicate isFree)
      throws IOException {
    ClusterDirectory directory = new ClusterDirectory(root);
    directory.lock();
    boolean opened = false;
    try {
      ClusterDirectory.Stored stored = wanted.resolve(directory);
      OptionalInt busy = stored.spec().ports().filter(isFree.negate()).findFirst();
      if (busy.isPresent()) {
        throw portInUse(busy.getAsInt(), directory);
      }
      if (stored.spec().tls()) {
        directory
            .certificates()
            .provide(
                stored.spec().nodeIds().stream().map(id -> Subject.node(id, List.of())).toList());
      }
      directory.write(stored);
      LocalCluster cluster = new LocalCluster(directory, stored, launcher, nanoClock);
      opened = true;
      return cluster;
    } finally {
      if (!opened) {
        directory.close();
      }
    }
  }

  private static OpsException portInUse(int port, ClusterDirectory directory) throws IOException {
    String otherwise =
        directory.read().isEmpty()
            ? ", or choose other ports with --base-port"
            : ". The cluster in "
                + directory.root()
                + " keeps its ports; for a new one on other ports, pass --dir and --base-port";
    return new OpsException(
        ExitCode.IN_USE,
        "port " + port + " is in use; stop the process that listens on it" + otherwise);
  }

  public ClusterSpec spec() {
    return spec;
  }

  public ClusterDirectory directory() {
    return directory;
  }

  /** Those of the cluster's administrator. */
  public Credentials credentials() {
    return spec.tls()
        ? directory.certificates().credentials(CertificateDirectory.ROOT)
        : Credentials.PLAINTEXT;
  }

  /** Whether all nodes have been ready once. */
  public boolean founded() {
    return founded;
  }

  public List<NodeProcess> nodes() {
    return List.copyOf(nodes.values());
  }

  public NodeProcess node(String id) {
    NodeProcess node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("no node " + id + "; there are " + nodes.keySet());
    }
    return node;
  }

  /**
   * Starts every node that does not run, and waits until all are ready.
   *
   * @param settings {@code key=value} for all nodes
   * @throws OpsException when one does not start; the others keep running
   */
  public void start(List<String> settings, Duration timeout)
      throws IOException, InterruptedException {
    start(settings, timeout, node -> {});
  }

  /** As {@link #start(List, Duration)}, and reports each node before it waits for it. */
  public void start(List<String> settings, Duration timeout, Consumer<NodeProcess> awaited)
      throws IOException, InterruptedException {
    long deadline = nanoClock.getAsLong() + timeout.toNanos();
    launch(settings);
    for (NodeProcess node : nodes.values()) {
      awaited.accept(node);
      node.awaitReady(Duration.ofNanos(Math.max(0, deadline - nanoClock.getAsLong())));
    }
    if (!founded) {
      founded = true;
      directory.write(new ClusterDirectory.Stored(spec, true));
      for (NodeProcess node : nodes.values()) {
        directory.writeNodeConfig(spec, node.id(), false);
      }
    }
  }

  /**
   * Divides the disk's bandwidth among the nodes, unless the user says how they find theirs. Each
   * would budget all of it.
   *
   * @param settings {@code key=value} for all nodes
   */
  public void shareDisk(List<String> settings) throws IOException {
    if (nodes.size() > 1
        && settings.stream()
            .noneMatch(setting ->
                setting.matches("(io\\.(device-rate|probe-millis|policy)|node\\.data-dirs)=.*"))) {
      directory.shareDisk(nodes.size(), nanoClock);
    }
  }

  private synchronized void launch(List<String> settings) throws IOException {
    for (NodeProcess node : nodes.values()) {
      if (!node.isAlive() && !stopping) {
        directory.writeNodeConfig(spec, node.id(), !founded);
        node.start(settings);
      }
    }
  }

  /**
   * Starts a Redis gateway on loopback and waits until it is ready. With TLS it shows the first
   * node's certificate, and clients need a token.
   *
   * @param options further ones of {@code silkkv resp}
   */
  public NodeProcess startGateway(int port, List<String> options, Duration timeout)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                NodeProcess.GATEWAY,
                "--listen=" + port,
                "--endpoint=" + String.join(",", spec.endpoints())));
    arguments.addAll(options);
    if (spec.tls()) {
      Subject first = Subject.node(spec.nodeIds().get(0), List.of());
      arguments.add("--tls-cert=" + directory.certificates().certificate(first));
      arguments.add("--tls-key=" + directory.certificates().key(first));
      arguments.add("--auth=required");
    }
    // Those of the shell may be another cluster's.
    Map<String, String> variables = new HashMap<>(credentials().fileVariables());
    variables.putAll(Map.of("SILKKV_TOKEN", "", "SILKKV_TOKEN_FILE", ""));
    gateway.setEnvironment(variables);
    synchronized (this) {
      if (stopping) {
        throw new OpsException(ExitCode.UNAVAILABLE, "the cluster is stopping");
      }
      gateway.launch(arguments);
    }
    gateway.awaitReady(timeout);
    return gateway;
  }

  private synchronized List<NodeProcess> requestStop(List<NodeProcess> processes) {
    stopping = true;
    List<NodeProcess> running = processes.stream().filter(NodeProcess::isAlive).toList();
    running.forEach(NodeProcess::requestStop);
    return running;
  }

  /** Starts one node again and waits until it is ready. */
  public void restart(String id, List<String> settings, Duration timeout)
      throws IOException, InterruptedException {
    directory.writeNodeConfig(spec, id, !founded);
    node(id).start(settings);
    node(id).awaitReady(timeout);
  }

  /** Deletes the data of a stopped node, as a lost disk would. */
  public void wipe(String id) throws IOException {
    if (node(id).isAlive()) {
      throw new IllegalStateException("node " + id + " runs; stop it before wiping its data");
    }
    deleteTree(directory.dataDirectory(id));
  }

  /**
   * What became of a node that was asked to stop.
   *
   * @param clean whether it ended by itself with exit code 0
   */
  public record Stopped(String nodeId, boolean clean, String message) {}

  /** Stops the gateway, whose last commands need the nodes, and then these. */
  public List<Stopped> stop() throws InterruptedException {
    List<Stopped> stopped = stop(List.of(gateway));
    stopped.addAll(stop(nodes()));
    return stopped;
  }

  /** SIGTERM to all that run, and SIGKILL to those that are still there later. */
  private List<Stopped> stop(List<NodeProcess> processes) throws InterruptedException {
    List<NodeProcess> running = requestStop(processes);
    long deadline = nanoClock.getAsLong() + STOP_LIMIT.toNanos();
    List<Stopped> stopped = new ArrayList<>();
    for (NodeProcess node : running) {
      long left = Math.max(1, deadline - nanoClock.getAsLong());
      if (node.awaitExit(Duration.ofNanos(left))) {
        boolean clean = node.exitCode() == ExitCode.OK;
        stopped.add(
            new Stopped(
                node.id(),
                clean,
                clean
                    ? "stopped"
                    : NodeProcess.describe(node.exitCode()) + "; see " + node.logFile()));
      } else {
        node.kill();
        stopped.add(
            new Stopped(
                node.id(),
                false,
                "did not stop within " + STOP_LIMIT.toSeconds() + " s and was killed"));
      }
    }
    return stopped;
  }

  /**
   * Kills what still runs, and releases the directory. Whoever is about to start a node, while the
   * process is told to end, finds that it is too late.
   */
  @Override
  public void close() throws IOException {
    boolean interrupted = false;
    for (NodeProcess node : Stream.concat(Stream.of(gateway), nodes().stream()).toList()) {
      try {
        node.endForGood();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    directory.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Deletes a directory and what is in it; nothing happens when it is missing. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(dir);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
