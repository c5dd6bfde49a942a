package io.silkkv.raftsm;

import static org.awaitility.Awaitility.await;

import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class MixedElectionTimeoutsTest {
  private static final RaftSettings PATIENT =
      TestSettings.withElectionTimeouts(
          RaftSettings.defaults(), Duration.ofSeconds(60), Duration.ofSeconds(120));

  @Test
  void aLeaseDoesNotOutlastTheVotersPromises(@TempDir Path directory) throws IOException {
    try (HostCluster cluster =
        new HostCluster(directory, name -> name.equals("n1") ? PATIENT : HostCluster.fast())) {
      ReadGate gate = cluster.startAll().gate("n1");
      gate.leaseWhile(() -> true);
      await()
          .ignoreExceptions()
          .until(() ->
              cluster.transfer(cluster.awaitLeader(), "n1").isSuccess()
                  && gate.confirm(Runnable::run).join() == ReadGate.Outcome.CONFIRMED
                  && gate.leaseHeld());

      cluster.others("n1").forEach(cluster::stop);

      await().atMost(PATIENT.lease().dividedBy(4)).until(() -> !gate.leaseHeld());
    }
  }
}
