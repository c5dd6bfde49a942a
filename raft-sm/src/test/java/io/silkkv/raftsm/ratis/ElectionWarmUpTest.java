package io.silkkv.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.HostCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ElectionWarmUpTest {
  @TempDir Path directory;

  @Test
  void aRehearsalReachesAllPeersAndChangesNothing() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      RaftServer follower = cluster.host(cluster.others(leader).get(0)).server();
      RaftServer.Division division = cluster.division(follower.getId().toString());
      long term = division.getInfo().getCurrentTerm();
      // In its first second a voter refuses everybody.
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> new ElectionWarmUp(follower).run(division) == 2);
      assertThat(division.getInfo().getCurrentTerm()).isEqualTo(term);
      assertThat(cluster.awaitLeader()).isEqualTo(leader);
    }
    for (String name : ElectionWarmUp.CLASSES) {
      assertThat(Class.forName(name)).as("a class of the rehearsal").isNotNull();
    }
  }
}
