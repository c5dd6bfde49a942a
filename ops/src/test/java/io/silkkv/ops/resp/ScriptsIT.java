package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.resp.RespServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@link RedisComparisonIT} cannot show of scripts: two gateways, and the limits. */
class ScriptsIT {
  private static final String SHA_OF_RETURN_1 = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

  @TempDir private static Path dir;
  private static OneNode node;
  private static RespServer first;
  private static RespServer second;
  private Wire one;
  private Wire other;

  @BeforeAll
  static void start() throws Exception {
    node = OneNode.start(dir);
    first = node.gateway().start();
    second = node.gateway().start();
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
    node.close();
  }

  @BeforeEach
  void connect() throws IOException {
    one = new Wire(first.address().getPort());
    other = new Wire(second.address().getPort());
  }

  @AfterEach
  void disconnect() throws IOException {
    one.close();
    other.close();
  }

  @Test
  void aLoadedScriptIsKnownToAllGatewaysButIsNoKey() throws IOException {
    String sha = SHA_OF_RETURN_1;
    assertThat(other.call("evalsha", sha, "0"))
        .isEqualTo("-NOSCRIPT No matching script. Please use EVAL.");
    assertThat(one.call("script", "load", "return (")).asString().contains("Error compiling");
    assertThat(one.call("script", "load", "return 1")).isEqualTo("$" + sha);

    assertThat(other.call("evalsha", sha.toUpperCase(Locale.ROOT), "0")).isEqualTo(":1");
    assertThat(other.call("script", "exists", sha, "no")).isEqualTo(List.of("*", ":1", ":0"));
    assertThat(other.call("keys", "*" + sha)).isEqualTo(List.of("*"));

    assertThat(one.call("script", "flush")).isEqualTo("+OK");
    assertThat(one.call("evalsha", sha, "0")).asString().startsWith("-NOSCRIPT");
    assertThat(
            one.pipeline(List.of(List.of("eval", "return 1", "0"), List.of("evalsha", sha, "0"))))
        .containsOnly(":1");
  }

  @Test
  void withoutMemoryForLuaOnlyScriptsFail() throws IOException {
    try (RespServer small = node.gateway().luaProcesses(0).start();
        Wire wire = new Wire(small.address().getPort())) {
      assertThat(
              wire.pipeline(List.of(List.of("eval", "return 1", "0"), List.of("incr", "beside"))))
          .satisfiesExactly(
              script -> assertThat(script).asString().contains("raise its memory limit"),
              other -> assertThat(other).isEqualTo(":1"));
    }
  }

  @Test
  void busyConnectionsStartNoMoreLuaProcessesThanAllowed() throws IOException {
    Set<ProcessHandle> before = ProcessHandle.current().children().collect(Collectors.toSet());
    try (RespServer small = node.gateway().luaProcesses(1).start();
        Wire a = new Wire(small.address().getPort());
        Wire b = new Wire(small.address().getPort())) {
      // Each takes as long as the start of a process.
      a.send(List.of(List.of("eval", "return 1", "1", "a")));
      assertThat(b.call("eval", "return 2", "1", "z")).isEqualTo(":2");
      assertThat(a.read(1)).containsExactly(":1");
      assertThat(ProcessHandle.current().children().filter(child -> !before.contains(child)))
          .hasSize(1);
    }
  }

  @Test
  void aStoredScriptThatDoesNotMatchItsNameIsNotRun() throws IOException {
    String sha = one.call("script", "load", "return 2").toString().substring(1);
    try (KvClient client = node.client().build()) {
      byte[] key = ("redis\377/script/" + sha).getBytes(StandardCharsets.ISO_8859_1);
      assertThat(client.get(key).orElseThrow().value())
          .asString(StandardCharsets.UTF_8)
          .isEqualTo("return 2");
      client.put(key, "return 3".getBytes(StandardCharsets.UTF_8));
    }
    assertThat(other.call("evalsha", sha, "0")).asString().startsWith("-NOSCRIPT");
  }

  @Test
  void scriptsOnTwoGatewaysAndTwoShardsAreAtomic() throws IOException {
    String count =
        "local n = (redis.call('get', KEYS[1]) or 0) + 1 redis.call('mset', KEYS[1], n, KEYS[2], -n) return n";
    var calls = Collections.nCopies(10, List.of("eval", count, "2", "a-count", "z-count"));
    List<Object> replies = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      one.send(calls);
      replies.addAll(other.pipeline(calls));
      replies.addAll(one.read(calls.size()));
    }
    assertThat(replies).doesNotHaveDuplicates();
    assertThat(one.call("mget", "a-count", "z-count")).isEqualTo(List.of("*", "$200", "$-200"));
  }

  @Test
  void anEndlessScriptWritesNothingAndItsNeighboursRunOnce() throws IOException {
    var incr = List.of("eval", "return redis.call('incr', KEYS[1])", "1", "n");
    var endless = List.of("eval", "redis.call('set', KEYS[1], 50) while true do end", "1", "n");
    one.send(List.of(incr, endless, incr));
    try (var bystander = new Wire(first.address().getPort())) {
      assertThat(bystander.call("eval", "return 7", "0")).isEqualTo(":7");
    }
    assertThat(one.read()).isEqualTo(":1");
    assertThat(one.read()).asString().startsWith("-ERR the script ran for over");
    assertThat(one.read()).isEqualTo(":2");
  }

  @Test
  void slowScriptsOnOneKeyAllRunOnce() throws IOException {
    var slow =
        List.of("eval", "for i = 1, 1e7 do end return redis.call('incr', KEYS[1])", "1", "slow");
    assertThat(one.pipeline(Collections.nCopies(5, slow)))
        .containsExactly(":1", ":2", ":3", ":4", ":5");
  }

  @Test
  void anAbortedScriptFailsItsWholeTransaction() throws IOException {
    one.call("multi");
    one.call("set", "before", "1");
    one.call("eval", "redis.call('set', KEYS[1], 1) return ('x'):rep(1e9)", "1", "inside");
    assertThat(one.call("exec")).asString().startsWith("-ERR the script used over 64 MiB");
    assertThat(one.call("exists", "before", "inside")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          redis.call('RPUSH', KEYS[1], 'order')                | 'rpush'
          redis.pcall('publish', 'channel', 'news')            | 'publish'
          pcall(redis.call, 'config', 'set', 'a', 'b')         | 'config set'
          redis.pcall('scan', 0)                               | 'scan'
          redis.pcall('setrange', KEYS[1], 3e6, 'x')           | 'setrange'
          redis.pcall('expire', KEYS[1], 1e10)                 | 'expire'
          pcall(function() return cmsgpack.pack(1) end)        | cmsgpack
          redis.pcall('sadd', KEYS[1], 1) return struct.size() | 'sadd'
          """)
  void aScriptThatNeedsMoreThanTheGatewayHasWritesNothing(String call, String named)
      throws IOException {
    var incr = List.of("incr", "stock");
    var script = List.of("eval", "redis.call('decrby', KEYS[1], 9) " + call, "1", "stock");
    one.call("del", "stock");

    List<Object> replies = one.pipeline(List.of(incr, script, incr));
    assertThat(replies.get(1)).asString().startsWith("-ERR").contains(named, "nothing was written");
    assertThat(replies).startsWith(":1").endsWith(":2");

    replies = one.pipeline(List.of(List.of("multi"), incr, script, List.of("exec")));
    assertThat(replies.get(3)).asString().startsWith("-ERR").contains(named);
    assertThat(one.call("get", "stock")).isEqualTo("$2");
  }

  @Test
  void aTransactionThatHitsALimitOfTheGatewayWritesNothing() throws IOException {
    String mebibyte = "x".repeat(1 << 20);
    var transaction =
        List.of(
            List.of("multi"),
            List.of("setnx", "limited", mebibyte),
            List.of("append", "limited", mebibyte + "x"),
            List.of("exec"));
    assertThat(one.pipeline(transaction).get(3)).asString().startsWith("-EXECABORT");
    assertThat(one.call("exists", "limited")).isEqualTo(":0");

    one.call("set", "limited", "");
    assertThat(one.pipeline(transaction).get(3)).isEqualTo(List.of("*", ":0", ":1048577"));
  }

  @Test
  void aSlowScriptDoesNotPostponeTheEndOfAKey() throws IOException {
    String script =
        """
        local function now() local t = redis.call('time') return t[1] * 1000 + math.floor(t[2] / 1000) end
        local began = now()
        redis.call('set', KEYS[1], 1, 'pxat', began + 60000)
        while now() < began + 300 do end
        """;
    assertThat(one.call("eval", script, "1", "dated")).isEqualTo("nil");
    assertThat(Long.parseLong(one.call("pttl", "dated").toString().substring(1)))
        .isBetween(1L, 59_710L);
  }

  @Test
  void aScriptCannotFillTheHeapOfTheGateway() throws IOException {
    String grow = "for _, key in ipairs(KEYS) do redis.pcall('setrange', key, 2e6, 'x') end";
    List<String> words = new ArrayList<>(List.of("eval", grow, "1000"));
    IntStream.range(0, 1000).forEach(i -> words.add("big" + i));
    assertThat(one.pipeline(List.of(words)).get(0)).asString().startsWith("-ERR");
    assertThat(one.call("exists", "big0")).isEqualTo(":0");
  }

  @Test
  void aScriptIsHeldToItsKeysAndFlags() throws IOException {
    assertThat(one.call("eval", "redis.call('set', KEYS[1], 1) redis.pcall('get', 'b')", "1", "a"))
        .asString()
        .contains("undeclared key 'b'");
    assertThat(one.call("exists", "a")).isEqualTo(":0");
    assertThat(one.call("eval", "#!lua flags=no-writes\nredis.call('del', KEYS[1])", "1", "a"))
        .asString()
        .contains("read-only scripts", "@user_script:2.");
    assertThat(one.call("eval", "redis.call('select', 1)", "0")).asString().contains("not allowed");
  }
}
