package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.config.Capacity;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.NodeConfigLoader;
import io.silkkv.node.config.Setting;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.router.Feature;
import io.silkkv.v1.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes in this JVM, each a cluster of one. */
class KvNodeTest {
  @TempDir private Path dir;
  private final FaultHandler faults = new FaultHandler(code -> {});

  private NodeConfig configure(String id) throws IOException {
    int port = TestPorts.inARow(3);
    String text =
        """
        cluster:
          id: 6f1c2a4e-0000-4000-8000-000000000001
          bootstrap: true
          nodes:
            - {id: %s, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
        engine: {memtable-budget-bytes: 8MiB, block-cache-bytes: 1MiB}
        io: {policy: none}
        """
            .formatted(id, port, port + 1, port + 2);
    return NodeConfigLoader.load(
        Files.writeString(dir.resolve(id + ".yaml"), text),
        Map.of(),
        List.of("node.id=" + id, "node.data-dir=" + dir.resolve(id)),
        Capacity.SMALL);
  }

  private KvNode start(NodeConfig config) {
    return KvNode.start(config, faults, System::nanoTime);
  }

  private void runUntilReady(NodeConfig config) throws Exception {
    try (KvNode node = start(config)) {
      node.ready().get();
    }
  }

  @Test
  void oneRestartsBesideAnother() throws Exception {
    try (KvNode other = start(configure("n1"))) {
      NodeConfig config = configure("n2");
      runUntilReady(config);
      runUntilReady(config);
      other.ready().get();
    }
    assertThat(faults.fault()).isNull();
  }

  @Test
  void refusesTheDataOfANewerRelease() throws Exception {
    NodeConfig config = configure("n1");
    runUntilReady(config);
    try (DataDirectory data =
        DataDirectory.openStopped(
            new LocalFileSystem(new IoCounters()), config.get(Setting.NODE_DATA_DIR))) {
      ShardMap.Builder map = ShardMap.parseFrom(data.readShardMap()).toBuilder();
      data.writeShardMap(map.setFeatureLevel(Feature.SUPPORTED_LEVEL + 1).build().toByteArray());
    }
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> start(config))
        .withMessageContaining("use a newer SilkKV")
        .returns(StartException.BAD_INPUT, StartException::exitCode);
  }
}
