package io.silkkv.testkit;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.testkit.cluster.FaultyCluster;
import io.silkkv.testkit.cluster.Permission;
import io.silkkv.testkit.cluster.SilkKvCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
@Needs(Tool.CONTAINERS)
class SilkKvClusterIT extends FaultyClusterContract {
  @Override
  FaultyCluster create() throws Exception {
    return new SilkKvCluster(SilkKvContainerIT.image())
        .withContainers((node, box) -> box.withEnv("SILKKV_JAVA_OPTS", "-XX:TieredStopAtLevel=1"))
        .withLinkFaults()
        .withUser("shop", Permission.READWRITE, "orders/")
        .withUser("shop", Permission.READ, "catalog/");
  }

  @Test
  @Tag("soak")
  @Override
  void writesGoOnThroughEachFaultOfTheLeader() {
    super.writesGoOnThroughEachFaultOfTheLeader();
  }

  @Test
  @Tag("soak")
  @Override
  void twoFaultsAreAnOutage() {
    super.twoFaultsAreAnOutage();
  }
}
