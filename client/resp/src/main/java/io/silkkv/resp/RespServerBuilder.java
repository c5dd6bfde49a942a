package io.silkkv.resp;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.ServerKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Settings of a gateway. Not thread-safe. */
public final class RespServerBuilder {
  public static final int DEFAULT_PORT = 6379;
  public static final String DEFAULT_PREFIX = "redis/";
  public static final int DEFAULT_MAX_CONNECTIONS = 10_000;
  public static final int DEFAULT_LUA_PROCESSES = 4;

  private static final int MAX_PREFIX_BYTES = 1024;
  private static final long MIN_BUFFER_BYTES = 8 << 20;
  private static final int MAX_SOCKET_THREADS = 8;

  private final Supplier<KvClientBuilder> cluster;
  private InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), DEFAULT_PORT);
  private String prefix = DEFAULT_PREFIX;
  private @Nullable Path cert;
  private @Nullable Path key;
  private Login login = Login.OFF;
  private boolean serial;
  private boolean flush;
  private boolean atomicDeletes;
  private int maxConnections = DEFAULT_MAX_CONNECTIONS;
  private long bufferBytes = Math.max(MIN_BUFFER_BYTES, Runtime.getRuntime().maxMemory() / 4);
  private int luaProcesses = DEFAULT_LUA_PROCESSES;
  private MeterRegistry registry = new CompositeMeterRegistry();

  RespServerBuilder(Supplier<KvClientBuilder> cluster) {
    this.cluster = cluster;
  }

  /** Where to listen; default port 6379 of the loopback address. Port 0 is any free one. */
  public RespServerBuilder listen(InetSocketAddress where) {
    address = where;
    return this;
  }

  /** What precedes each Redis key in the cluster; default {@code redis/}. */
  public RespServerBuilder prefix(String text) {
    String bytes = Bytes.utf8(text);
    if (bytes.length() > MAX_PREFIX_BYTES) {
      throw new IllegalArgumentException(
          "the prefix may have " + MAX_PREFIX_BYTES + " bytes but has " + bytes.length());
    }
    prefix = bytes;
    return this;
  }

  /** Accepts only TLS. Both PEM files are read again for each connection. */
  public RespServerBuilder tls(Path certFile, Path keyFile) {
    cert = certFile;
    key = keyFile;
    return this;
  }

  /** Default {@link Login#OFF}. The others need a cluster with TLS. */
  public RespServerBuilder login(Login mode) {
    login = mode;
    return this;
  }

  /**
   * Whether the commands of a connection run one by one; default false. Then consecutive reads run
   * together, and consecutive writes share a commit.
   */
  public RespServerBuilder serial(boolean oneByOne) {
    serial = oneByOne;
    return this;
  }

  /** Whether {@code FLUSHDB} and {@code FLUSHALL} are allowed; default false. */
  public RespServerBuilder allowFlush(boolean allowed) {
    flush = allowed;
    return this;
  }

  /**
   * Whether a {@code DEL} or {@code UNLINK} that exceeds a transaction is refused. By default it
   * runs in several steps, with a warning in the log.
   */
  public RespServerBuilder atomicDeletes(boolean required) {
    atomicDeletes = required;
    return this;
  }

  /** Most open connections; default 10,000. */
  public RespServerBuilder maxConnections(int connections) {
    if (connections < 1) {
      throw new IllegalArgumentException(
          "the limit of connections must be 1 or more but is " + connections);
    }
    maxConnections = connections;
    return this;
  }

  /**
   * Most bytes of requests and replies that all connections hold together; default a quarter of the
   * heap, at least 8 MiB. Beyond it the connection that holds most is closed. The cache of large
   * values takes up to half as much again.
   */
  public RespServerBuilder bufferBytes(long bytes) {
    if (bytes < MIN_BUFFER_BYTES) {
      throw new IllegalArgumentException(
          "the buffers must have at least "
              + MIN_BUFFER_BYTES
              + " bytes, so that the largest value fits, but have "
              + bytes);
    }
    bufferBytes = bytes;
    return this;
  }

  /**
   * Most child processes for scripts; default 4. Each may take 320 MiB beside the gateway's own
   * memory. With none, scripts get an error.
   */
  public RespServerBuilder luaProcesses(int processes) {
    if (processes < 0) {
      throw new IllegalArgumentException(
          "the number of Lua processes must be 0 or more but is " + processes);
    }
    luaProcesses = processes;
    return this;
  }

  /** Where the meters {@code silkkv.resp.*} go; by default nowhere. */
  public RespServerBuilder metrics(MeterRegistry meters) {
    registry = meters;
    return this;
  }

  /**
   * Listens. It does not wait for the cluster.
   *
   * @throws IOException when the address cannot be used
   * @throws IllegalArgumentException when a TLS file cannot be used
   */
  public RespServer start() throws IOException {
    // A single socket thread would only take the place of the event loop as the limit.
    int quarter = Runtime.getRuntime().availableProcessors() / 4;
    return start(quarter < 2 ? 0 : Math.min(quarter, MAX_SOCKET_THREADS));
  }

  RespServer start(int socketThreads) throws IOException {
    SslContext tls =
        cert == null || key == null
            ? null
            : SslContextBuilder.forServer(ServerKey.following(cert, key))
                .protocols(NodeTls.PROTOCOLS)
                .build();
    var settings =
        new GatewaySettings(
            new Databases(prefix),
            login,
            serial,
            flush,
            atomicDeletes,
            maxConnections,
            bufferBytes,
            luaProcesses);
    return RespServer.start(address, tls, settings, cluster, registry, socketThreads);
  }
}
