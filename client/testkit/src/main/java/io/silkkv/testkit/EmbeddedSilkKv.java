package io.silkkv.testkit;

import io.silkkv.client.KvClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of one real node inside this JVM, on free ports of 127.0.0.1 and with a temporary
 * directory. It needs no test framework; {@link SilkKvExtension} runs it for JUnit. A fault stops
 * the node, never the JVM. Thread-safe.
 */
public final class EmbeddedSilkKv implements AutoCloseable {
  /** Another process may take a free port before the node does. */
  static final int PORT_ATTEMPTS = 5;

  private final NodeDirectory directory;
  private final Map<String, String> settings;

  /** Of the latest start. */
  private volatile CompletableFuture<String> fault = new CompletableFuture<>();

  // These three are guarded by this.
  private NodeClasses.@Nullable Guest node;
  private @Nullable KvClient client;
  private boolean closed;

  private EmbeddedSilkKv(NodeDirectory directory, Map<String, String> settings) {
    this.directory = directory;
    this.settings = Map.copyOf(settings);
  }

  /** Starts an empty node, and returns when it serves all calls. */
  public static EmbeddedSilkKv start() {
    return start(Map.of());
  }

  /**
   * Starts an empty node with settings, such as {@code cluster.shards}.
   *
   * @throws IllegalArgumentException when a setting is unknown, or its value is bad
   * @throws IllegalStateException when the node does not start for another reason
   */
  public static EmbeddedSilkKv start(Map<String, String> settings) {
    for (int attempt = 1; ; attempt++) {
      try {
        return startOnFreePorts(settings);
      } catch (Exception e) {
        if (!(e instanceof BindException) || attempt == PORT_ATTEMPTS) {
          throw unchecked("start", e);
        }
      }
    }
  }

  private static EmbeddedSilkKv startOnFreePorts(Map<String, String> settings) throws Exception {
    EmbeddedSilkKv embedded = new EmbeddedSilkKv(NodeDirectory.create(), settings);
    try {
      embedded.startNode(/* bootstrap= */ true);
      return embedded;
    } catch (Exception e) {
      embedded.close();
      throw e;
    }
  }

  /** The node's {@code host:port}, for {@link io.silkkv.client.KvClientBuilder#endpoint}. */
  public String endpoint() {
    return directory.endpoint();
  }

  /** The {@code host:port} of the node's HTTP routes, such as {@code /metrics}. */
  public String httpEndpoint() {
    return directory.httpEndpoint();
  }

  /** A client with a deadline of 30 s; always the same one, and closed with the node. */
  public synchronized KvClient client() {
    checkOpen();
    if (client == null) {
      client = connect(endpoint());
    }
    return client;
  }

  /**
   * Puts a shard boundary before a key, as the node does by itself when its data grows, and waits
   * until it is there. Does nothing if it is there already.
   */
  public void split(byte[] key) {
    List<Path> tls =
        settings.containsKey("tls.cert")
            ? Stream.of("tls.ca", "tls.cert", "tls.key").map(settings::get).map(Path::of).toList()
            : List.of();
    try {
      NodeClasses.get().split(List.of(endpoint()), tls, key);
    } catch (Exception e) {
      throw unchecked("split a shard of", e);
    }
  }

  /** Like {@link #split(byte[])}, for a key given as UTF-8. */
  public void split(String key) {
    split(key.getBytes(StandardCharsets.UTF_8));
  }

  /** Stops the node and keeps its data: an outage, until {@link #restart}. */
  public synchronized void stop() {
    NodeClasses.Guest running = node;
    node = null;
    if (running != null) {
      try {
        running.close();
      } catch (Exception e) {
        throw unchecked("stop", e);
      }
    }
  }

  /** Stops the node if it runs, and starts it with the same data and addresses. */
  public synchronized void restart() {
    checkOpen();
    stop();
    try {
      startNode(/* bootstrap= */ false);
    } catch (Exception e) {
      throw unchecked("start", e);
    }
  }

  /** Why the node has stopped itself since its latest start, as when its disk failed. */
  public Optional<String> fault() {
    return fault.isDone() ? Optional.of(fault.join()) : Optional.empty();
  }

  /** Closes {@link #client}, stops the node and deletes its data. Idempotent. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (client != null) {
      client.close();
    }
    stop();
    try {
      directory.delete();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory.root(), e);
    }
  }

  /** On a busy build machine, a first call may spend the usual deadline on loading classes. */
  static KvClient connect(String endpoint) {
    return KvClient.builder().endpoint(endpoint).deadline(Duration.ofSeconds(30)).build();
  }

  Path dataDirectory() {
    return directory.data();
  }

  private synchronized void startNode(boolean bootstrap) throws Exception {
    List<String> overrides = new ArrayList<>();
    overrides.add("node.data-dir=" + directory.data());
    overrides.add("cluster.bootstrap=" + bootstrap);
    settings.forEach((key, value) -> overrides.add(key + "=" + value));
    fault = new CompletableFuture<>();
    node = NodeClasses.get().start(directory.config(), overrides, fault);
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("this embedded node is closed; start another");
    }
  }

  static RuntimeException unchecked(String verb, Exception failure) {
    if (failure instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return failure instanceof RuntimeException own
        ? own
        : new IllegalStateException("cannot " + verb + " the embedded node: " + failure, failure);
  }
}
