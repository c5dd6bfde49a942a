package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.testkit.internal.network.DegradableNetwork;
import io.silkkv.v1.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More is written than the network carries. */
@Tag("soak")
class FullLinksIT {
  private static final int BYTES_PER_SECOND = 2_000_000;

  /** So large that each has an entry of the log for itself. */
  private static final int VALUE_BYTES = 64 << 10;

  /** Five seconds' worth for each follower: more than an attempt of a client waits. */
  private static final int VALUES = 5 * BYTES_PER_SECOND / VALUE_BYTES;

  @Test
  void retriesOfWritesThatStillWaitDoNotFillTheLog(@TempDir Path dir) throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.open(
            dir.resolve("cluster"),
            ClusterRequest.exactly(3, TestPorts.inARow(30), 1),
            new ProcessCluster.Options(List.of(), 0, TestCluster.launcher(), 1),
            System::nanoTime)) {
      cluster.start();
      try (AdminClient admin = new AdminClient(cluster.endpoints(), Duration.ofSeconds(30));
          KvClient client =
              KvClient.builder()
                  .endpoints(cluster.endpoints())
                  .deadline(Duration.ofMinutes(2))
                  .build()) {
        client.put("first", "leaders are there");
        DegradableNetwork delays = cluster.delays().orElseThrow();
        for (String from : cluster.nodes()) {
          for (String to : cluster.nodes()) {
            delays.thin(from, to, BYTES_PER_SECOND);
          }
        }

        write(client.async());

        // One who leads no longer makes callers repeat what waits there, so it is not one each.
        assertThat(entries(cluster, admin)).isBetween((long) VALUES, 2L * VALUES);
      }
    }
  }

  private static void write(AsyncKvClient client) {
    byte[] value = new byte[VALUE_BYTES];
    // Zeros would be compressed, and fill no link.
    new Random(1).nextBytes(value);
    List<CompletableFuture<Long>> puts = new ArrayList<>();
    for (int i = 0; i < VALUES; i++) {
      puts.add(client.put(("key" + i).getBytes(UTF_8), value));
    }
    puts.forEach(CompletableFuture::join);
  }

  private static long entries(ProcessCluster cluster, AdminClient admin) {
    return cluster.nodes().stream()
        .flatMap(node -> admin.status(cluster.adminAddress(node)).getReplicasList().stream())
        .filter(replica -> replica.getShardId() == TestCluster.DATA_SHARD)
        .mapToLong(ReplicaStatus::getAppliedIndex)
        .max()
        .orElseThrow();
  }
}
