package io.silkkv.testkit.internal.images;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.dockerclient.DockerClientConfigUtils;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

/**
 * Gets a node's image and those of Testcontainers before Testcontainers starts, which would try to
 * pull each for minutes without a word. Thread-safe.
 */
public final class NeededImages {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String RYUK_OFF = "TESTCONTAINERS_RYUK_DISABLED";
  private static final String HOST = "TESTCONTAINERS_HOST_OVERRIDE";

  /** The images of nodes with which all was well. Bounded by those that the tests name. */
  private static final Set<DockerImageName> CHECKED = ConcurrentHashMap.newKeySet();

  private NeededImages() {}

  /**
   * Returns when the engine has all images.
   *
   * @throws IllegalStateException with a remedy for each image that it cannot pull at once
   */
  public static void require(DockerImageName node) {
    if (CHECKED.contains(node)) {
      return;
    }
    // Unlike the factory's own client, this one starts no container.
    TransportConfig transport = DockerClientFactory.instance().getTransportConfig();
    DockerClient engine = DockerClientProviderStrategy.getClientForConfig(transport);
    boolean local = Set.of("unix", "npipe").contains(transport.getDockerHost().getScheme());
    boolean seeksHost = local && DockerClientConfigUtils.IN_A_CONTAINER && !hasGateway(engine);
    Map<DockerImageName, String> remedies = new LinkedHashMap<>();
    remedies(node, name -> System.getenv().getOrDefault(name, ""), seeksHost)
        .forEach(
            (image, remedy) -> remedies.put(ImageNameSubstitutor.instance().apply(image), remedy));
    require(engine, remedies);
    CHECKED.add(node);
  }

  private static void require(DockerClient engine, Map<DockerImageName, String> remedies) {
    Map<DockerImageName, CompletableFuture<Optional<String>>> pulls = new LinkedHashMap<>();
    remedies
        .keySet()
        .forEach(image -> pulls.put(image, ImagePull.ifMissing(engine, image, TIMEOUT)));
    List<String> problems = new ArrayList<>();
    pulls.forEach((image, pull) ->
        pull.join()
            .ifPresent(why -> problems.add(image + ": " + remedies.get(image) + " (" + why + ")")));
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "the container engine lacks images, and cannot pull them:\n"
              + String.join("\n", problems)
              + "\nFor a mirror, set TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX."
              + " EmbeddedSilkKv and EmbeddedSilkKvCluster need no image.");
    }
  }

  /**
   * Each image that will be needed, with what to do if it cannot be had.
   *
   * @param environment gives an empty text for a variable that is not set
   * @param seeksHost whether Testcontainers must start a container to find the engine's host
   */
  static Map<DockerImageName, String> remedies(
      DockerImageName node, UnaryOperator<String> environment, boolean seeksHost) {
    Map<DockerImageName, String> remedies = new LinkedHashMap<>();
    remedies.put(node, "check its name, or build it with ops/docker/build --local-base");
    if (!Boolean.parseBoolean(environment.apply(RYUK_OFF))) {
      named("utility/RyukContainer", "testcontainers/ryuk")
          .ifPresent(image -> remedies.put(image, "set the variable " + RYUK_OFF + "=true"));
    }
    if (seeksHost && environment.apply(HOST).isBlank()) {
      String remedy = "set the variable " + HOST + " to the engine's host, such as 127.0.0.1";
      named("DockerClientFactory", "alpine").ifPresent(image -> remedies.put(image, remedy));
    }
    return remedies;
  }

  /** Each version of Testcontainers has its own tags, which only its class files tell. */
  private static Optional<DockerImageName> named(String className, String repository) {
    try (InputStream file = DockerClientFactory.class.getResourceAsStream(className + ".class")) {
      String text =
          file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
      return Pattern.compile(repository + ":[0-9.]+")
          .matcher(text)
          .results()
          .findFirst()
          .map(MatchResult::group)
          .map(DockerImageName::parse);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the jar of Testcontainers", e);
    }
  }

  private static boolean hasGateway(DockerClient engine) {
    return engine.listNetworksCmd().withNameFilter("bridge").exec().stream()
        .filter(network -> "bridge".equals(network.getName()))
        .anyMatch(network -> hasGateway(network.getIpam()));
  }

  private static boolean hasGateway(Network.@Nullable Ipam addresses) {
    return addresses != null
        && addresses.getConfig() != null
        && addresses.getConfig().stream().anyMatch(range -> range.getGateway() != null);
  }
}
