package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ports;
import io.silkkv.engine.testkit.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/**
 * Three nodes in containers of a network of their own, under names that mean nothing outside of it;
 * their ports for clients are published on loopback.
 */
final class ContainerCluster implements AutoCloseable {
  private static final int CLIENT_PORT = 7400;
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final String CONFIG =
      """
      cluster:
        id: 0c1d2e3f-5111-4b1b-8000-000000000002
        bootstrap: true
        nodes:
          - {id: n1, address: "n1:7400", raft-address: "n1:7401", http-address: "n1:7402"}
          - {id: n2, address: "n2:7400", raft-address: "n2:7401", http-address: "n2:7402"}
          - {id: n3, address: "n3:7400", raft-address: "n3:7401", http-address: "n3:7402"}
      node:
        allow-non-loopback: true
      """;

  private final Network network = Network.newNetwork();
  private final List<GenericContainer<?>> nodes = new ArrayList<>();
  private final int firstPort = TestPorts.inARow(3);

  /**
   * Starts the nodes and waits until they are ready.
   *
   * @param memoryBytes what each may use
   */
  ContainerCluster(String image, long memoryBytes) throws IOException {
    for (int i = 1; i <= 3; i++) {
      nodes.add(container(image, "n" + i, memoryBytes, port(i)));
    }
    Startables.deepStart(nodes).join();
  }

  private GenericContainer<?> container(String image, String id, long memoryBytes, int port) {
    return new GenericContainer<>(DockerImageName.parse(image))
        .withNetwork(network)
        .withNetworkAliases(id)
        .withEnv("SILKKV_NODE_ID", id)
        .withCopyToContainer(
            Transferable.of(CONFIG.getBytes(StandardCharsets.UTF_8)), "/etc/silkkv/node.yaml")
        .withCreateContainerCmdModifier(
            command -> {
              HostConfig host = Objects.requireNonNull(command.getHostConfig());
              Ports published = new Ports();
              // The same after a restart; a port that the engine chooses would not be.
              published.bind(
                  ExposedPort.tcp(CLIENT_PORT), Ports.Binding.bindIpAndPort("127.0.0.1", port));
              host.withMemory(memoryBytes).withMemorySwap(memoryBytes).withPortBindings(published);
              command.withHostName(id);
            })
        .waitingFor(Wait.forLogMessage("(?s).*ready node=.*", 1))
        .withStartupTimeout(START_LIMIT);
  }

  /**
   * The image of the distribution that this build made; building it is quick when nothing changed.
   */
  static String image() throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder(Checkout.file("ops/docker/build").toString(), "--local-base")
            .redirectErrorStream(true)
            .start();
    String output =
        new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
    assertThat(build.waitFor()).as(output).isZero();
    String last = output.substring(output.lastIndexOf('\n') + 1);
    assertThat(last).startsWith("built silkkv:");
    return last.substring("built ".length());
  }

  private int port(int number) {
    return firstPort + number - 1;
  }

  /** Where clients outside of the network reach the nodes. */
  List<String> endpoints() {
    return List.of("127.0.0.1:" + port(1), "127.0.0.1:" + port(2), "127.0.0.1:" + port(3));
  }

  private GenericContainer<?> node(String id) {
    return nodes.get(Integer.parseInt(id.substring(1)) - 1);
  }

  /** Sends SIGKILL to a node and waits for its end. */
  void kill(String id) {
    docker().killContainerCmd(node(id).getContainerId()).withSignal("KILL").exec();
    await(() -> !state(id).getRunning());
  }

  /** Sends SIGTERM to a node, as an orchestrator does; returns its exit code. */
  long stop(String id, Duration limit) {
    docker()
        .stopContainerCmd(node(id).getContainerId())
        .withTimeout((int) limit.toSeconds())
        .exec();
    return Objects.requireNonNull(state(id).getExitCodeLong());
  }

  /** Starts a node that was killed or stopped, with its data, and waits until it is healthy. */
  void startAgain(String id) {
    docker().startContainerCmd(node(id).getContainerId()).exec();
    await(() -> "healthy".equals(Objects.requireNonNull(state(id).getHealth()).getStatus()));
  }

  InspectContainerResponse.ContainerState state(String id) {
    return docker().inspectContainerCmd(node(id).getContainerId()).exec().getState();
  }

  /** What a command in a node's container prints; it must succeed. */
  String run(String id, String... command) throws IOException, InterruptedException {
    var result = node(id).execInContainer(command);
    assertThat(result.getExitCode()).as(result.getStderr()).isZero();
    return result.getStdout().trim();
  }

  /** What {@code silkkv kv} prints there. Cold JVMs on busy CPUs can miss its default deadline. */
  String kv(String id, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("silkkv", "kv"));
    command.addAll(List.of(arguments));
    command.add("--deadline=60");
    return run(id, command.toArray(String[]::new));
  }

  String log(String id) {
    return node(id).getLogs();
  }

  private static DockerClient docker() {
    return DockerClientFactory.instance().client();
  }

  private static void await(java.util.concurrent.Callable<Boolean> condition) {
    TestCluster.within(START_LIMIT).until(condition);
  }

  @Override
  public void close() {
    nodes.forEach(GenericContainer::stop);
    network.close();
  }
}
