package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.resp.Login;
import io.silkkv.resp.RespServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large values and long commands: what they ask of the cluster, and of the event loop. */
@Tag("system")
class LargeWorkIT {
  private static OneNode node;

  /** The gateway's calls of the cluster. */
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();

  private final AtomicInteger batchGets = new AtomicInteger();
  private final AtomicInteger mostBatchGets = new AtomicInteger();
  private volatile long loopThread;
  private RespServer gateway;
  private Wire wire;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = OneNode.start(dir);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() throws IOException {
    gateway = gateway(this::observedClient, Login.OFF);
    wire = new Wire(gateway.address().getPort());
  }

  @AfterEach
  void disconnect() throws IOException {
    wire.close();
    gateway.close();
  }

  private static RespServer gateway(Supplier<KvClientBuilder> cluster, Login login)
      throws IOException {
    return RespServer.builder(cluster)
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .login(login)
        .bufferBytes(128 << 20)
        .start();
  }

  private KvClientBuilder observedClient() {
    return node.client()
        .listener(operation -> {
          loopThread = Thread.currentThread().threadId();
          calls.add(operation);
          int count = operation.equals("batch-get") ? 1 : 0;
          mostBatchGets.accumulateAndGet(batchGets.addAndGet(count), Math::max);
          return (retries, failure) -> batchGets.addAndGet(-count);
        });
  }

  private static String[] command(String start, int count, IntFunction<String> words) {
    var line = new StringBuilder(start);
    IntStream.range(0, count).forEach(i -> line.append(' ').append(words.apply(i)));
    return line.toString().split(" ", -1);
  }

  private List<?> transaction(int count, IntFunction<String> line) throws IOException {
    wire.send("multi\r\n");
    wire.send(
        IntStream.range(0, count).mapToObj(i -> List.of(line.apply(i).split(" ", -1))).toList());
    wire.send("exec\r\n");
    return (List<?>) wire.read(count + 2).get(count + 1);
  }

  /** Stores a large hash, and reads it until it is cached. */
  private void cache(String key) throws IOException {
    wire.call(command("hset " + key, 5000, i -> "f" + i + " " + i));
    for (int i = 0; i < 3; i++) {
      calls.clear();
      assertThat(wire.call("hget", key, "f7")).isEqualTo("$7");
    }
    assertThat(calls).containsOnly("scan");
  }

  @Test
  void aLargeValueThatStaysIsNotFetchedAgain() throws IOException {
    cache("a-stays");
    cache("z-stays");
    wire.call("set", "text", "x".repeat(100_000));
    wire.call("strlen", "text");
    wire.call("strlen", "text");
    calls.clear();

    wire.send("hlen a-stays\r\nhstrlen z-stays f42\r\ngetrange text 1 2\r\n");
    assertThat(wire.read(3)).containsExactly(":5000", ":2", "$xx");
    assertThat(transaction(2, i -> i == 0 ? "hget a-stays f1" : "hexists z-stays none"))
        .isEqualTo(List.of("*", "$1", ":0"));
    assertThat(wire.call("hincrby", "a-stays", "f1", "1")).isEqualTo(":2");
    assertThat(calls).containsOnly("scan", "commit");
  }

  @Test
  void aCachedValueHidesNoChange() throws IOException {
    try (RespServer second = node.gateway().start();
        Wire other = new Wire(second.address().getPort());
        KvClient client = node.client().build()) {
      cache("changes");
      other.call("hset", "changes", "f7", "new");
      assertThat(wire.call("hget", "changes", "f7")).isEqualTo("$new");

      cache("changes");
      other.call("expire", "changes", "5000");
      assertThat(wire.pipeline(List.of(List.of("ttl", "changes"), List.of("get", "none"))))
          .first()
          .asString()
          .matches(":[45]\\d{3}");

      cache("changes");
      assertThat(wire.call("ttl", "changes")).asString().matches(":[45]\\d{3}");
      wire.call("watch", "changes");
      other.call("rename", "changes", "renamed");
      wire.send("multi\r\nhlen changes\r\nexec\r\nexists changes renamed\r\n");
      assertThat(wire.read(4)).endsWith("*-1", ":1");

      cache("changes");
      client.touch("redis/changes", Duration.ofMillis(1));
      await().until(() -> client.get("redis/changes").isEmpty());
      assertThat(wire.call("hlen", "changes")).isEqualTo(":0");

      cache("changes");
      client.put("redis/changes", "native");
      assertThat(wire.call("mget", "none", "changes")).isEqualTo(List.of("*", "nil", "$native"));
    }
  }

  @Test
  void aScanOfAHashComesInPagesFromAnyGateway() throws IOException {
    cache("scanned");
    assertThat((List<?>) ((List<?>) wire.call("hscan", "scanned", "0")).get(2)).hasSize(21);

    List<Object> found = new ArrayList<>();
    String cursor = "0";
    try (RespServer second = node.gateway().start();
        Wire other = new Wire(second.address().getPort())) {
      int pages = 0;
      do {
        // A hash that keeps changing is fetched for each page, so the pages are few.
        wire.call("hset", "scanned", "other" + pages, "v");
        Wire asked = pages++ % 2 == 0 ? wire : other;
        List<?> page = (List<?>) asked.call("hscan", "scanned", cursor, "match", "f*");
        cursor = page.get(1).toString().substring(1);
        found.addAll((List<?>) page.get(2));
      } while (!cursor.equals("0"));
      assertThat(pages).isBetween(2, 20);
    }
    assertThat(found).filteredOn(item -> item.toString().startsWith("$f")).hasSize(5000);
  }

  @Test
  void largeValuesOfAPipelineAreFetchedFewAtATime() throws IOException {
    String value = "x".repeat(100_000);
    List<Integer> keys = IntStream.range(0, 128).boxed().toList();
    wire.pipeline(keys.stream().map(i -> List.of("set", "wave" + i, value)).toList());
    // Short replies let the connection start many commands at once.
    wire.pipeline(Collections.nCopies(100, List.of("ping")));

    assertThat(wire.pipeline(keys.stream().map(i -> List.of("strlen", "wave" + i)).toList()))
        .containsOnly(":100000");
    assertThat(mostBatchGets).hasValueLessThanOrEqualTo(3);
  }

  private long allocatedOnLoop() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(loopThread);
  }

  @Test
  void aLongTransactionRunsOffTheEventLoop() throws IOException {
    wire.call("incrbyfloat", "float", "1e-4900");
    long before = allocatedOnLoop();

    List<?> replies = transaction(100, i -> "incrbyfloat float 1e-4900");

    assertThat(replies).hasSize(101).last().isEqualTo("$0");
    assertThat(allocatedOnLoop() - before).isLessThan(10 << 20);
  }

  @Test
  void aLongTransactionHasCountersWatchesAndLocalCommands() throws IOException {
    List<String> kinds = List.of("incr counted", "ping", "info cluster");
    wire.call("set", "counted", "5");
    for (int round = 1; round <= 2; round++) {
      List<?> replies = transaction(12_000, i -> kinds.get(i % 3));

      assertThat(replies.subList(11_998, 12_001))
          .isEqualTo(
              List.of(":" + (5 + 4000 * round), "+PONG", "$# Cluster\r\ncluster_enabled:0\r\n"));
      wire.call("watch", "counted");
    }
  }

  @Test
  void aTransactionIsRefusedAtItsFirstKeyTooMany() throws IOException {
    wire.call("multi");
    assertThat(wire.call(command("exists", 10_000, i -> "k" + i))).isEqualTo("+QUEUED");
    assertThat(wire.call("set", "k0", "v")).isEqualTo("+QUEUED");

    assertThat(wire.call("set", "more", "v")).asString().contains("at most 10000 keys");
    assertThat(wire.call("exec")).asString().startsWith("-EXECABORT");
    assertThat(wire.call(command("scan 0", 600, i -> "count 1")))
        .asString()
        .contains("at most 1024 words");
  }

  @Test
  void aDeleteInPiecesCountsEachKeyOnce() throws IOException {
    wire.call("mset", "d0", "v", "d14999", "v");

    assertThat(wire.call(command("del", 25_000, i -> "d" + i % 15_000))).isEqualTo(":2");
  }

  @Test
  void aLoginThatTakesLongDelaysNobody() throws IOException {
    var started = new AtomicBoolean();
    var begun = new CompletableFuture<Void>();
    var gate = new CompletableFuture<Void>();
    Supplier<KvClientBuilder> slow =
        () -> {
          if (started.getAndSet(true)) {
            begun.complete(null);
            gate.join();
          }
          return node.client();
        };
    try (RespServer guarded = gateway(slow, Login.OPTIONAL);
        Wire first = new Wire(guarded.address().getPort());
        Wire second = new Wire(guarded.address().getPort())) {
      try {
        first.send("auth \"no token\"\r\n");
        begun.join();
        assertThat(second.call("ping")).isEqualTo("+PONG");
      } finally {
        gate.complete(null);
      }
      assertThat(first.read()).asString().startsWith("-WRONGPASS");
    }
  }
}
