package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.testkit.cluster.SilkKvCluster;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;

/** The image, with a client outside of the containers' network. Needs a container engine. */
@Tag("system")
@Needs({Tool.CONTAINERS, Tool.LOOP_DEVICES})
class ContainerIT {
  /** The least that a node starts with. */
  private static final long MEMORY_BYTES = 512L << 20;

  private static final int VALUE_BYTES = 16 << 10;

  /** Twice the memtables that fit into that memory, so that all of it is in use. */
  private static final int VALUES = 12_000;

  private static final int IN_FLIGHT = 64;

  private SilkKvCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster =
        new SilkKvCluster(Image.build()).withContainers((node, container) -> limit(container));
    cluster.start();
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  /** Without the test kit's variables, a node sizes itself by its container's limit. */
  private static void limit(GenericContainer<?> container) {
    container.setEnv(List.of());
    container.withCreateContainerCmdModifier(
        create -> create.getHostConfig().withMemory(MEMORY_BYTES).withMemorySwap(MEMORY_BYTES));
  }

  @Test
  void threeContainersOutliveAKillKeepToTheirMemoryAndStopCleanly() throws Exception {
    try (KvClient client =
            KvClient.builder()
                .endpoints(cluster.endpoints())
                .deadline(Duration.ofMinutes(1))
                .build();
        AdminClient admin = new AdminClient(cluster.endpoints(), Duration.ofSeconds(5))) {
      client.put("from outside", "1");
      assertThat(kv("n2", "get", "from outside")).isEqualTo("1");
      assertThat(kv("n3", "put", "from inside", "2")).startsWith("version ");
      assertThat(client.get("from inside").orElseThrow().valueText()).isEqualTo("2");
      assertThat(run("n1", "id", "-u")).isEqualTo("7400");

      String victim = cluster.killLeader();
      client.put("without " + victim, "3");
      cluster.heal();
      TestCluster.within(Duration.ofMinutes(2)).until(cluster.container(victim)::isHealthy);
      fill(client);
      assertThat(kv(victim, "get", "without " + victim)).isEqualTo("3");

      for (String id : cluster.nodes()) {
        assertThat(state(id).getOOMKilled()).as(log(id)).isFalse();
        assertThat(state(id).getRunning()).as(log(id)).isTrue();
      }
      NodeStatus status = admin.status(cluster.endpoints().get(0));
      assertThat(status.getReplicasList()).anyMatch(replica -> replica.getFlushes() > 0);

      cluster.terminate("n1");
      assertThat(state("n1").getExitCodeLong()).as(log("n1")).isZero();
      assertThat(log("n1")).contains("KvNode - stopped");
      assertThat(client.get("from outside")).isPresent();
    }
  }

  /** What a command in a node's container prints; it must succeed. */
  private String run(String id, String... command) throws IOException, InterruptedException {
    var result = cluster.container(id).execInContainer(command);
    assertThat(result.getExitCode()).as(result.getStderr()).isZero();
    return result.getStdout().trim();
  }

  /** What {@code silkkv kv} prints there. Cold JVMs on busy CPUs can miss its default deadline. */
  private String kv(String id, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("silkkv", "kv"));
    command.addAll(List.of(arguments));
    command.add("--deadline=60");
    return run(id, command.toArray(String[]::new));
  }

  private String log(String id) {
    return cluster.container(id).getLogs();
  }

  private ContainerState state(String id) {
    return cluster.container(id).getCurrentContainerInfo().getState();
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
