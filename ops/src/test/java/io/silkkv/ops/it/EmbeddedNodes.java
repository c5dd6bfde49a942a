package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.local.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The nodes of a local cluster's directory, run in this JVM. */
final class EmbeddedNodes implements AutoCloseable {
  private final LocalCluster cluster;
  private final List<String> settings;
  private final Map<String, KvNode> running = new ConcurrentHashMap<>();
  private final Map<String, Integer> exitCodes = new ConcurrentHashMap<>();

  EmbeddedNodes(LocalCluster cluster, List<String> settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  /** Returns when all of them are ready. */
  void start(List<String> ids) throws Exception {
    start(ids, List.of());
  }

  void start(List<String> ids, List<String> moreSettings) throws Exception {
    List<String> all = Stream.concat(settings.stream(), moreSettings.stream()).toList();
    Together.all(ids, id -> launch(id, all));
    awaitReady(ids);
  }

  /** Returns before the node is ready. */
  void launch(String id) throws Exception {
    launch(id, settings);
  }

  private void launch(String id, List<String> overrides) throws Exception {
    cluster.directory().writeNodeConfig(cluster.spec(), id, !cluster.founded());
    launch(id, cluster.directory().configFile(id), overrides);
  }

  /** Adds nodes that the directory does not list, and returns when they are ready. */
  void join(List<String> ids) throws Exception {
    for (String id : ids) {
      String yaml =
          "{cluster: {seeds: ['%s']}, node: {id: %s, address: '127.0.0.1:%s', data-dir: '%s'}}"
              .formatted(
                  cluster.spec().address("n1"),
                  id,
                  TestPorts.inARow(3),
                  cluster.directory().dataDirectory(id));
      launch(
          id, Files.writeString(cluster.directory().root().resolve(id + ".yaml"), yaml), settings);
    }
    awaitReady(ids);
  }

  private void launch(String id, Path file, List<String> overrides) throws Exception {
    Map<String, String> environment = new HashMap<>(SecondVolume.environment(cluster, id));
    if (overrides.stream().noneMatch(setting -> setting.startsWith("io."))
        && !Files.exists(cluster.directory().dataDirectory(id).resolve("VOLUME"))) {
      // Measuring the disk would take two seconds for each node.
      environment.put("SILKKV_IO_DEVICE_RATE", "500MB/s");
    }
    NodeConfig config = NodeConfigLoader.load(file, environment, overrides, 640 << 20);
    FaultHandler faults = new FaultHandler(code -> exitCodes.put(id, code));
    running.put(id, KvNode.start(config, faults, System::nanoTime));
  }

  private void awaitReady(List<String> ids) throws Exception {
    for (String id : ids) {
      running.get(id).ready().get(TestCluster.START_LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  boolean runs(String id) {
    return running.containsKey(id);
  }

  /** Whether a node would have ended its process. */
  boolean hasExited(String id) {
    return exitCodes.containsKey(id);
  }

  /** The code of such an end, which is then no failure of the test. */
  int takeExitCode(String id) {
    return exitCodes.remove(id);
  }

  void stop(String id) {
    running.remove(id).close();
  }

  @Override
  public void close() {
    // Together: one after the other, each would wait to hand its leaders to the rest.
    Together.forEach(List.copyOf(running.keySet()), this::stop);
    assertThat(exitCodes).as("nodes that would have ended their process").isEmpty();
  }
}
