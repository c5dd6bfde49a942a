package io.silkkv.ops.resp;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.resp.RespServer;
import io.silkkv.resp.RespServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A cluster of one node in this JVM. The gateway's keys lie in four shards, by their first letter.
 */
record OneNode(KvNode node, String endpoint) implements AutoCloseable {
  static OneNode start(Path dir, String... settings) throws Exception {
    int port = TestPorts.inARow(3);
    String config =
        """
        cluster:
          id: 6f1c2a4e-0000-4000-8000-000000000043
          bootstrap: true
          shards: 4
          split-at: [redis/g, redis/n, redis/t]
          nodes:
            - {id: n1, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
        node: {id: n1, data-dir: "%s"}
        engine: {memtable-bytes: 8MiB, memtable-budget-bytes: 64MiB, block-cache-bytes: 8MiB}
        placement: {automatic: false}
        io: {policy: none}
        """
            .formatted(port, port + 1, port + 2, dir.resolve("data"));
    Path file = Files.writeString(dir.resolve("node.yaml"), config);
    KvNode node =
        KvNode.start(
            NodeConfigLoader.load(file, Map.of(), List.of(settings), 512L << 20),
            new FaultHandler(exitCode -> {}),
            System::nanoTime);
    node.ready().get();
    return new OneNode(node, "127.0.0.1:" + port);
  }

  KvClientBuilder client() {
    return KvClient.builder().endpoint(endpoint).deadline(Duration.ofSeconds(60));
  }

  RespServerBuilder gateway() {
    return RespServer.builder(this::client)
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Override
  public void close() {
    node.close();
  }
}
