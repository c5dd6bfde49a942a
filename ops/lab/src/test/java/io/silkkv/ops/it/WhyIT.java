package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.device.Leftovers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes under load meet each cause of slow calls, are killed and restarted, and are then
 * asked. The bundle stays in {@code target/why}, with the times of the incidents. Long tests run
 * one at a time; a test beside this one would be a cause of its own.
 */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
@Timeout(900)
class WhyIT {
  private static final Path KEPT = Path.of("target", "why");

  /** A call that took its client less than this was not slow at a node. */
  private static final long QUICK_MILLIS = 50;

  @Test
  void eachCauseIsNamedOnItsNodeAfterAllWereKilled(@TempDir Path dir) throws Exception {
    try (Leftovers leftovers = new Leftovers(message -> Assertions.fail(message))) {
      Incidents incidents = new Incidents(dir, leftovers);
      List<Incidents.Incident> all = incidents.play();
      TestCluster cluster = incidents.cluster();
      cluster.killAll();
      cluster.restartAll();

      checkBundle(cluster, all);
      String text = Invocation.silkkv("why", "--last", "1h", cluster).out();
      SoftAssertions softly = new SoftAssertions();
      for (Incidents.Incident incident : all) {
        check(incident, periodsDuring(incident, cluster), softly, text);
      }
      softly.assertAll();
      assertThat(text).contains("Hot key on", '"' + Incidents.HOT_KEY + '"');
      checkSlowCalls(cluster);

      cluster.node("n3").kill();
      Invocation.silkkv("why", cluster).ends(0, "node n3 does not answer");
    }
  }

  private static void check(
      Incidents.Incident incident, List<JsonObject> periods, SoftAssertions softly, String text) {
    if (incident.cause().isEmpty()) {
      // A busy test machine may have made calls slow by itself.
      softly
          .assertThat(periods.isEmpty() || incident.slowestMillis() >= QUICK_MILLIS)
          .as(text)
          .isTrue();
      return;
    }
    String named =
        periods.stream()
            .max(Comparator.comparingLong(period -> overlap(period, incident)))
            .map(period -> period.getAsJsonArray("causes").get(0).getAsJsonObject())
            .map(first -> first.get("cause").getAsString() + " " + first.get("node").getAsString())
            .orElse("nothing");
    softly
        .assertThat(named)
        .as("%s in%n%s", incident, text)
        .startsWith(incident.cause() + " " + incident.node());
  }

  private static List<JsonObject> periodsDuring(Incidents.Incident incident, TestCluster cluster) {
    Instant middle = Instant.ofEpochMilli((incident.fromMillis() + incident.toMillis()) / 2);
    return list(Invocation.silkkv("why", "--at", middle, "--json", cluster), "periods").stream()
        .filter(period -> overlap(period, incident) > 0)
        .toList();
  }

  private static long overlap(JsonObject period, Incidents.Incident incident) {
    return Math.min(millis(period, "to"), incident.toMillis())
        - Math.max(millis(period, "from"), incident.fromMillis());
  }

  private static long millis(JsonObject period, String field) {
    return Instant.parse(period.get(field).getAsString()).toEpochMilli();
  }

  private static List<JsonObject> list(Invocation command, String field) {
    command.ends(0, field);
    JsonObject document = JsonParser.parseString(command.out()).getAsJsonObject();
    return document.getAsJsonArray(field).asList().stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  private static void checkSlowCalls(TestCluster cluster) {
    List<JsonObject> calls =
        list(Invocation.silkkv("slow", "--limit", 2000, "--json", cluster), "calls");
    assertThat(calls)
        .anyMatch(call ->
            call.toString().contains("\"trace\":\"" + Incidents.TRACE_ID)
                && call.get("client").getAsString().startsWith("127.0.0.")
                && call.has("shard"));
    assertThat(calls.toString()).contains("\"leader\":", "\"cpu\":", "\"gc\":", "\"log_sync\":");
    Invocation.silkkv("slow", cluster).ends(0, "MOSTLY");
  }

  private static void checkBundle(TestCluster cluster, List<Incidents.Incident> all)
      throws IOException {
    Path file = Files.createDirectories(KEPT).resolve("bundle.zip");
    Files.deleteIfExists(file);
    Files.write(KEPT.resolve("incidents.txt"), all.stream().map(Object::toString).toList());
    Invocation.silkkv("why", "--bundle", file, cluster).ends(0, "wrote");
    Invocation.silkkv("why", "--bundle", file, cluster).ends(2, "exists");
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(zip.stream().map(ZipEntry::getName))
          .contains("why.txt", "why.json", "status.json", "node-n1/settings.txt")
          .anyMatch(name -> name.startsWith("node-n3/recording-"));
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String content =
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
        assertThat(content.contains(Incidents.VALUE)).as(entry.getName()).isFalse();
      }
    }
  }
}
