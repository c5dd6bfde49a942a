package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.client.KvClient;
import io.silkkv.v1.Interval;
import io.silkkv.v1.RecordedInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What nodes record since release 0.3.0: calls, a busy key, and a slow call with its trace id. It
 * leaves no key. Stored directories were written with it, so what it writes must not change.
 */
final class SampleRecording {
  private static final String BUSY_KEY = "recorded/busy";
  private static final String SLOW_KEY = "recorded/slow";
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final int READS = 2_000;

  private final TestCluster cluster;

  /** Holds the Unix time to ask about. */
  private final Path moment;

  SampleRecording(TestCluster cluster) {
    this.cluster = cluster;
    this.moment = cluster.local().directory().root().resolve("recorded.time");
  }

  void write() throws Exception {
    for (int i = 0; i < READS; i++) {
      cluster.client().get(BUSY_KEY);
    }
    writeSlowCall();
  }

  /** For a cluster that has not split yet. */
  void writeSlowCall() throws Exception {
    try (KvClient traced =
        KvClient.builder()
            .endpoints(cluster.local().spec().endpoints())
            .deadline(TestCluster.START_LIMIT)
            .traceIds(() -> TRACE)
            .build()) {
      Files.writeString(moment, Long.toString(Instant.now().getEpochSecond()));
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> {
            deleteWhileFollowersPause(traced);
            return !slowCalls().isEmpty();
          });
    }
  }

  private void deleteWhileFollowersPause(KvClient client) throws IOException {
    ProcessBuilder pause =
        new ProcessBuilder("sh", "-c", "kill -STOP $@; sleep 0.4; kill -CONT $@", "pause");
    for (String node : cluster.followers(TestCluster.DATA_SHARD)) {
      pause.command().add(Long.toString(cluster.node(node).pid()));
    }
    Process pausing = pause.start();
    while (pausing.isAlive()) {
      client.delete(SLOW_KEY);
    }
  }

  /** It asserts no cause: that is a verdict of today's rules, and not recorded. */
  void assertWhole() throws IOException {
    JsonObject report = ask("why");
    // The first reads may lie before the minute that it asks about.
    assertThat(report.get("calls").getAsLong()).isGreaterThan(READS / 2);
    assertThat(items(report, "busiestKeys").map(key -> key.get("key").getAsString()))
        .anyMatch(key -> key.contains(BUSY_KEY));
    assertHasSlowCall();
  }

  /** Since release 0.6.0, a node also records the calls whose work it did. */
  static void assertHasServedCalls(Path root) throws IOException {
    List<Interval> intervals = new ArrayList<>();
    for (String node : List.of("n1", "n2", "n3")) {
      try (Stream<Path> files = Files.list(root.resolve(node).resolve("data/diagnostics"))) {
        for (Path file : files.toList()) {
          intervals.addAll(intervals(ByteBuffer.wrap(Files.readAllBytes(file))));
        }
      }
    }
    assertThat(intervals)
        .anyMatch(interval -> interval.getServedReads() > 0, "has served reads")
        .anyMatch(interval -> interval.getServedWrites() > 0, "has served writes");
  }

  /** Each record begins with a magic number, its length and a checksum. */
  private static List<Interval> intervals(ByteBuffer file) throws IOException {
    List<Interval> intervals = new ArrayList<>();
    int head = 3 * Integer.BYTES;
    for (int at = 0, length; at < file.limit(); at += head + length) {
      length = file.getInt(at + Integer.BYTES);
      intervals.add(RecordedInterval.parseFrom(file.slice(at + head, length)).getInterval());
    }
    return intervals;
  }

  void assertHasSlowCall() throws IOException {
    assertThat(ask("why").get("calls").getAsLong()).isPositive();
    assertThat(slowCalls())
        .anySatisfy(call -> {
          assertThat(call.get("key").getAsString()).contains(SLOW_KEY);
          assertThat(call.get("millis").getAsDouble()).isGreaterThanOrEqualTo(100);
          assertThat(call.getAsJsonObject("stageMillis").keySet()).isNotEmpty();
        });
  }

  private List<JsonObject> slowCalls() throws IOException {
    return items(ask("slow", "--limit=2000"), "calls")
        .filter(call -> call.has("trace") && call.get("trace").getAsString().equals(TRACE))
        .toList();
  }

  private JsonObject ask(String... command) throws IOException {
    Stream<Object> options =
        Stream.of("--json", "--at=" + Files.readString(moment), "--deadline=60", cluster);
    Invocation answer = silkkv(Stream.concat(Stream.of(command), options).toArray());
    answer.ends(0, "");
    return JsonParser.parseString(answer.out()).getAsJsonObject();
  }

  private static Stream<JsonObject> items(JsonObject parent, String name) {
    return parent.getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject);
  }
}
