package io.silkkv.ops.admin;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.HostPort;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.router.tls.CredentialFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Options of every command that talks to a running cluster. */
public final class ConnectionOptions {
  /** The nodes that {@code silkkv up} starts without options. */
  private static final List<String> DEFAULT_ENDPOINTS =
      List.of("127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420");

  public static final String ENDPOINT_VARIABLE = "SILKKV_ENDPOINT";
  private static final String ENDPOINTS_ONLY_VARIABLE = "SILKKV_ENDPOINTS_ONLY";
  public static final String CLUSTER_VARIABLE = "SILKKV_EXPECTED_CLUSTER_ID";

  /** Ample for a JVM that starts on a busy machine. An endpoint that is down fails much sooner. */
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

  private static final Duration PROBE_DEADLINE = Duration.ofSeconds(2);
  private static final Duration MIN_ATTEMPT = Duration.ofSeconds(2);

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Nodes of the cluster; one that runs is enough (default: "
              + ENDPOINT_VARIABLE
              + ", else those of 'silkkv up': 127.0.0.1 with ports 7400, 7410, 7420).")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--endpoints-only",
      description =
          "Connect to no other address than the endpoints, whose nodes pass calls on (or "
              + ENDPOINTS_ONLY_VARIABLE
              + "=true).")
  private @Nullable Boolean endpointsOnly;

  @Option(
      names = "--cluster-id",
      paramLabel = "UUID",
      description =
          "Refuse to act on any other cluster (default: "
              + CLUSTER_VARIABLE
              + ", else that of the first endpoint that answers).")
  private @Nullable String clusterId;

  @Option(
      names = "--deadline",
      paramLabel = "SECONDS",
      converter = Units.Seconds.class,
      description =
          "How long a call may take with all its attempts (default: 5, resp: 10, load: 60). If it"
              + " is given, every command waits that long for a cluster to start.")
  private double deadlineSeconds;

  @Mixin private CredentialOptions credentialOptions = new CredentialOptions();

  /** Resolved once, because the token may come from a pipe. Guarded by this. */
  private @Nullable Credentials credentials;

  /** Shared by all clients of the command. Guarded by this. */
  private @Nullable ClusterPin pin;

  /** Guarded by this. */
  private Map<String, String> environment = Map.of();

  /** Hands the environment to these options wherever a command has them. */
  public static void supply(CommandSpec command, Map<String, String> environment) {
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.userObject() instanceof ConnectionOptions cluster) {
        synchronized (cluster) {
          cluster.environment = environment;
        }
      }
      supply(mixin, environment);
    }
  }

  public synchronized Credentials credentials() {
    if (credentials == null) {
      credentials = credentialOptions.resolve(environment);
    }
    return credentials;
  }

  private synchronized ClusterPin pin() {
    if (pin == null) {
      String stated = clusterId != null ? clusterId : inherited(CLUSTER_VARIABLE);
      if (clusterId != null || !stated.isEmpty()) {
        String source = clusterId != null ? "--cluster-id" : CLUSTER_VARIABLE;
        stated = parse(source, stated, ClusterIdentity::parse).toString();
      }
      pin = new ClusterPin(new AtomicReference<>(stated));
    }
    return pin;
  }

  public synchronized List<String> endpoints() {
    String given = endpoints.isEmpty() ? inherited(ENDPOINT_VARIABLE) : String.join(",", endpoints);
    if (endpoints.isEmpty() && given.isEmpty()) {
      return DEFAULT_ENDPOINTS;
    }
    List<String> addresses = List.of(given.strip().split("\\s*,\\s*", -1));
    String source = endpoints.isEmpty() ? ENDPOINT_VARIABLE : "--endpoint";
    for (String address : addresses) {
      String unusable = ClientTls.unusable(parse(source, address, HostPort::parse).host());
      if (unusable != null && !credentials().equals(Credentials.PLAINTEXT)) {
        throw new OpsException(ExitCode.BAD_INPUT, source + ": " + unusable);
      }
    }
    return addresses;
  }

  boolean endpointsOnly() {
    if (endpointsOnly != null) {
      return endpointsOnly;
    }
    String given = inherited(ENDPOINTS_ONLY_VARIABLE);
    if (!given.isEmpty() && !given.equalsIgnoreCase("true") && !given.equalsIgnoreCase("false")) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          ENDPOINTS_ONLY_VARIABLE + " is '" + given + "', but must be true or false");
    }
    return Boolean.parseBoolean(given);
  }

  private synchronized String inherited(String variable) {
    return environment.getOrDefault(variable, "").strip();
  }

  private static <T> T parse(String source, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, source + ": " + e.getMessage(), e);
    }
  }

  /** How long a call may take. */
  public Duration deadline(int defaultSeconds) {
    double seconds = deadlineSeconds == 0 ? defaultSeconds : deadlineSeconds;
    if (!(seconds > 0 && seconds <= 86_400)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--deadline is " + seconds + " seconds, but must be more than 0 and at most 86400");
    }
    return Duration.ofMillis((long) Math.ceil(seconds * 1000));
  }

  /** Makes clients that have these options. */
  public KvClientBuilder builder(int defaultSeconds) {
    return credentials()
        .clientBuilder()
        .endpoints(endpoints())
        .endpointsOnly(endpointsOnly())
        .sharedClusterId(pin().id())
        .deadline(deadline(defaultSeconds));
  }

  /** A client that has connected outside the deadline of any call; the caller closes it. */
  public KvClient connect(int defaultSeconds) {
    return connect(defaultSeconds, false);
  }

  /** Like {@link #connect(int)}; a background client's calls yield to those of other clients. */
  public KvClient connect(int defaultSeconds, boolean background) {
    KvClient client = newClient(defaultSeconds, background);
    try {
      client.withDeadline(CONNECT_LIMIT).connect();
    } catch (KvException notYet) {
      // The first call tries again until its deadline, and reports the cause.
    }
    return client;
  }

  /** A client that has not connected yet; the caller closes it. */
  public KvClient newClient(int defaultSeconds, boolean background) {
    Duration deadline = deadline(defaultSeconds);
    try {
      KvClientBuilder builder = builder(defaultSeconds);
      if (background) {
        // Long, so that nodes can hold calls, but with time to try other nodes when one is silent.
        builder
            .background(true)
            .attemptTimeout(Collections.max(List.of(MIN_ATTEMPT, deadline.dividedBy(3))));
      }
      return builder.build();
    } catch (CredentialFileException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, "--endpoint: " + e.getMessage(), e);
    }
  }

  /** A client for all calls but those of the SDK; the caller closes it. */
  public AdminClient admin(int defaultSeconds) {
    return admin(deadline(defaultSeconds));
  }

  /** It waits for a cluster to start only if {@code --deadline} is given. */
  public AdminClient admin(Duration deadline) {
    return admin(deadline, deadlineSeconds == 0 ? Duration.ZERO : deadline(0));
  }

  private AdminClient admin(Duration deadline, Duration patience) {
    return new AdminClient(endpoints(), deadline, patience, credentials(), pin(), endpointsOnly());
  }

  /** A client that tells at once when no node is up. */
  public AdminClient prober(Duration deadline) {
    return admin(deadline, Duration.ZERO);
  }

  /**
   * Returns if a node answers, with or without a majority.
   *
   * @throws OpsException when all are down or refuse
   */
  public void probe() {
    try (AdminClient admin = prober(PROBE_DEADLINE)) {
      var _ = admin.map();
    }
  }

  /** How a command ends after a failed call. */
  public static OpsException explain(KvException failure, CommandLine command) {
    if (failure instanceof KvException.InvalidRequest) {
      return new OpsException(ExitCode.BAD_INPUT, String.valueOf(failure.getMessage()), failure);
    }
    OpsException why = new OpsException(exitCode(failure), String.valueOf(failure.getMessage()));
    for (Object mixin : command.getMixins().values()) {
      if (mixin instanceof ConnectionOptions cluster) {
        why = cluster.investigate(failure);
      }
    }
    boolean said = String.valueOf(why.getMessage()).contains("may have been applied");
    String doubt = failure.maybeApplied() && !said ? "the write may have been applied, but " : "";
    return new OpsException(why.exitCode(), doubt + why.getMessage(), failure);
  }

  private static int exitCode(KvException failure) {
    return failure instanceof KvException.AccessDenied ? ExitCode.DENIED : ExitCode.UNAVAILABLE;
  }

  /** One sentence with the cause and the next step. */
  public String diagnose(KvException failure) {
    return String.valueOf(investigate(failure).getMessage());
  }

  /** A call that ran out of time knows its last attempt only, so the nodes are asked again. */
  private OpsException investigate(KvException failure) {
    String why = failure.getMessage();
    if (failure instanceof KvException.AccessDenied) {
      return new OpsException(
          ExitCode.DENIED,
          why + (failure.reason() == ErrorReason.UNAUTHENTICATED ? AuthFailures.HINT : ""));
    }
    if (failure instanceof KvException.DeadlineExceeded) {
      try {
        probe();
      } catch (OpsException downOrRefused) {
        return downOrRefused;
      }
      if (failure.getCause() instanceof KvException last && lacksLeader(last.reason())) {
        why = "no leader answered in time, and a shard needs a majority of its nodes to have one";
      }
    }
    return new OpsException(
        ExitCode.UNAVAILABLE, why + "; 'silkkv status' shows the state of each node");
  }

  private static boolean lacksLeader(ErrorReason reason) {
    return reason == ErrorReason.NO_LEADER
        || reason == ErrorReason.NOT_LEADER
        || reason == ErrorReason.UNAVAILABLE;
  }
}
