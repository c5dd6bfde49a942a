package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.silkkv.router.HostPort;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Settings of a client. Not thread-safe. {@link #build} does not connect yet. */
public final class KvClientBuilder {
  private static final int MIN_IN_FLIGHT_BYTES = 8 << 20;
  private static final int MAX_IO_THREADS = 16;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

  /** The longer a node may hold background calls, the less they disturb. */
  private static final int BACKGROUND_TIMEOUT_FACTOR = 10;

  private final List<HostPort> endpoints = new ArrayList<>();
  private boolean endpointsOnly;
  private Supplier<ClusterPin> cluster = ClusterPin::new;
  private @Nullable Duration deadline;
  private @Nullable Duration attemptTimeout;
  private boolean background;
  private boolean waitForRoom;
  private int maxInFlightCalls = 2048;
  private int maxInFlightBytes = 64 << 20;
  private int largeWindowBytes = 1 << 20;
  private boolean bulkApart = true;
  private ClientOptions.Threads threads =
      new ClientOptions.Threads(
          Math.min(MAX_IO_THREADS, Runtime.getRuntime().availableProcessors() / 2), true);
  private Executor callbackExecutor = Runnable::run;
  private CallListener listener = operation -> (retries, failure) -> {};
  private Supplier<@Nullable String> traceIds = () -> null;
  private boolean tls;
  private @Nullable Path ca;
  private @Nullable Path cert;
  private @Nullable Path key;
  private @Nullable BearerToken token;

  KvClientBuilder() {}

  /**
   * Adds a node to ask for the shard map, {@code host:port}, or several with commas between them.
   * One is enough, more are safer.
   */
  public KvClientBuilder endpoint(String address) {
    for (String each : address.split(",", -1)) {
      endpoints.add(HostPort.parse(each.strip()));
    }
    return this;
  }

  /** Adds several nodes. */
  public KvClientBuilder endpoints(Iterable<String> addresses) {
    addresses.forEach(this::endpoint);
    return this;
  }

  /**
   * Whether the client connects to its endpoints only, and never to an address from the shard map;
   * default false. Use it if all calls must pass a proxy, or a firewall allows no other address. A
   * call for a node that no endpoint leads to is forwarded, which takes one more hop. While all
   * endpoints are down, calls fail.
   */
  public KvClientBuilder endpointsOnly(boolean only) {
    endpointsOnly = only;
    return this;
  }

  /**
   * The cluster that the endpoints must belong to: its {@code cluster.id}, which {@code silkkv
   * status} shows. If they belong to another, calls fail with {@link KvException.InvalidRequest}.
   * By default the client stays with the cluster of the first endpoint that answers.
   *
   * @throws IllegalArgumentException if it is no UUID
   */
  public KvClientBuilder clusterId(String expected) {
    String id = ClusterIdentity.parse(expected).toString();
    cluster = () -> new ClusterPin(new AtomicReference<>(id));
    return this;
  }

  /**
   * Keeps all clients that get the same reference with one cluster, also those that are built
   * later. It holds the expected {@link #clusterId}, or is empty; the first client that reaches a
   * node then stores that node's cluster there. Do not change it afterwards.
   *
   * @throws IllegalArgumentException if it holds something else
   */
  public KvClientBuilder sharedClusterId(AtomicReference<String> id) {
    ClusterPin shared = new ClusterPin(id);
    var _ = shared.identity();
    cluster = () -> shared;
    return this;
  }

  /** Uses TLS, and trusts the CAs of the JVM unless {@link #tls(Path)} names others. */
  public KvClientBuilder tls() {
    tls = true;
    return this;
  }

  /** Uses TLS, and trusts only the CAs in a PEM file. It is read again for each connection. */
  public KvClientBuilder tls(Path caFile) {
    ca = Objects.requireNonNull(caFile, "caFile");
    return tls();
  }

  /**
   * Uses TLS with a client certificate, whose CN is the user. Both PEM files are read again for
   * each connection.
   */
  public KvClientBuilder certificate(Path certFile, Path keyFile) {
    cert = Objects.requireNonNull(certFile, "certFile");
    key = Objects.requireNonNull(keyFile, "keyFile");
    return tls();
  }

  /** Uses TLS and sends a token. A token never travels in plaintext. */
  public KvClientBuilder token(String secret) {
    token = BearerToken.of(secret);
    return tls();
  }

  /**
   * Like {@link #token}, from a file. Put a new token there before the old one is revoked, and no
   * call fails.
   */
  public KvClientBuilder tokenFile(Path file) {
    token = BearerToken.inFile(file);
    return tls();
  }

  /**
   * How long a call may take with all its attempts; default 5 s. {@link KvClient#withDeadline}
   * changes it for some calls.
   */
  public KvClientBuilder deadline(Duration limit) {
    deadline = checked("deadline", limit);
    return this;
  }

  /**
   * How long one attempt waits for its answer before the call is repeated at another node, a write
   * under the same session number; default 2 s. Bounded by the deadline. While many attempts time
   * out at nodes that still answer, new ones wait four times as long, because retries would add to
   * the overload.
   */
  public KvClientBuilder attemptTimeout(Duration limit) {
    attemptTimeout = checked("attempt timeout", limit);
    return this;
  }

  /**
   * Most calls in flight; default 2,048. Beyond it a synchronous call waits, up to its deadline,
   * and an asynchronous one fails at once with {@link KvException.Overloaded}; but see {@link
   * #waitForRoom}.
   */
  public KvClientBuilder maxInFlightCalls(int calls) {
    if (calls < 1) {
      throw new IllegalArgumentException(
          "the limit of calls in flight must be 1 or more but is " + calls);
    }
    maxInFlightCalls = calls;
    return this;
  }

  /**
   * Most bytes of keys and values in requests in flight, and of pages that scans wait for; default
   * 64 MiB, at least 8 MiB. Beyond it calls wait or fail as for {@link #maxInFlightCalls}. Pages
   * and calls of 64 KiB or more get seven eighths of it, so that small ones always fit.
   */
  public KvClientBuilder maxInFlightBytes(int bytes) {
    if (bytes < MIN_IN_FLIGHT_BYTES) {
      throw new IllegalArgumentException(
          "the limit of bytes in flight must be at least "
              + MIN_IN_FLIGHT_BYTES
              + ", so that the largest call fits, but is "
              + bytes);
    }
    maxInFlightBytes = bytes;
    return this;
  }

  /**
   * Whether an asynchronous call blocks its caller, up to its deadline, while too much is in
   * flight; default false. A loop can then start any number of calls. Leave it off if event loops
   * call the client. A subscription to a scan never waits.
   */
  public KvClientBuilder waitForRoom(boolean waits) {
    waitForRoom = waits;
    return this;
  }

  /**
   * Most bytes of large writes, those of 64 KiB or more, that one node has to work on at a time;
   * default 1 MiB, and a larger one goes alone. The next ones wait in the client, so that a burst
   * of them delays nobody's small calls. No more than this comes to a node in one round trip: raise
   * it for bulk loads over long distances.
   */
  public KvClientBuilder largeWindowBytes(int bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException(
          "the window of large writes must be 1 byte or more but is " + bytes);
    }
    largeWindowBytes = bytes;
    return this;
  }

  /**
   * Whether pages of scans and large writes have a connection of their own to each node, opened
   * when the first of them comes; default true. Over one connection small calls wait for the bytes
   * before them. Turn it off where nodes have too many connections and clients send little of that.
   */
  public KvClientBuilder bulkApart(boolean apart) {
    bulkApart = apart;
    return this;
  }

  /**
   * Where the futures of {@link AsyncKvClient} are completed, and so where their dependent actions
   * run. By default the client has threads for that, and adds more while actions block.
   */
  public KvClientBuilder callbackExecutor(Executor executor) {
    callbackExecutor = executor;
    return this;
  }

  /**
   * Whether its calls yield to those of other clients; default false. They run at full speed while
   * the nodes have nothing else to do, and slowly otherwise. The defaults of {@link #deadline} and
   * {@link #attemptTimeout} are then ten times as long. Locks and ephemeral keys are still taken
   * and renewed in the foreground.
   */
  public KvClientBuilder background(boolean yields) {
    background = yields;
    return this;
  }

  /**
   * Fixes the number of threads that send reads and small writes, from 1 to 16. By default a client
   * uses one, and adds more while that is busy, up to one per two CPUs. Each thread has its own
   * connection to each node, and its own deduplication record in each shard that it writes to.
   */
  public KvClientBuilder ioThreads(int count) {
    if (count < 1 || count > MAX_IO_THREADS) {
      throw new IllegalArgumentException(
          "the number of I/O threads must be 1 to " + MAX_IO_THREADS + " but is " + count);
    }
    return threads(new ClientOptions.Threads(count, false));
  }

  KvClientBuilder threads(ClientOptions.Threads chosen) {
    threads = chosen;
    return this;
  }

  /** Adds a listener that learns of each call, for metrics or traces. */
  public KvClientBuilder listener(CallListener added) {
    listener = listener.and(Objects.requireNonNull(added, "listener"));
    return this;
  }

  /**
   * Sends a trace id with each call, which nodes show in their slow log.
   *
   * @param current asked on the thread that makes a call; returns null outside of a trace. Ids are
   *     cut after 64 characters
   */
  public KvClientBuilder traceIds(Supplier<@Nullable String> current) {
    traceIds = Objects.requireNonNull(current, "traceIds");
    return this;
  }

  /**
   * A client with these settings.
   *
   * @throws IllegalArgumentException when no endpoint was given, or TLS cannot use a file or a host
   *     name
   */
  public KvClient build() {
    return new KvClient(ClientCore.start(options(), ClientRuntime.system()));
  }

  ClientOptions options() {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException(
          "a client needs at least one endpoint: call endpoint(\"host:port\")");
    }
    return new ClientOptions(
        List.copyOf(endpoints),
        endpointsOnly,
        cluster.get(),
        nanos(deadline, DEADLINE),
        nanos(attemptTimeout, ATTEMPT_TIMEOUT),
        maxInFlightCalls,
        maxInFlightBytes,
        waitForRoom,
        new ClientOptions.Bulk(largeWindowBytes, bulkApart),
        background,
        threads,
        new ClientOptions.Hooks(callbackExecutor, listener, traceIds),
        credentials());
  }

  private long nanos(@Nullable Duration given, Duration usual) {
    return given != null
        ? given.toNanos()
        : usual.toNanos() * (background ? BACKGROUND_TIMEOUT_FACTOR : 1);
  }

  private ChannelCredentials credentials() {
    if (!tls) {
      return InsecureChannelCredentials.create();
    }
    for (HostPort endpoint : endpoints) {
      String unusable = ClientTls.unusable(endpoint.host());
      if (unusable != null) {
        throw new IllegalArgumentException(unusable);
      }
    }
    ChannelCredentials encrypted = ClientTls.load(ca, cert, key).credentials();
    return token == null ? encrypted : CompositeChannelCredentials.create(encrypted, token);
  }

  static Duration checked(String what, Duration limit) {
    if (limit.isZero() || limit.isNegative() || limit.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "the " + what + " must be more than 0 and at most one day but is " + limit);
    }
    return limit;
  }
}
