package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One transfer of leadership under a small load; whether its limit is kept decides nothing. */
@Tag("soak")
class BenchAvailabilityIT {
  @TempDir private Path dir;

  @Test
  void aTransferIsMeasuredAndReported() throws Exception {
    Path json = dir.resolve("out.json");
    Path html = dir.resolve("out.html");
    Process process =
        TestCluster.launcher()
            .command(
                List.of(
                    "bench",
                    "availability",
                    "--transfers=1",
                    "--kills=0",
                    "--restarts=0",
                    "--returns=0",
                    "--inflight=4",
                    "--warm-up-seconds=1",
                    "--calm-seconds=0.1",
                    "--json=" + json,
                    "--html=" + html))
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
    assertThat(process.waitFor(4, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(dir.resolve("err"))).isIn(0, 1);
    JsonObject report = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
    JsonObject silence = report.getAsJsonArray("findings").get(0).getAsJsonObject();
    assertThat(silence.get("step").getAsString()).isEqualTo("transfer");
    assertThat(silence.get("value").getAsDouble()).isPositive();
    assertThat(dir.resolve("out")).content().contains("transfer").contains("limits kept");
    assertThat(html).content().contains("<html").contains("transfer");
  }
}
