package io.silkkv.ops.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
@Needs(Tool.PROMETHEUS)
class AlertRulesIT {
  @Test
  void lastingFaultsAlertWithNodeAndReason() throws Exception {
    assertPasses("alerts-test.yaml");
  }

  @Test
  void stoppedBackupsAlertUntilTheyAreSilenced() throws Exception {
    assertPasses("backup-alerts-test.yaml");
  }

  @Test
  void otherClustersAndProgramsNeitherSilenceNorRaiseAlerts() throws Exception {
    assertPasses("shared-alerts-test.yaml");
  }

  private static void assertPasses(String file) throws Exception {
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", "src/test/resources/" + file)
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);

    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
