package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvEntry;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.resp.Login;
import io.silkkv.resp.RespServer;
import io.silkkv.router.tls.Pem;
import io.silkkv.router.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a comparison with Redis cannot show: order, folding, limits, tokens and TLS. */
@Tag("system")
class GatewayIT {
  private static final String MEBIBYTE = "x".repeat(1 << 20);
  private static OneNode node;

  private final MeterRegistry meters = new SimpleMeterRegistry();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = OneNode.start(dir);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Wire connect(RespServer gateway) throws IOException {
    return new Wire(gateway.address().getPort());
  }

  private static List<List<String>> times(int count, IntFunction<List<String>> command) {
    return IntStream.range(0, count).mapToObj(command).toList();
  }

  private double count(String meter, String... tags) {
    return meters.get("silkkv.resp." + meter).tags(tags).counter().count();
  }

  @Test
  void hotKeysAreExactThroughTwoGatewaysAndShareRounds() throws Exception {
    try (RespServer one = node.gateway().metrics(meters).start();
        RespServer two = node.gateway().start();
        Wire first = connect(one);
        Wire second = connect(two)) {
      var commands =
          times(
              2000,
              i -> i % 2 == 0 ? List.of("incr", "hot") : List.of("hincrby", "hot-hash", "n", "1"));
      first.send(commands);
      second.send(commands);
      Map<Object, Long> seen =
          Stream.concat(first.read(2000).stream(), second.read(2000).stream())
              .collect(Collectors.groupingBy(reply -> reply, Collectors.counting()));
      assertThat(seen)
          .hasSize(2000)
          .containsKeys(":1", ":2000")
          .allSatisfy((reply, times) -> assertThat(times).isEqualTo(2));
      assertThat(count("rounds")).isLessThan(200);
    }
  }

  private static String[] command(String name, int keys, IntFunction<List<String>> words) {
    return Stream.concat(Stream.of(name), times(keys, words).stream().flatMap(List::stream))
        .toArray(String[]::new);
  }

  @Test
  void aRoundThatKeepsLosingTakesATurnAndCountersNeverConflict() throws Exception {
    try (RespServer one = node.gateway().metrics(meters).start();
        RespServer two = node.gateway().metrics(meters).start();
        Wire first = connect(one);
        Wire second = connect(two)) {
      for (int i = 0; i < 20; i++) {
        for (Wire wire : List.of(first, second)) {
          wire.send("multi\r\nincr a-limit\r\nexpire a-limit 6000\r\nexec\r\nincr z-limit\r\n");
        }
        assertThat(List.of(first.read(5).get(3), second.read(5).get(3)))
            .containsOnly(
                List.of("*", ":" + (2 * i + 1), ":1"), List.of("*", ":" + (2 * i + 2), ":1"));
      }
      assertThat(first.call("ttl", "a-limit")).asString().matches(":[56]\\d{3}");
      assertThat(count("conflicts")).isZero();

      var calls = new AtomicLong();
      Together.forEach(
          List.of(first, second),
          wire -> {
            while (count("turns") < 10) {
              assertThatCode(() -> wire.call("hincrby", "fair", "n", "1"))
                  .doesNotThrowAnyException();
              calls.incrementAndGet();
            }
          });
      assertThat(first.call("hget", "fair", "n")).isEqualTo("$" + calls);
    }
  }

  @Test
  void aWriteWaitsForAnotherGatewaysTicketButNotForEver() throws Exception {
    try (RespServer gateway = node.gateway().prefix("turns/").metrics(meters).start();
        Wire wire = connect(gateway);
        KvClient client = node.client().build()) {
      client.put(
          "turns\377/turn/9999999999/other/1".getBytes(StandardCharsets.ISO_8859_1),
          ByteBuffer.allocate(5).put((byte) 1).putInt("turns/hot".hashCode()).array());

      while (count("turns") == 0) {
        assertThat(wire.call("set", "hot", "1")).isEqualTo("+OK");
      }

      assertThat(meters.get("silkkv.resp.commands").timer().totalTime(TimeUnit.SECONDS))
          .isGreaterThanOrEqualTo(1);
      assertThat(wire.call("keys", "*")).isEqualTo(List.of("*", "$hot"));
    }
  }

  @Test
  void databasesAreApartAndARefusedSelectLeavesNone() throws Exception {
    try (RespServer gateway = node.gateway().prefix("dbs/").allowFlush(true).start();
        Wire wire = connect(gateway)) {
      wire.send(
          "mset k zero \377 last\r\nselect 1\r\nset k one ex 6000\r\nselect 2\r\nset k two\r\nflushdb\r\n");
      assertThat(wire.read(6)).containsOnly("+OK");
      await()
          .untilAsserted(() ->
              assertThat(wire.call("info"))
                  .asString()
                  .contains(
                      "db0:keys=2,expires=0,avg_ttl=0",
                      "db1:keys=1,expires=1,",
                      "total_connections_received:1")
                  .doesNotContain("db2"));

      assertThat(wire.call("select", "16")).isEqualTo("-ERR DB index is out of range");
      wire.send("get k\r\nflushdb\r\nflushall\r\nscan 0\r\nwatch k\r\n");
      assertThat(wire.read(5)).allMatch(reply -> reply.toString().contains("SELECT was refused"));
      wire.send("reset\r\nmulti\r\nselect 16\r\ndel k\r\nexec\r\n");
      assertThat(wire.read(5)).last().asString().startsWith("-EXECABORT");
      assertThat(wire.call("flushdb")).asString().contains("SELECT was refused");
      assertThat(wire.call("select", "0")).isEqualTo("+OK");

      wire.send("dbsize\r\nflushdb\r\ndbsize\r\nselect 1\r\nget k\r\nflushall\r\ndbsize\r\n");
      assertThat(wire.read(7)).containsExactly(":2", "+OK", ":0", "+OK", "$one", "+OK", ":0");
    }
  }

  @Test
  void everyKeyUnderThePrefixBelongsToDatabaseZero() throws Exception {
    List<String> keys = List.of("~silkkv/01/k", "~silkkv/script/x", "\377/01/k");
    try (RespServer gateway = node.gateway().prefix("zero/").allowFlush(true).start();
        Wire wire = connect(gateway);
        KvClient client = node.client().build()) {
      for (String key : keys) {
        client.put(("zero/" + key).getBytes(StandardCharsets.ISO_8859_1), new byte[] {'v'});
      }
      wire.send(
          "select 1\r\ndbsize\r\nflushdb\r\nset k one\r\nscript flush\r\nselect 0\r\ndbsize\r\n");
      assertThat(wire.read(7)).containsExactly("+OK", ":0", "+OK", "+OK", "+OK", "+OK", ":3");
      assertThat(wire.pipeline(times(3, i -> List.of("get", keys.get(i))))).containsOnly("$v");
    }
  }

  @Test
  void theEmptyPrefixHasOnlyDatabaseZero() throws Exception {
    try (RespServer gateway = node.gateway().prefix("").start();
        Wire wire = connect(gateway)) {
      String sha =
          wire.call("script", "load", "return redis.call('incr', KEYS[1])").toString().substring(1);
      assertThat(wire.call("evalsha", sha, "1", "bare")).isEqualTo(":1");
      assertThat(wire.call("keys", "*" + sha)).isEqualTo(List.of("*"));
      assertThat(wire.call("select", "1")).isEqualTo("-ERR DB index is out of range");
    }
  }

  @Test
  void withAtomicDeletesAnOversizedOneDeletesNothing() throws Exception {
    try (RespServer gateway = node.gateway().prefix("whole/").atomicDeletes(true).start();
        Wire wire = connect(gateway)) {
      assertThat(wire.call("set", "k0", "v")).isEqualTo("+OK");
      assertThat(wire.call(command("del", 10_001, i -> List.of("k" + i))))
          .asString()
          .contains("at most 10000 keys");
      assertThat(wire.call(command("del", 10_000, i -> List.of("k" + i)))).isEqualTo(":1");
    }
  }

  @Test
  void bulkCallsAreAtomicBesideAWriter() throws Exception {
    String value = "v".repeat(1700);
    try (RespServer gateway = node.gateway().prefix("bulk/").start();
        Wire wire = connect(gateway);
        KvClient client = node.client().build()) {
      String half = value.substring(850);
      assertThat(wire.call(command("msetnx", 5000, i -> List.of("k" + i, half)))).isEqualTo(":1");
      assertThat(wire.pipeline(times(9999, i -> List.of("set", "k" + i, value))))
          .containsOnly("+OK");
      assertThat(wire.call(command("mset", 6, i -> List.of("k" + i, MEBIBYTE))))
          .asString()
          .contains("5242880");
      wire.send("multi\r\n");
      wire.send(times(1000, i -> List.of("setrange", "k" + i, "2000000", "x")));
      wire.send("exec\r\n");
      assertThat(wire.read(1002)).last().asString().contains("5242880");

      var done = new AtomicBoolean();
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; !done.get(); i++) {
              client.commit(KvBatch.create().put("bulk/k0", "v" + i).put("bulk/k9998", "v" + i));
            }
          });
      Object values;
      try {
        do {
          values = wire.call(command("mget", 10_000, i -> List.of("k" + i)));
        } while (values instanceof String error && error.startsWith("-TRYAGAIN"));
      } finally {
        done.set(true);
        writer.join();
      }
      List<?> all = (List<?>) values;
      assertThat(all.get(1)).isEqualTo(all.get(9999));
      assertThat(Set.<Object>copyOf(all.subList(2, 9999))).containsExactly("$" + value);
      assertThat(all.get(10_000)).isEqualTo("nil");
    }
  }

  @Test
  void theLargestWriteFitsANodeWithTheLeastMemoryForCalls(@TempDir Path dir) throws Exception {
    String value = "v".repeat(495);
    try (OneNode small = OneNode.start(dir, "clients.call-bytes=32MiB");
        RespServer gateway = small.gateway().start();
        Wire wire = connect(gateway)) {
      assertThat(wire.call(command("mset", 10_000, i -> List.of("k" + i, value)))).isEqualTo("+OK");
    }
  }

  @Test
  void aFaultyCommandDoesNotFailItsNeighbours() throws Exception {
    try (RespServer gateway = node.gateway().prefix("faulty/").start();
        Wire wire = connect(gateway)) {
      assertThat(wire.call("set", "text", "x")).isEqualTo("+OK");
      wire.send("incr n\r\nincr text\r\nset " + "k".repeat(20_000) + " v\r\nincr n\r\n");
      assertThat(wire.read(4))
          .extracting(reply -> reply.toString().split(" ", 2)[0])
          .containsExactly(":1", "-ERR", "-ERR", ":2");
    }
  }

  @Test
  void unsupportedCommandsAreCountedUnderALimitedNumberOfNames() throws Exception {
    try (RespServer gateway = node.gateway().metrics(meters).start();
        Wire wire = connect(gateway)) {
      wire.send("LPUSH k v\r\nlpush k v\r\nconfig set a b\r\n");
      wire.send(times(300, i -> List.of("nosuch" + i)));
      assertThat(wire.read(303)).allMatch(reply -> reply.toString().startsWith("-ERR unknown"));

      assertThat(count("unsupported", "command", "lpush")).isEqualTo(2);
      assertThat(count("unsupported", "command", "config|set")).isEqualTo(1);
      assertThat(count("unsupported", "command", "other")).isEqualTo(302 - 256);
    }
  }

  @Test
  void aGatewayIsReadyOnlyWhileItIsOpenAndHasACluster() throws Exception {
    String nobody = "127.0.0.1:" + TestPorts.inARow(1);
    try (RespServer alone =
        RespServer.builder(() -> KvClient.builder().endpoint(nobody))
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start()) {
      assertThat(alone.isReady().join()).isFalse();
    }
    RespServer gateway = node.gateway().start();
    try (gateway) {
      await().until(() -> gateway.isReady().join());
    }
    assertThat(gateway.isReady().join()).isFalse();
  }

  @Test
  void inSerialModeEachCommandHasItsOwnRound() throws Exception {
    try (RespServer gateway = node.gateway().serial(true).metrics(meters).start();
        Wire wire = connect(gateway)) {
      assertThat(wire.pipeline(times(20, i -> List.of("incr", "serial")))).last().isEqualTo(":20");
      assertThat(count("rounds")).isEqualTo(20);
    }
  }

  @Test
  void aChangeThroughAnotherGatewayBreaksAWatch() throws Exception {
    try (RespServer one = node.gateway().start();
        RespServer two = node.gateway().start();
        Wire watcher = connect(one);
        Wire other = connect(two)) {
      assertThat(watcher.call("watch", "a-watched")).isEqualTo("+OK");
      assertThat(other.call("set", "a-watched", "1")).isEqualTo("+OK");
      watcher.send("multi\r\nset z-guarded 1\r\nexec\r\nexists z-guarded\r\n");
      assertThat(watcher.read(4)).containsExactly("+OK", "+QUEUED", "*-1", ":0");
    }
  }

  @Test
  void scansSeeEachKeyOnceAndALargeDeleteGoesInPieces() throws Exception {
    try (RespServer gateway = node.gateway().metrics(meters).start();
        Wire wire = connect(gateway)) {
      List<String> keys =
          IntStream.range(0, 10_001).mapToObj(i -> "ahpz".charAt(i % 4) + "-many-" + i).toList();
      assertThat(wire.pipeline(times(keys.size(), i -> List.of("set", keys.get(i), "v"))))
          .containsOnly("+OK");
      List<String> seen = new ArrayList<>();
      String cursor = "0";
      do {
        List<?> page =
            (List<?>)
                wire.call("scan", cursor, "match", "?-many-*", "count", "300", "type", "string");
        cursor = page.get(1).toString().substring(1);
        ((List<?>) page.get(2))
            .stream().skip(1).forEach(key -> seen.add(key.toString().substring(1)));
      } while (!cursor.equals("0"));
      assertThat(seen).isEqualTo(keys.stream().sorted().toList());
      assertThat(wire.call("scan", "17")).asString().startsWith("-ERR invalid cursor");

      var replies =
          wire.pipeline(
              Stream.of("mget", "del", "del")
                  .map(name -> Stream.concat(Stream.of(name), keys.stream()).toList())
                  .toList());
      assertThat(replies.get(0)).asString().contains("at most 10000 keys");
      assertThat(replies.subList(1, 3)).containsExactly(":10001", ":0");
      assertThat(count("split.deletes")).isEqualTo(2);
    }
  }

  @Test
  void aFlushMustBeAllowedAndKeepsToThePrefix() throws Exception {
    try (RespServer open = node.gateway().prefix("own/").allowFlush(true).start();
        RespServer usual = node.gateway().start();
        Wire own = connect(open);
        Wire other = connect(usual);
        KvClient client = node.client().build()) {
      assertThat(other.call("set", "kept", "1")).isEqualTo("+OK");
      assertThat(other.call("flushall")).asString().startsWith("-ERR flushing is disabled");
      own.send("set k v\r\ndbsize\r\nflushall\r\ndbsize\r\n");
      assertThat(own.read(4)).containsExactly("+OK", ":1", "+OK", ":0");
      assertThat(client.get("redis/kept").map(KvEntry::valueText)).hasValue("1");
    }
  }

  @Test
  void whatIsTooLargeIsRefusedAndTheConnectionGoesOn() throws Exception {
    String largest = MEBIBYTE.repeat(2);
    try (RespServer gateway = node.gateway().start();
        Wire wire = connect(gateway)) {
      wire.send("*3\r\n$3\r\nset\r\n$3\r\nbig\r\n$3145728\r\n");
      assertThat(wire.read()).asString().contains("the limit is 2097152");
      wire.send(MEBIBYTE.repeat(3) + "\r\n");
      assertThat(wire.call("set", "big", largest)).isEqualTo("+OK");
      String longest = "k".repeat((16 << 10) - "redis/".length());
      assertThat(wire.call("set", longest, largest, "nx", "ex", "3600")).isEqualTo("+OK");
      assertThat(wire.call("setrange", longest, "0", "y")).isEqualTo(":" + largest.length());
      assertThat(
              wire.call(
                  "eval", "return redis.call('set', KEYS[1], ARGV[1])", "1", longest, largest))
          .isEqualTo("+OK");
      assertThat(wire.call("del", longest)).isEqualTo(":1");
      assertThat(wire.call("append", "big", MEBIBYTE)).asString().contains("exceeds maximum");
      assertThat(wire.call("hset", "big-hash", "a", MEBIBYTE)).isEqualTo(":1");
      assertThat(wire.call("hset", "big-hash", "c", "", "b", MEBIBYTE))
          .asString()
          .contains("the hash would have");
      assertThat(wire.call("hlen", "big-hash")).isEqualTo(":1");
      assertThat(wire.call(("hmget big-hash" + " a".repeat(40)).split(" ", -1)))
          .asString()
          .contains("the reply would exceed");
      assertThat(wire.pipeline(times(4, i -> List.of("set", "big" + i, largest))))
          .containsOnly("+OK");
      assertThat(wire.call("del", "big", "big0", "big1", "big2", "big3", "big-hash"))
          .isEqualTo(":6");
      wire.send("*1\r\n*1\r\n");
      assertThat(wire.read()).isEqualTo("-ERR Protocol error: expected '$', got '*'");
      assertThat(wire.isAtEnd()).isTrue();
    }
  }

  @Test
  void aClientThatNeverReadsHoldsLittleAndDelaysNobody() throws Exception {
    int limit = 64 << 20;
    try (RespServer gateway = node.gateway().bufferBytes(limit).metrics(meters).start();
        Wire deaf = connect(gateway);
        Wire other = connect(gateway)) {
      assertThat(other.call("set", "unread", MEBIBYTE)).isEqualTo("+OK");
      deaf.send(times(1000, i -> List.of("get", "unread")));
      Gauge held = meters.get("silkkv.resp.buffer").gauge();
      await().until(() -> held.value() >= limit / 4.0);
      for (int i = 1; i <= 50; i++) {
        assertThat(other.call("incr", "beside")).isEqualTo(":" + i);
        assertThat(held.value()).isLessThan(limit);
      }
      assertThat(meters.get("silkkv.resp.commands").tag("command", "get").timer().count())
          .isLessThan(100);
      for (int i = 0; i < 100; i++) {
        assertThat(deaf.read().equals("$" + MEBIBYTE)).isTrue();
      }
    }
  }

  @Test
  void theConnectionThatHoldsMostIsClosedWhenTheBuffersAreFull() throws Exception {
    try (RespServer gateway = node.gateway().bufferBytes(8 << 20).metrics(meters).start();
        Wire greedy = connect(gateway);
        Wire other = connect(gateway)) {
      assertThatThrownBy(
              () -> greedy.call(Collections.nCopies(20, MEBIBYTE).toArray(String[]::new)))
          .isInstanceOf(IOException.class);
      assertThat(other.call("ping")).isEqualTo("+PONG");
      assertThat(count("evictions", "reason", "memory")).isEqualTo(1);
      await().until(() -> meters.get("silkkv.resp.buffer").gauge().value() == 0);
    }
  }

  @Test
  void connectionsAreLimitedAndAreAnsweredAfterTheirLastByte() throws Exception {
    try (RespServer gateway = node.gateway().maxConnections(1).start();
        Wire first = connect(gateway)) {
      assertThat(first.call("ping")).isEqualTo("+PONG");
      try (Wire second = connect(gateway)) {
        assertThat(second.read()).isEqualTo("-ERR max number of clients reached");
      }
      first.send("set last \"a\\x20b\"\nget last\n");
      first.endOutput();
      assertThat(first.read(2)).containsExactly("+OK", "$a b");
      assertThat(first.isAtEnd()).isTrue();
    }
  }

  @Test
  void overTlsATokenGivesThePermissionsOfItsUser(@TempDir Path dir) throws Exception {
    TestAuthority authority = TestAuthority.create(dir, "nodes");
    TestAuthority.Issued own = authority.issue("n1");
    try (OneNode secure =
        OneNode.start(
            dir,
            "tls.cert=" + own.cert(),
            "tls.key=" + own.key(),
            "tls.ca=" + authority.file(),
            "tls.client-auth=optional")) {
      String target = " --endpoint " + secure.endpoint() + " --cacert=" + authority.file();
      String asNode = " --cert=" + own.cert() + " --key=" + own.key();
      run("token create root --out=" + dir.resolve("root") + target + asNode);
      for (String command :
          List.of(
              "role add view",
              "role grant view read redis/",
              "role add cache",
              "role grant cache readwrite redis/",
              "role grant cache readwrite --hex 7265646973ff2f30312f",
              "user add web --role cache",
              "token create web --out=" + dir.resolve("web"),
              "user add ann --role view",
              "token create ann --out=" + dir.resolve("ann"))) {
        run(command + target + " --token-file=" + dir.resolve("root"));
      }
      try (RespServer gateway =
              RespServer.builder(() -> secure.client().tls(authority.file()))
                  .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                  .tls(own.cert(), own.key())
                  .allowFlush(true)
                  .login(Login.REQUIRED)
                  .start();
          Wire wire =
              new Wire(
                  trusting(authority.file())
                      .getSocketFactory()
                      .createSocket("127.0.0.1", gateway.address().getPort()))) {
        assertThat(wire.call("get", "k")).asString().startsWith("-NOAUTH");
        assertThat(wire.call("auth", "guessed")).asString().startsWith("-WRONGPASS");
        aUserOfDatabasesZeroAndOneFlushesThose(wire, Files.readString(dir.resolve("web")).strip());
        assertThat(wire.call("auth", Files.readString(dir.resolve("root")).strip()))
            .isEqualTo("+OK");
        assertThat(wire.call("set", "k", "v")).isEqualTo("+OK");
        assertThat(
                wire.call(
                    "hello", "3", "auth", "default", Files.readString(dir.resolve("ann")).strip()))
            .asString()
            .contains("$proto, :3");
        wire.send("set k w\r\nget k\r\nreset\r\nget k\r\n");
        assertThat(wire.read(4))
            .extracting(reply -> reply.toString().split(" ", 2)[0])
            .containsExactly("-NOPERM", "$v", "+RESET", "-NOAUTH");
      }

      List<String> tokens = new ArrayList<>();
      for (int i = 0; i <= 64; i++) {
        Path file = dir.resolve("token" + i);
        run("token create ann --out=" + file + target + " --token-file=" + dir.resolve("root"));
        tokens.add(Files.readString(file).strip());
      }
      theLastTokenWaitsForAPlace(() -> secure.client().tls(authority.file()), tokens);
    }
  }

  private static void aUserOfDatabasesZeroAndOneFlushesThose(Wire wire, String token)
      throws IOException {
    wire.send("auth " + token + "\r\nset k v\r\nselect 1\r\nset k v\r\nselect 2\r\n");
    assertThat(wire.read(5)).containsOnly("+OK");
    assertThat(wire.call("set", "k", "v")).asString().startsWith("-NOPERM");
    assertThat(wire.call("flushall")).asString().startsWith("-NOPERM");
    await().until(() -> wire.call("info").toString().contains("db0:keys=1"));
    wire.send("select 1\r\nflushall\r\ndbsize\r\nselect 0\r\ndbsize\r\n");
    assertThat(wire.read(5)).containsExactly("+OK", "+OK", ":0", "+OK", ":0");
  }

  private static void theLastTokenWaitsForAPlace(
      Supplier<KvClientBuilder> cluster, List<String> tokens) throws IOException {
    List<Wire> wires = new ArrayList<>();
    try (RespServer gateway =
            RespServer.builder(cluster)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .login(Login.REQUIRED)
                .start();
        Wire late = connect(gateway)) {
      String last = tokens.getLast();
      for (String token : tokens.subList(0, tokens.size() - 1)) {
        Wire wire = connect(gateway);
        wires.add(wire);
        assertThat(wire.call("auth", token)).isEqualTo("+OK");
      }

      assertThat(late.call("auth", last))
          .isEqualTo("-TRYAGAIN the gateway serves at most 64 tokens at a time");
      assertThat(late.call("auth", tokens.get(0))).isEqualTo("+OK");
      assertThat(wires.get(1).call("reset")).isEqualTo("+RESET");
      assertThat(late.call("auth", last)).isEqualTo("+OK");

      assertThat(late.call("get", "k")).isEqualTo("$v");
      assertThat(wires.get(0).call("get", "k")).isEqualTo("$v");
      assertThat(wires.get(1).call("auth", tokens.get(1))).asString().startsWith("-TRYAGAIN");
    } finally {
      for (Wire wire : wires) {
        wire.close();
      }
    }
  }

  private static void run(String command) {
    var text = new ByteArrayOutputStream();
    var out = new PrintStream(text, true, StandardCharsets.UTF_8);
    int exitCode =
        OpsMain.run(new Console(out, out, false, () -> 0, Map.of()), command.split(" ", -1));
    assertThat(exitCode).as("%s: %s", command, text.toString(StandardCharsets.UTF_8)).isZero();
  }

  private static SSLContext trusting(Path ca) throws Exception {
    KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
    anchors.load(null, null);
    anchors.setCertificateEntry("ca", Pem.certificates(ca).get(0));
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(anchors);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
