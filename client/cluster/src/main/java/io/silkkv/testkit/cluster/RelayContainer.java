package io.silkkv.testkit.cluster;

import com.github.dockerjava.api.model.HealthCheck;
import io.silkkv.testkit.internal.network.LinkCommand;
import io.silkkv.testkit.internal.network.Relay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * Runs a {@link Relay} on the Java of the nodes' image. Nodes advertise its address, so nobody goes
 * around it. Each node has ports of its own there. Thread-safe once it has started.
 */
final class RelayContainer extends PeerContainer<RelayContainer> {
  private static final String CLASSES = "/opt/silkkv-relay";
  private static final int READABLE = 0b111_101_101;
  private static final List<String> JAVA =
      List.of("java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  RelayContainer(DockerImageName image, PeerNetwork network, List<String> nodes) {
    super(image, network.network(), network.relayIp(), publishedPorts(nodes.size()));
    List<String> command = new ArrayList<>(List.of("-cp", CLASSES, Relay.class.getName()));
    for (int index = 0; index < nodes.size(); index++) {
      String node = nodes.get(index) + "," + network.ip(index) + ",";
      command.add(node + clientPort(index));
      command.add(node + (clientPort(index) + 1));
    }
    setCommand(command.toArray(String[]::new));
    withCopyFileToContainer(MountableFile.forHostPath(classes(), READABLE), CLASSES);
    withCreateContainerCmdModifier(create ->
        create.withEntrypoint(JAVA).withHealthcheck(new HealthCheck().withTest(List.of("NONE"))));
  }

  /** A node's port for clients, here and in its own container. Raft has the next one. */
  static int clientPort(int nodeIndex) {
    return NodeContainer.CLIENT_PORT + 10 * nodeIndex;
  }

  private static List<Integer> publishedPorts(int nodes) {
    return IntStream.concat(
            IntStream.of(Relay.COMMAND_PORT),
            IntStream.range(0, nodes).map(RelayContainer::clientPort))
        .boxed()
        .toList();
  }

  /** The jar or directory. */
  private static Path classes() {
    try {
      return Path.of(Relay.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("cannot find the jar of the test kit", e);
    }
  }

  /** Returns when it accepts commands. */
  void awaitReady() {
    Polls.until(this::answers, Polls.LIMIT, () -> "the proxy does not answer" + endOfLog());
  }

  private boolean answers() {
    if (!isRunning()) {
      throw new IllegalStateException("the proxy has ended" + endOfLog());
    }
    try {
      Relay.send(commandAddress(), List.of());
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  void change(List<LinkCommand> orders) {
    try {
      Relay.send(commandAddress(), orders);
    } catch (IOException e) {
      throw new UncheckedIOException("the proxy does not answer" + endOfLog(), e);
    }
  }

  private InetSocketAddress commandAddress() {
    return new InetSocketAddress(host(), publishedPort(Relay.COMMAND_PORT));
  }
}
