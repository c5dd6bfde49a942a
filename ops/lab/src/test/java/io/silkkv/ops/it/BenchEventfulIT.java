package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.silkkv.ops.bench.eventful.EventKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every default event under a small load; its latencies decide nothing. */
@Tag("soak")
class BenchEventfulIT {
  @TempDir private Path dir;

  @Test
  void everyEventHappensAndFailsNoCall() throws Exception {
    Path json = dir.resolve("out.json");
    Process process =
        TestCluster.launcher()
            .command(
                List.of(
                    "bench",
                    "cluster",
                    "--workload=eventful",
                    "--rounds=1",
                    "--reruns=0",
                    "--keys=2000",
                    "--bulk=4MiB",
                    "--rate=100",
                    "--seconds=1",
                    "--warm-up-seconds=1",
                    "--json=" + json,
                    "--html=" + dir.resolve("out.html")))
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
    assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(dir.resolve("err"))).isZero();
    JsonArray samples =
        JsonParser.parseString(Files.readString(json)).getAsJsonObject().getAsJsonArray("samples");
    assertThat(samples.asList())
        .extracting(sample -> sample.getAsJsonObject().get("event").getAsString())
        .containsExactlyElementsOf(
            EventKind.chosen(List.of()).stream().map(EventKind::optionName).toList());
    assertThat(dir.resolve("out.html")).content().contains("range-delete");
  }
}
