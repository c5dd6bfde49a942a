package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.silkkv.client.KvClient;
import io.silkkv.testkit.cluster.SilkKvCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class FailoverTest {
  private static final String IMAGE = System.getProperty("silkkv.image");

  static final SilkKvCluster cluster = new SilkKvCluster(IMAGE);

  @BeforeAll
  static void start() {
    cluster.start();
  }

  @AfterEach
  void heal() {
    cluster.heal();
  }

  @AfterAll
  static void stop() {
    cluster.stop();
  }

  @Test
  void countsOnWithoutTheLeader() {
    try (KvClient client = cluster.newClient()) {
      assertEquals(1, client.increment("visits", 1));
      cluster.killLeader();
      assertEquals(2, client.increment("visits", 1));
    }
  }

  @Test
  void countsExactlyOnceThroughAPause() {
    countThrough("paused", cluster::pause);
  }

  @Test
  void countsExactlyOnceThroughAPartition() throws IOException {
    String old = countThrough("partitioned", cluster::partition);

    URI live = URI.create("http://" + cluster.httpEndpoint(old) + "/livez");
    assertEquals(200, ((HttpURLConnection) live.toURL().openConnection()).getResponseCode());
  }

  @Test
  void linksNeedTheProxy() {
    var refusal = assertThrows(IllegalStateException.class, () -> cluster.links("n1", "n2"));
    assertTrue(refusal.getMessage().contains("withLinkFaults()"), refusal.getMessage());
  }

  /** Strikes the leader while calls are in flight, and returns its name. */
  private static String countThrough(String key, Consumer<String> fault) {
    try (KvClient client = cluster.newClient()) {
      long count = client.increment(key, 1);
      String old = cluster.leader();
      CompletableFuture<Void> struck = CompletableFuture.runAsync(() -> fault.accept(old));
      while (!struck.isDone()) {
        assertEquals(++count, client.increment(key, 1));
      }
      struck.join();

      assertEquals(count + 1, client.increment(key, 1));
      assertNotEquals(old, cluster.leader());
      return old;
    }
  }
}
