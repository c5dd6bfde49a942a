package io.silkkv.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/**
 * What needs no container engine. {@code SilkKvClusterIT} and {@code FailoverTest} have the rest.
 */
class SilkKvClusterTest {
  @Test
  void mistakesAreNamed() {
    try (SilkKvCluster cluster = new SilkKvCluster("silkkv:latest")) {
      assertThatThrownBy(() -> cluster.withNodes(0)).hasMessageContaining("1 to 100 nodes");
      assertThatThrownBy(() -> cluster.pause("n4")).hasMessageContaining("one of [n1, n2, n3]");
      assertThatThrownBy(() -> cluster.withUser("a b", Permission.READ, ""))
          .hasMessageContaining("'a b' cannot name a user");
      assertThatThrownBy(() -> cluster.withUser("root", Permission.READ, ""))
          .hasMessageContaining("built in");
      assertThatThrownBy(cluster::killLeader).hasMessageContaining("call start()");
    }
  }
}
