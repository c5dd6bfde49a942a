package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The image, with a client outside of the containers' network. Needs a container engine. */
@Tag("containers")
class ContainerIT {
  private static final long DATA_SHARD = 2;

  /** The least that a node starts with. */
  private static final long MEMORY_BYTES = 512L << 20;

  private static final int VALUE_BYTES = 16 << 10;

  /** Twice the memtables that fit into that memory, so that all of it is in use. */
  private static final int VALUES = 12_000;

  private static final int IN_FLIGHT = 64;
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  @Test
  void threeContainersOutliveAKillKeepToTheirMemoryAndStopCleanly() throws Exception {
    try (ContainerCluster cluster = new ContainerCluster(ContainerCluster.image(), MEMORY_BYTES);
        KvClient client =
            KvClient.builder()
                .endpoints(cluster.endpoints())
                .deadline(Duration.ofMinutes(1))
                .build();
        AdminClient admin = new AdminClient(cluster.endpoints(), Duration.ofSeconds(5))) {
      client.put("from outside", "1");
      assertThat(cluster.kv("n2", "get", "from outside")).isEqualTo("1");
      assertThat(cluster.kv("n3", "put", "from inside", "2")).startsWith("version ");
      assertThat(client.get("from inside").orElseThrow().valueText()).isEqualTo("2");
      assertThat(cluster.run("n1", "id", "-u")).isEqualTo("7400");

      String victim = admin.leader(DATA_SHARD).orElseThrow();
      cluster.kill(victim);
      client.put("without " + victim, "3");
      cluster.startAgain(victim);
      fill(client);
      assertThat(cluster.kv(victim, "get", "without " + victim)).isEqualTo("3");

      for (String id : List.of("n1", "n2", "n3")) {
        assertThat(cluster.state(id).getOOMKilled()).as(cluster.log(id)).isFalse();
        assertThat(cluster.state(id).getRunning()).as(cluster.log(id)).isTrue();
      }
      NodeStatus status = admin.status(cluster.endpoints().get(0));
      assertThat(status.getReplicasList()).anyMatch(replica -> replica.getFlushes() > 0);

      assertThat(cluster.stop("n1", STOP_LIMIT)).as(cluster.log("n1")).isZero();
      assertThat(cluster.log("n1")).contains("KvNode - stopped");
      assertThat(client.get("from outside")).isPresent();
    }
  }

  /** Random values, which no compression makes smaller. */
  private static void fill(KvClient client) {
    Random random = new Random(1);
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int i = 0; i < VALUES; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      puts.add(client.async().put(("fill/" + i).getBytes(UTF_8), value));
      if (puts.size() == IN_FLIGHT) {
        CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)).join();
        puts.clear();
      }
    }
    CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)).join();
  }
}
