package io.silkkv.ops.local;

import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.resp.RespServerBuilder;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a cluster on this machine until Ctrl-C. */
@Command(
    name = "up",
    description = "Creates or restarts a cluster on this machine, and runs it until Ctrl-C.",
    mixinStandardHelpOptions = true)
public final class UpCommand implements Callable<Integer> {
  static final Duration START_LIMIT = Duration.ofMinutes(2);

  private final Console console;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Node processes of a new cluster (default 3).")
  private @Nullable Integer nodes;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "Shards of a new cluster (at most 1000; default 1, or as many as --split-at makes).")
  private @Nullable Integer shards;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description =
          "Raft groups that carry the data shards, from now on; 0 chooses by nodes and CPUs (the default of a new cluster).")
  private @Nullable Integer groups;

  @Option(
      names = "--split-at",
      paramLabel = "KEY",
      split = ",",
      description = "Keys that start a shard in a new cluster; \\xNN is a byte. Default: evenly.")
  private @Nullable List<String> splitAt;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the cluster's data (default: ~/.silkkv).")
  private @Nullable Path dir;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "First port of a new cluster (default 7400); a node uses three, ten apart.")
  private @Nullable Integer basePort;

  @Option(
      names = "--tls",
      description =
          "Require TLS and enforce access control, from now on. Makes certificates in DIR/certs.")
  private boolean tls;

  @Option(
      names = "--warm-up",
      description =
          "Warm up the JIT compiler first, as production nodes do. The start takes up to 20 s"
              + " longer. Use it before you measure latency.")
  private boolean warmUp;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "A setting for all nodes in this run, see docs/reference/settings.md; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--resp",
      paramLabel = "PORT",
      arity = "0..1",
      fallbackValue = "" + RespServerBuilder.DEFAULT_PORT,
      description =
          "Also start a gateway for Redis clients in this run, on port ${FALLBACK-VALUE} or this one.")
  private @Nullable Integer respPort;

  /** Set by the shutdown hook: from then on a node that ends is no news. */
  private volatile boolean stopping;

  public UpCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterRequest.checkSettings(settings);
    try {
      NodeConfigLoader.checkEach(console.environment(), settings);
    } catch (ConfigException e) {
      throw new OpsException(ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    }
    if (respPort != null) {
      checkRespPort(respPort);
    }
    Path accountHome = Path.of(System.getProperty("user.home", ""));
    Path root =
        dir == null ? ClusterDirectory.defaultRoot(console.environment(), accountHome) : dir;
    ClusterRequest request =
        new ClusterRequest(nodes, basePort, shards, splitAt, groups, UUID::randomUUID, tls);
    long started = console.nanoClock().getAsLong();
    try (LocalCluster cluster =
        LocalCluster.open(
            root,
            request,
            Launcher.ofThisProcess(),
            console.nanoClock(),
            port -> FreePorts.allFree(port, 1))) {
      Thread hook = new Thread(() -> stop(cluster), "stop-cluster");
      Runtime.getRuntime().addShutdownHook(hook);
      console
          .err()
          .print(
              String.format(
                  Locale.ROOT,
                  "%s cluster in %s: %s, %s%s%n",
                  cluster.founded() ? "Starting the" : "Creating a",
                  cluster.directory().root(),
                  Plural.of(cluster.spec().nodes(), "node"),
                  Plural.of(cluster.spec().shards(), "shard"),
                  cluster.spec().tls() ? ", TLS and access control" : ""));
      cluster.shareDisk(settings);
      if (!warmUp) {
        cluster.directory().skipWarmUp();
      }
      try {
        start(cluster);
        if (respPort != null) {
          startGateway(cluster, respPort);
        }
      } catch (OpsException e) {
        awaitHookIfStopping();
        Runtime.getRuntime().removeShutdownHook(hook);
        cluster.stop();
        throw e;
      }
      awaitHookIfStopping();
      printReady(cluster, started);
      watch(cluster);
      Runtime.getRuntime().removeShutdownHook(hook);
      cluster.stop();
      console.err().println("silkkv: no node runs any more; start the cluster again with 'up'");
      return ExitCode.FAULT;
    }
  }

  private void start(LocalCluster cluster) throws IOException, InterruptedException {
    List<String> all =
        new ArrayList<>(warmUp ? List.of("node.warm-up-after-outage=true") : List.of());
    all.addAll(settings);
    cluster.start(all, START_LIMIT, node -> printWait(cluster, node));
  }

  private static void checkRespPort(int port) {
    if (port < 1024 || port > 65_535) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--resp is " + port + ", but must be a port from 1024 to 65535");
    }
    if (!FreePorts.allFree(port, 1)) {
      throw new OpsException(
          ExitCode.IN_USE,
          "port "
              + port
              + " is in use, perhaps by a Redis server; stop that, or choose another with --resp PORT");
    }
  }

  private void startGateway(LocalCluster cluster, int port)
      throws IOException, InterruptedException {
    NodeProcess gateway = cluster.startGateway(port, List.of(), START_LIMIT);
    String url = (cluster.spec().tls() ? "rediss" : "redis") + "://127.0.0.1:" + port;
    console.out().println("  " + gateway.id() + "  " + url + "  pid " + gateway.pid());
    var _ =
        gateway
            .onExit()
            .thenAccept(process -> {
              if (!stopping) {
                console.report(
                    "the Redis gateway "
                        + NodeProcess.describe(process.exitValue())
                        + "; 'silkkv resp' starts another. Its log: "
                        + gateway.logFile());
              }
            });
  }

  private void printWait(LocalCluster cluster, NodeProcess node) {

    console
        .err()
        .println(
            "  waiting for "
                + node.id()
                + (warmUp ? " to warm up" : " to start")
                + (cluster.founded() ? ", replay its log" : "")
                + " and find a leader; log: "
                + node.logFile());
  }

  private void printReady(LocalCluster cluster, long started) throws IOException {
    for (NodeProcess node : cluster.nodes()) {
      console
          .out()
          .print(
              String.format(
                  Locale.ROOT,
                  "  %s  %s  %s  pid %d%s%n",
                  node.id(),
                  cluster.spec().address(node.id()),
                  httpUrl(cluster, node),
                  node.pid(),
                  node.isForgotten() ? "  (taken out of the cluster)" : ""));
    }
    double seconds = (console.nanoClock().getAsLong() - started) / 1e9;
    console
        .out()
        .print(
            String.format(
                Locale.ROOT,
                "ready endpoints=%s nodes=%d shards=%d seconds=%.1f%n",
                String.join(",", cluster.spec().endpoints()),
                cluster.spec().nodes(),
                cluster.spec().shards(),
                seconds));
    console.out().flush();
    String launcher = shownLauncher();
    String endpoint =
        cluster.spec().basePort() == ClusterRequest.DEFAULT_BASE_PORT
                && !console.environment().containsKey(ConnectionOptions.ENDPOINT_VARIABLE)
            ? ""
            : " --endpoint " + String.join(",", cluster.spec().endpoints());
    console.err().println("Web console: " + httpUrl(cluster, cluster.nodes().get(0)) + "/");
    console.err().println("Next, in another terminal:");
    if (cluster.spec().tls()) {
      cluster
          .credentials()
          .fileVariables()
          .forEach(
              (name, file) -> console.err().println("  export " + name + "=" + shellWord(file)));
    }
    console.err().println("  " + launcher + " kv put city/paris 48.85,2.35" + endpoint);
    console.err().println("  " + launcher + " kv get city/paris" + endpoint);
    console.err().println("  " + launcher + " kv scan --prefix city/" + endpoint);
    console.err().println("  " + launcher + " status" + endpoint);
    if (respPort != null && !cluster.spec().tls()) {
      console.err().println("  redis-cli -p " + respPort + " incr visits");
    }
    if (!warmUp) {
      console.err().println("To measure latency, start with --warm-up: cold nodes are slower.");
    }
    console.err().println("Ctrl-C stops the cluster; the data stays.");
  }

  private static String httpUrl(LocalCluster cluster, NodeProcess node) {
    return (cluster.spec().tls() ? "https://" : "http://") + cluster.spec().httpAddress(node.id());
  }

  private static String shellWord(String text) {
    return text.matches("[\\w./:=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** The launcher as a user in this directory would type it. */
  private static String shownLauncher() {
    Path script = Launcher.ofThisProcess().script().toAbsolutePath();
    Path here = Path.of("").toAbsolutePath();
    String path = (script.startsWith(here) ? here.relativize(script) : script).toString();
    return shellWord(path.contains("/") ? path : "./" + path);
  }

  /** Reports every node that dies, and returns when none is left. */
  private void watch(LocalCluster cluster) throws InterruptedException {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      ends.add(
          node.onExit()
              .thenAccept(process -> {
                if (!stopping) {
                  reportDeath(cluster, node, process.exitValue());
                }
              }));
    }
    CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).join();
    awaitHookIfStopping();
  }

  private void reportDeath(LocalCluster cluster, NodeProcess node, int exitCode) {
    long alive = cluster.nodes().stream().filter(NodeProcess::isAlive).count();
    console
        .err()
        .print(
            String.format(
                Locale.ROOT,
                "silkkv: node %s %s; %d of %s %s. Its log: %s%n"
                    + "  Start it again from another terminal: %s node --config %s%s%n",
                node.id(),
                NodeProcess.describe(exitCode),
                alive,
                Plural.of(cluster.nodes().size(), "node"),
                alive == 1 ? "runs" : "run",
                node.logFile(),
                shownLauncher(),
                shellWord(cluster.directory().configFile(node.id()).toString()),
                settings.stream()
                    .map(each -> " --set " + shellWord(each))
                    .collect(Collectors.joining())));
  }

  /** When the process is being stopped, the hook has the last word: it ends the process. */
  private void awaitHookIfStopping() throws InterruptedException {
    if (stopping) {
      new CountDownLatch(1).await();
    }
  }

  /** On Ctrl-C or SIGTERM. Ends the process itself, because a clean stop should be exit code 0. */
  private void stop(LocalCluster cluster) {
    stopping = true;
    console.err().println("Stopping the cluster ...");
    int exitCode = ExitCode.OK;
    try {
      for (LocalCluster.Stopped node : cluster.stop()) {
        console.err().println("  " + node.nodeId() + " " + node.message());
        exitCode = node.clean() ? exitCode : ExitCode.FAULT;
      }
    } catch (InterruptedException e) {
      console.err().println("silkkv: interrupted while the nodes were stopping");
      exitCode = ExitCode.FAULT;
    }
    console.out().flush();
    console.err().flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
