package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.raftsm.HostCluster;
import java.nio.file.Path;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class AppenderTest {
  @Test
  void anAppenderOffersNoCheckpointInALaterTerm(@TempDir Path directory) throws Exception {
    try (HostCluster hosts = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = hosts.awaitLeader();
      Appender appender = hosts.host(leader).transport().appenders().iterator().next();
      DivisionInfo info = hosts.division(leader).getInfo();
      long term = info.getCurrentTerm();
      TermIndex first = TermIndex.valueOf(term, 0);
      assertThat(appender.newInstallSnapshotNotificationRequest(first).getLeaderTerm())
          .isEqualTo(term);

      hosts.transfer(leader, hosts.others(leader).getFirst());
      await().until(() -> info.getCurrentTerm() > term);

      assertThatThrownBy(() -> appender.newInstallSnapshotNotificationRequest(first))
          .hasMessageContaining("term " + term + " is over");
    }
  }
}
