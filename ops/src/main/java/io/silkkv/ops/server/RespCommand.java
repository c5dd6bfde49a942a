package io.silkkv.ops.server;

import io.silkkv.client.KvClientBuilder;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.log.StandardStreams;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.resp.Login;
import io.silkkv.resp.RespServer;
import io.silkkv.resp.RespServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the Redis gateway until Ctrl-C. */
@Command(
    name = "resp",
    description = "Serves Redis clients from a cluster, until Ctrl-C. See docs/develop/redis.md.",
    mixinStandardHelpOptions = true)
public final class RespCommand implements Callable<Integer> {
  /** Outlasts the election after a leader has fallen silent, and one more. */
  private static final int DEADLINE_SECONDS = 10;

  private static final Duration PROBE_DEADLINE = Duration.ofSeconds(2);
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  /** As many as the launcher finds memory for. */
  private static final int LUA_PROCESSES =
      Integer.getInteger("silkkv.lua-processes", RespServerBuilder.DEFAULT_LUA_PROCESSES);

  private final Console console;

  @Option(
      names = "--listen",
      paramLabel = "[HOST:]PORT",
      defaultValue = "127.0.0.1:" + RespServerBuilder.DEFAULT_PORT,
      description = "Where clients connect (default ${DEFAULT-VALUE}).")
  private String listen = "";

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      defaultValue = RespServerBuilder.DEFAULT_PREFIX,
      description = "What precedes each Redis key in the cluster (default ${DEFAULT-VALUE}).")
  private String prefix = "";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Accept only TLS from clients, and show them this certificate.")
  private @Nullable Path cert;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of --tls-cert.")
  private @Nullable Path key;

  @Option(
      names = "--auth",
      paramLabel = "MODE",
      defaultValue = "off",
      description =
          "off, optional or required: whether clients give a token of the cluster as their password. Those that give none act as this command's user (default ${DEFAULT-VALUE}).")
  private String auth = "";

  @Option(
      names = "--allow-non-loopback",
      description = "Listen beyond this machine even without TLS and --auth required.")
  private boolean allowNonLoopback;

  @Option(
      names = "--serial",
      description =
          "Run the pipelined commands of a connection one by one, so that none share a read or a commit.")
  private boolean serial;

  @Option(
      names = "--allow-flush",
      description = "Let FLUSHDB and FLUSHALL delete the keys of one or all databases.")
  private boolean allowFlush;

  @Option(
      names = "--atomic-deletes",
      description = "Refuse a DEL or UNLINK that exceeds a transaction, instead of splitting it.")
  private boolean atomicDeletes;

  @Option(
      names = "--max-connections",
      paramLabel = "N",
      defaultValue = "" + RespServerBuilder.DEFAULT_MAX_CONNECTIONS,
      description = "Most open connections (default ${DEFAULT-VALUE}).")
  private int maxConnections;

  @Option(
      names = "--metrics",
      paramLabel = "[HOST:]PORT",
      description = "Serve /metrics and /readyz there, in plain HTTP.")
  private @Nullable String metrics;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  public RespCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    NodeAddress address = address("--listen", listen);
    Login login = login();
    checkExposure(address, login);
    try (MetricsPage page = metrics == null ? null : serveMetrics(address("--metrics", metrics));
        RespServer server = start(address, login, page)) {
      awaitCluster(login);
      if (page != null) {
        page.reportReadinessOf(server);
      }
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "stop-gateway"));
      console.out().println("ready listen=" + address + " prefix=" + prefix);
      console.out().flush();
      new CountDownLatch(1).await();
    }
    return ExitCode.OK;
  }

  private static NodeAddress address(String option, String text) {
    NodeAddress address;
    try {
      address = NodeAddress.parse(text.contains(":") ? text : "127.0.0.1:" + text);
    } catch (IllegalArgumentException e) {
      throw bad(
          option + " is '" + text + "', but must be PORT or HOST:PORT with a port from 1 to 65535");
    }
    if (address.toSocketAddress().isUnresolved()) {
      throw bad(
          option
              + " names the unknown host '"
              + address.host()
              + "'; give an address of this machine");
    }
    return address;
  }

  private Login login() {
    Login login =
        Choice.of(
            "--auth",
            auth,
            new TreeMap<>(
                Map.of("off", Login.OFF, "optional", Login.OPTIONAL, "required", Login.REQUIRED)));
    if (login != Login.OFF && cluster.credentials().equals(Credentials.PLAINTEXT)) {
      throw bad(
          "--auth " + auth + " takes the tokens of a cluster with TLS; name its CA with --cacert");
    }
    return login;
  }

  private void checkExposure(NodeAddress address, Login login) {
    if ((cert == null) != (key == null)) {
      throw bad(
          "--tls-cert and --tls-key name a certificate and its private key; give both or neither");
    }
    if (!address.isLoopback() && !allowNonLoopback && (cert == null || login != Login.REQUIRED)) {
      throw bad(
          "--listen "
              + address
              + " is open to other machines. Add --tls-cert, --tls-key and --auth required or, if the network is trusted, --allow-non-loopback");
    }
  }

  private static MetricsPage serveMetrics(NodeAddress address) {
    try {
      return new MetricsPage(address.toSocketAddress());
    } catch (IOException e) {
      throw cannotListen("--metrics", address, e);
    }
  }

  private RespServer start(NodeAddress address, Login login, @Nullable MetricsPage page) {
    // Wrong endpoints and files show now, and not with a client's first command.
    cluster.newClient(DEADLINE_SECONDS, false).close();
    Supplier<KvClientBuilder> plain = () -> cluster.builder(DEADLINE_SECONDS);
    try {
      RespServerBuilder builder =
          (page == null ? RespServer.builder(plain) : page.measuring(plain))
              .listen(address.toSocketAddress())
              .prefix(prefix)
              .login(login)
              .serial(serial)
              .allowFlush(allowFlush)
              .atomicDeletes(atomicDeletes)
              .maxConnections(maxConnections)
              .luaProcesses(LUA_PROCESSES);
      return (cert == null || key == null ? builder : builder.tls(cert, key)).start();
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw cannotListen("--listen", address, e);
    }
  }

  private static OpsException cannotListen(
      String option, NodeAddress address, IOException failure) {
    String why =
        String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
    return new OpsException(
        why.contains("in use") ? ExitCode.IN_USE : ExitCode.BAD_INPUT,
        "cannot listen on " + address + " (" + why + "); choose another address with " + option,
        failure);
  }

  /** A cluster that stays away is no reason to end: the gateway may have been started first. */
  private void awaitCluster(Login login) {
    long end = console.nanoClock().getAsLong() + Duration.ofSeconds(DEADLINE_SECONDS).toNanos();
    try (AdminClient admin = cluster.prober(PROBE_DEADLINE)) {
      for (String obstacle = obstacle(admin, login);
          obstacle != null;
          obstacle = obstacle(admin, login)) {
        if (console.nanoClock().getAsLong() - end > 0) {
          console.report("commands will fail for now: " + obstacle);
          return;
        }
        LockSupport.parkNanos(PROBE_PAUSE.toNanos());
      }
    }
  }

  /** Null when there is none, or when only the tokens of clients could tell. */
  private @Nullable String obstacle(AdminClient admin, Login login) {
    try {
      var _ = admin.map();
      if (login != Login.OFF && !new AccessClient(admin).whoAmI(cluster.endpoints()).getEnabled()) {
        throw bad(
            "--auth "
                + auth
                + " would take any password, because the cluster's access control is off; run 'silkkv auth enable'");
      }
      return null;
    } catch (OpsException e) {
      if (e.exitCode() == ExitCode.UNAVAILABLE) {
        return String.valueOf(e.getMessage());
      }
      Credentials own = cluster.credentials();
      boolean anonymous = own.cert() == null && own.token() == null;
      if (e.exitCode() == ExitCode.DENIED && login != Login.OFF && anonymous) {
        return null;
      }
      throw e;
    }
  }

  /** On Ctrl-C or SIGTERM. Ends the process itself, because a clean stop should be exit code 0. */
  private static void stop(RespServer server) {
    server.close();
    StandardStreams.halt(ExitCode.OK);
  }

  private static OpsException bad(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }
}
