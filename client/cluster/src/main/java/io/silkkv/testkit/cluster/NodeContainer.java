package io.silkkv.testkit.cluster;

import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotModifiedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * One node of a {@link SilkKvCluster}. It keeps its data across restarts. Each fault and each
 * repair does nothing if the node is in that state already. Once it has started, it is thread-safe:
 * its monitor orders the changes.
 */
final class NodeContainer extends PeerContainer<NodeContainer> {
  static final int CLIENT_PORT = 7400;
  static final int HTTP_PORT = 7402;

  private static final String CONFIG_FILE = "/etc/silkkv/node.yaml";
  private static final int STOP_SECONDS = 30;
  private static final int RETRIES = 2;
  private static final int READABLE = 0b110_100_100;

  /** Makes a node small, and quick to start. Settings override it. */
  private static final Map<String, String> FOR_TESTS =
      Map.of(
          "SILKKV_MEMORY_MIB", "512",
          "SILKKV_NODE_DISK_RESERVE_BYTES", "64MiB",
          "SILKKV_NODE_WARM_UP_MILLIS", "0",
          "SILKKV_IO_PROBE_MILLIS", "0");

  private volatile boolean hasTls;

  /**
   * @param relayed whether clients come through a relay, and get no port here
   */
  NodeContainer(DockerImageName image, Network peers, String peerIp, boolean relayed) {
    super(image, peers, peerIp, relayed ? List.of(HTTP_PORT) : List.of(CLIENT_PORT, HTTP_PORT));
    withEnv(FOR_TESTS);
  }

  /**
   * @param files settings that name files of this machine
   */
  void configure(String config, Map<String, Path> files, Map<String, String> settings) {
    hasTls = files.containsKey("tls.cert");
    Map<String, String> all = new LinkedHashMap<>();
    files.forEach((key, file) -> {
      withCopyFileToContainer(MountableFile.forHostPath(file, READABLE), copyOf(key));
      all.put(key, copyOf(key));
    });
    all.putAll(settings);
    List<String> command = new ArrayList<>(List.of("node", "--config", CONFIG_FILE));
    all.forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
    setCommand(command.toArray(String[]::new));
    withCopyToContainer(Transferable.of(config), CONFIG_FILE);
  }

  private static String copyOf(String setting) {
    return "/etc/silkkv/" + setting + ".pem";
  }

  /**
   * Runs a command of the launcher with all permissions: under TLS, with the node's certificate.
   */
  void runAsNode(String... arguments) {
    List<String> command = new ArrayList<>(List.of("silkkv"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--endpoint", "127.0.0.1:" + CLIENT_PORT, "--deadline", "60"));
    if (hasTls) {
      command.addAll(List.of("--cacert", copyOf("tls.ca")));
      command.addAll(List.of("--cert", copyOf("tls.cert"), "--key", copyOf("tls.key")));
    }
    String failed = "'silkkv " + String.join(" ", arguments) + "' has failed";
    try {
      ExecResult result = execInContainer(command.toArray(String[]::new));
      // On a busy machine, a cold JVM may take longer over a handshake than the node waits.
      for (int i = 0; i < RETRIES && result.getStderr().contains("no node answers"); i++) {
        result = execInContainer(command.toArray(String[]::new));
      }
      if (result.getExitCode() != 0) {
        throw new IllegalStateException(failed + ": " + result.getStderr().strip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(failed, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the cluster", e);
    }
  }

  boolean hasFault() {
    return !isRunning() || isPaused();
  }

  private boolean isPaused() {
    return Objects.requireNonNullElse(getCurrentContainerInfo().getState().getPaused(), false);
  }

  synchronized void kill() {
    try {
      getDockerClient().killContainerCmd(getContainerId()).exec();
    } catch (ConflictException notRunning) {
      // It has ended already.
    }
  }

  synchronized void terminate() {
    try {
      getDockerClient().stopContainerCmd(getContainerId()).withTimeout(STOP_SECONDS).exec();
    } catch (NotModifiedException notRunning) {
      // It has ended already.
    }
  }

  synchronized void restart() {
    if (!isRunning()) {
      getDockerClient().startContainerCmd(getContainerId()).exec();
    }
  }

  synchronized void pause() {
    if (!isPaused()) {
      getDockerClient().pauseContainerCmd(getContainerId()).exec();
    }
  }

  synchronized void resume() {
    if (isPaused()) {
      getDockerClient().unpauseContainerCmd(getContainerId()).exec();
    }
  }
}
