package io.silkkv.raftsm;

import io.silkkv.engine.EngineOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class RatisContractTest extends ConsensusContract {
  private ReplicaCluster cluster;

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    cluster = new ReplicaCluster(NODES, directory, SETTINGS, EngineOptions.DEFAULTS, List.of());
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Override
  void launch(String name, List<String> members, RaftSettings settings) throws IOException {
    cluster.settings(settings);
    cluster.start(name);
    cluster.open(name, GROUP, members);
  }

  @Override
  void kill(String name) {
    cluster.stop(name);
  }

  @Override
  ReplicaServer server(String name) {
    return cluster.server(name);
  }

  @Override
  List<PeerSpec> peers(List<String> names) {
    return cluster.groupSpec(GROUP, names).peers();
  }

  @Override
  void await(BooleanSupplier condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(20))
        .until(condition::getAsBoolean);
  }
}
