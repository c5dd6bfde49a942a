package io.silkkv.raftsm;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

class ModelContractTest extends ConsensusContract {
  @RegisterExtension final Seeded seeded = new Seeded();

  private ModelCluster cluster;

  @BeforeEach
  void prepare() {
    cluster = new ModelCluster(seeded.seed());
  }

  @Override
  void launch(String name, List<String> members, RaftSettings settings) throws IOException {
    var _ = cluster.launch(name, settings).open(new GroupSpec(new UUID(1, GROUP), peers(members)));
  }

  @Override
  void kill(String name) {
    cluster.host(name).kill();
  }

  @Override
  void stallDisk(String name, boolean stalled) {
    cluster.host(name).stallLogs(stalled ? Duration.ofDays(1) : Duration.ZERO);
  }

  @Override
  ReplicaServer server(String name) {
    return cluster.server(name);
  }

  @Override
  List<PeerSpec> peers(List<String> names) {
    return ModelCluster.peers(names);
  }

  @Override
  void await(BooleanSupplier condition) {
    var _ = cluster.await(condition);
  }
}
