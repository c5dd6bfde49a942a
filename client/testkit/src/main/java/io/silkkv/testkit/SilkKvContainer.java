package io.silkkv.testkit;

import io.silkkv.client.KvClient;
import io.silkkv.testkit.internal.images.NeededImages;
import io.silkkv.testkit.internal.nodes.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster of one node in a container, for Testcontainers. It has started when the node serves all
 * calls. Anybody who reaches its ports may read and write.
 */
public final class SilkKvContainer extends GenericContainer<SilkKvContainer> {
  /** The port for clients inside the container, and for other containers of its network. */
  public static final int CLIENT_PORT = 7400;

  /** The port of the HTTP routes inside the container. */
  public static final int HTTP_PORT = 7402;

  private static final int RAFT_PORT = 7401;
  private static final String CONFIG_FILE = "/etc/silkkv/node.yaml";

  private static final String NODE =
      """
      node:
        id: n1
        allow-non-loopback: true
        disk-reserve-bytes: 64MiB
      io:
        probe-millis: 0ms
      """;

  private final DockerImageName image;
  private final Map<String, String> settings = new LinkedHashMap<>();

  /** For an image such as {@code silkkv:latest}. */
  public SilkKvContainer(String image) {
    this(DockerImageName.parse(image));
  }

  /** For an image under any name. */
  public SilkKvContainer(DockerImageName image) {
    super(image);
    this.image = image;
    addExposedPorts(CLIENT_PORT, HTTP_PORT);
    // Else the node would size itself for the whole machine.
    addEnv("SILKKV_MEMORY_MIB", "512");
    // Clients stay with the endpoint at which the node answered them, so it may name any address.
    String cluster =
        Member.bootstrapConfig(
            List.of(new Member("n1", local(CLIENT_PORT), local(RAFT_PORT), local(HTTP_PORT))));
    withCopyToContainer(Transferable.of(NODE + cluster), CONFIG_FILE);
    waitingFor(
        Wait.forLogMessage("(?s)ready node=.*", 1).withStartupTimeout(Duration.ofMinutes(2)));
  }

  /** Gives the node one more setting, such as {@code cluster.shards}. */
  public SilkKvContainer withSetting(String key, String value) {
    settings.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
    List<String> command = new ArrayList<>(List.of("node", "--config", CONFIG_FILE));
    settings.forEach((name, given) -> command.addAll(List.of("--set", name + "=" + given)));
    return withCommand(command.toArray(String[]::new));
  }

  /**
   * Starts the node.
   *
   * @throws IllegalStateException within seconds, if the engine lacks an image and cannot pull it
   */
  @Override
  public void start() {
    NeededImages.require(image);
    super.start();
  }

  /** Spring Boot asks for it before the start, and Testcontainers then pulls. */
  @Override
  public String getDockerImageName() {
    NeededImages.require(image);
    return super.getDockerImageName();
  }

  /** The node's {@code host:port} as this JVM reaches it. */
  public String endpoint() {
    return published(CLIENT_PORT);
  }

  /** The {@code host:port} of the node's HTTP routes, such as {@code /metrics}. */
  public String httpEndpoint() {
    return published(HTTP_PORT);
  }

  /** A new client with a deadline of 30 s, which the caller closes. */
  public KvClient newClient() {
    return EmbeddedSilkKv.connect(endpoint());
  }

  /**
   * Puts a shard boundary before a key, as the node does by itself when its data grows, and waits
   * until it is there. Does nothing if it is there already.
   */
  public void split(byte[] key) {
    if (key.length == 0) {
      return;
    }
    String at = HexFormat.of().withPrefix("\\x").formatHex(key);
    try {
      ExecResult split =
          execInContainer(
              "silkkv",
              "shard",
              "split",
              "--at",
              at,
              "--endpoint",
              local(CLIENT_PORT),
              "--deadline",
              "60");
      if (split.getExitCode() != 0) {
        throw new IllegalStateException("the node does not split: " + split.getStderr().strip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run a command in the node's container", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a split", e);
    }
  }

  /** Like {@link #split(byte[])}, for a key given as UTF-8. */
  public void split(String key) {
    split(key.getBytes(StandardCharsets.UTF_8));
  }

  private String published(int port) {
    return getHost() + ":" + getMappedPort(port);
  }

  private static String local(int port) {
    return "127.0.0.1:" + port;
  }
}
