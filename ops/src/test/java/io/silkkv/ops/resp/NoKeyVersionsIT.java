package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.resp.RespServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code engine.key-versions=false}, each feature is right or refuses. */
@Tag("soak")
class NoKeyVersionsIT {
  private static OneNode node;
  private static KvClient client;

  private final AtomicInteger runs = new AtomicInteger();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = OneNode.start(dir, "engine.key-versions=false");
    client = node.client().build();
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  @Test
  void aTransactionReadsValuesOfOneMoment() {
    client.commit(KvBatch.create().put("ada", "50").put("zoe", "50"));

    List<String> balances =
        client.transact(tx -> {
          String ada = tx.get("ada").orElseThrow().valueText();
          if (runs.incrementAndGet() == 1) {
            client.commit(KvBatch.create().increment("ada", -30).increment("zoe", 30));
          }
          return List.of(ada, tx.get("zoe").orElseThrow().valueText());
        });

    assertThat(balances).containsExactly("20", "80");
  }

  @Test
  void aTransactionUnderALockNoticesANewTtl() {
    client.put("code", "1", Duration.ofHours(1));
    try (KvLock lock = client.lock("guard")) {
      Duration left =
          client.transact(tx -> {
            tx.ifHeld(lock);
            Duration seen = tx.get("code").orElseThrow().timeLeft().orElseThrow();
            runs.incrementAndGet();
            client.touch("code", Duration.ofDays(1));
            return seen;
          });

      assertThat(left).isGreaterThan(Duration.ofHours(1));
      assertThat(runs).hasValue(2);
    }
  }

  @Test
  void aTransactionThatReadsAndWritesIsRefused() {
    client.put("source", "1");
    for (String copy : List.of("same shard", "another shard")) {
      assertThatThrownBy(() ->
              client.transact(tx -> {
                tx.put(copy, tx.get("source").orElseThrow().valueText());
                return true;
              }))
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContaining("versions");
      assertThat(client.get(copy)).isEmpty();
    }
  }

  @Test
  void locksStillFenceAndWatchesStillHaveVersions() {
    try (KvWatch watch = client.watch(WatchOptions.key("lock"))) {
      KvLock first = client.lock("lock");
      first.close();
      try (KvLock second = client.lock("lock")) {
        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(client.commit(KvBatch.create().ifHeld(first).put("z", "")).applied()).isFalse();
        assertThat(client.commit(KvBatch.create().ifHeld(second).put("z", "")).applied()).isTrue();
      }
      List<KvChange> changes = new ArrayList<>();
      while (changes.size() < 4) {
        changes.addAll(watch.next().changes());
      }
      assertThat(changes.stream().map(KvChange::version)).startsWith(first.token()).isSorted();
    }
  }

  @Test
  void theGatewayMissesNoChangeOfAWatchedKey() throws Exception {
    try (RespServer gateway = node.gateway().start();
        Wire wire = new Wire(gateway.address().getPort())) {
      assertThat(wire.call("watch", "k")).isEqualTo("+OK");
      client.put("redis/k", "1");
      wire.send("multi\r\nget k\r\nexec\r\n");
      assertThat(wire.read(3)).containsExactly("+OK", "+QUEUED", "*-1");

      assertThat(wire.call("incr", "k")).isEqualTo(":2");
      assertThat(wire.call("append", "k", "0")).asString().contains("engine.key-versions");
      assertThat(wire.call("watch", "k")).asString().contains("engine.key-versions");
      client.delete("redis/k");
      wire.send("multi\r\nset guarded 1\r\nexec\r\n");
      assertThat(wire.read(3)).containsExactly("+OK", "+QUEUED", "*-1");
    }
  }
}
