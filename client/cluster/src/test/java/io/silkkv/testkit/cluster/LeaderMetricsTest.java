package io.silkkv.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaderMetricsTest {
  @Test
  void theNodeWithTheMostDataShardsIsTheLeader() {
    assertThat(LeaderMetrics.ofMostShards(Map.of("n1", leading(1, 2), "n2", leading(3, 4))))
        .contains("n2");
  }

  @Test
  void thereIsNoneDuringAnElection() {
    assertThat(LeaderMetrics.ofMostShards(Map.of("n1", leading(1), "n2", ""))).isEmpty();
    assertThat(LeaderMetrics.ofMostShards(Map.of("n1", leading(2), "n2", leading(2)))).isEmpty();
  }

  private static String leading(Integer... shards) {
    StringBuilder page = new StringBuilder();
    for (int shard = 1; shard <= 4; shard++) {
      int leads = List.of(shards).contains(shard) ? 1 : 0;
      page.append(role("leader", shard, leads)).append(role("follower", shard, 1 - leads));
    }
    return page.toString();
  }

  private static String role(String role, int shard, int value) {
    return "silkkv_replica_role{role=\"" + role + "\",shard=\"" + shard + "\"} " + value + ".0\n";
  }
}
