package io.silkkv.node.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Curve;
import io.silkkv.v1.Event;
import io.silkkv.v1.Finding;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.Vitals;
import io.silkkv.v1.WhyReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Made-up recordings of a leader a and its followers b and c, for what real ones rarely show. */
class InquiryTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long PERIOD = Intervals.PERIOD.toMillis();
  private static final long INCIDENT = NOW - 120_000;
  private static final List<String> NODES = List.of("a", "b", "c");

  private static final Interval CALM =
      parse(
          "millis: 2000 uptime_millis: 900000000 writes: 200 cpu_used: 0.1 cpu_limit: 4 cpu_wait: 0 gc: 0 fsync: 0.002");

  /** All of a's calls take 300 ms. */
  private static final String SLOW =
      "slow_calls: 200 slowest: 0.4 slow_seconds {key: 'batch' value: 40} ";

  private final Map<String, Map<Long, Interval>> unusual = new HashMap<>();
  private final Map<String, Long> clocksAhead = new HashMap<>();
  private final Set<String> down = new HashSet<>();

  private static Interval parse(String text) {
    try {
      return TextFormat.parse(text, Interval.class);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private static String slowIn(String stage) {
    return SLOW + "slow_seconds {key: '" + stage + "' value: 80} ";
  }

  /** For ten seconds from a time. */
  private void has(String node, long fromMillis, String figures) {
    for (long end = fromMillis + PERIOD; end <= fromMillis + 10_000; end += PERIOD) {
      unusual.computeIfAbsent(node, first -> new HashMap<>()).put(end, parse(figures));
    }
  }

  private CompletableFuture<Inquiry.Answer> answer(String node, GetRecordingRequest request) {
    if (down.contains(node)) {
      return CompletableFuture.failedFuture(
          Status.UNAVAILABLE.withDescription("gone").asException());
    }
    long ahead = clocksAhead.getOrDefault(node, 0L);
    Recording.Builder recording =
        Recording.newBuilder().setNowMillis(NOW + ahead).setKeysShown(true);
    long span = request.getFromMillisAgo() - request.getToMillisAgo();
    long merged = Math.max(1, span / request.getMostIntervals() / PERIOD);
    List<Interval> parts = new ArrayList<>();
    long last = Math.min(NOW, NOW - request.getToMillisAgo());
    for (long end = (NOW - request.getFromMillisAgo()) / PERIOD * PERIOD;
        end <= last;
        end += PERIOD) {
      Interval changed = unusual.getOrDefault(node, Map.of()).getOrDefault(end, CALM);
      parts.add(CALM.toBuilder().mergeFrom(changed).setEndMillis(end + ahead).build());
      if (parts.size() == merged) {
        recording.addIntervals(Intervals.merge(parts));
        parts.clear();
      }
    }
    return CompletableFuture.completedFuture(new Inquiry.Answer(recording.build(), NOW));
  }

  private WhyReport why(long millis, boolean withKeys) {
    InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(NOW));
    return new Inquiry(NODES, this::answer, clock, withKeys).why(NOW - millis, NOW);
  }

  private String firstCause() {
    List<SlowPeriod> periods = why(HOUR / 6, true).getPeriodsList();
    assertThat(periods).hasSize(1);
    Finding first = periods.get(0).getCauses(0);
    return first.getCause() + " " + first.getNodeId();
  }

  @Test
  void aFollowersDiskIsBlamedOnlyForCallsThatWaitedForIt() {
    has("b", INCIDENT, "fsync: 0.25");
    has("a", INCIDENT, slowIn("replication"));
    assertThat(firstCause()).isEqualTo("SLOW_DISK b");

    has("a", INCIDENT, slowIn("gc") + "longest_gc: 0.2");
    assertThat(firstCause()).isEqualTo("GARBAGE_COLLECTION a");
  }

  @Test
  void aDiskThatCompactionsUseUpIsNotAtFault() {
    has("a", INCIDENT, slowIn("log_sync") + "fsync: 0.2 background_rate: 9e7 client_rate: 1e6");
    assertThat(firstCause()).isEqualTo("COMPACTION a");

    has("a", INCIDENT, slowIn("log_sync") + "fsync: 0.2 background_rate: 9e7 copy_rate: 8e7");
    assertThat(firstCause()).isEqualTo("SPLIT_OR_MOVE a");
  }

  @Test
  void aQuotaThatWasCutIsNoOverloadThoughCallsAreShed() {
    String starved = slowIn("cpu") + "cpu_wait: 0.8 longest_cpu_wait: 0.09 shed: 50 overloaded: 1 ";
    has("a", INCIDENT, starved + "cpu_used: 0.05 cpu_limit: 0.05");
    assertThat(firstCause()).isEqualTo("LACK_OF_CPU a");

    has("a", INCIDENT, starved + "cpu_used: 3.9 writes: 9000");
    assertThat(firstCause()).isEqualTo("OVERLOAD a");
  }

  @Test
  void aSlowAnswerOfANodeThatIsDownNowIsNoProofOfASlowNetwork() {
    has("a", INCIDENT, slowIn("replication") + "round_trips {key: 'b' value: 0.2}");
    assertThat(firstCause()).isEqualTo("NETWORK a");

    down.add("b");
    assertThat(firstCause()).isEqualTo("UNDECIDED a");
    assertThat(why(HOUR, true).getNotesList())
        .singleElement()
        .asString()
        .contains("node b does not answer");
    assertThat(why(HOUR, true).getPeriods(0).getCauses(0).getEvidence())
        .contains("round trips 200 ms");
  }

  @Test
  void clocksThatDifferAreCorrected() {
    clocksAhead.putAll(Map.of("a", -HOUR, "b", 90_000L));
    has("b", INCIDENT, "fsync: 0.25");
    has("a", INCIDENT, slowIn("replication"));

    assertThat(firstCause()).isEqualTo("SLOW_DISK b");
    assertThat(why(HOUR, true).getPeriods(0).getFromMillis()).isEqualTo(INCIDENT);
    assertThat(why(HOUR, true).getNotes(0)).contains("node a is 3600 s behind");
  }

  @Test
  void pollingALockIsCalmAndFightingForAKeyIsNot() {
    has("a", INCIDENT, "contended {key: 'secret' count: 500}");
    assertThat(why(HOUR, true).getPeriodsList()).isEmpty();

    has("a", INCIDENT, "contended {key: 'secret' count: 500 changes: 100}");
    assertThat(firstCause()).isEqualTo("HOT_KEY a");
    assertThat(why(HOUR, true).toString()).contains("secret");
    assertThat(why(HOUR, false).toString()).contains("HOT_KEY").doesNotContain("secret");
  }

  @Test
  void aDayShowsItsWorstPeriodsToTheSecondAndCountsTheRest() {
    for (int i = 1; i <= Inquiry.MOST_PERIODS + 2; i++) {
      has("a", NOW - i * HOUR, "slow_calls: " + (100 - i) + " fsync: 0.3");
    }

    WhyReport day = why(24 * HOUR, true);

    assertThat(day.getPeriodsList())
        .hasSize(Inquiry.MOST_PERIODS)
        .allMatch(each -> each.getToMillis() - each.getFromMillis() == 10_000)
        .allMatch(each -> each.getCauses(0).getCause() == Cause.SLOW_DISK);
    assertThat(day.getPeriods(0).getFromMillis()).isEqualTo(NOW - Inquiry.MOST_PERIODS * HOUR);
    assertThat(day.getOmittedPeriods()).isEqualTo(2);
  }

  @Test
  void anOlderReleaseAnswersFromItsCurvesAndSlowLines() {
    Vitals.Builder vitals = Vitals.newBuilder();
    vitals.getStatusBuilder().setUptimeMillis(HOUR);
    vitals
        .putCurves("reads", Curve.newBuilder().addAllValues(List.of(0f, 0f, 0f)).build())
        .putCurves("writes", Curve.newBuilder().addAllValues(List.of(90f, 90f, 90f)).build())
        .putCurves(
            "write_p99", Curve.newBuilder().addAllValues(List.of(0.01f, 0.3f, 0.01f)).build())
        .addSlowCalls(
            "time="
                + Instant.ofEpochMilli(NOW - 4_000)
                + " call=write total_ms=320 gc_ms=300 other_ms=20");

    var periods = Diagnosis.slowPeriods(Map.of("a", OlderRelease.recording(vitals.build(), NOW)));

    assertThat(periods)
        .singleElement()
        .extracting(each -> each.getCauses(0).getCause())
        .isEqualTo(Cause.GARBAGE_COLLECTION);
  }

  @Test
  void eventsAloneTellOfLeaderChanges() {
    List<Event> events = new ArrayList<>();
    for (String leader : List.of("a", "b")) {
      Event.Builder event =
          Event.newBuilder().setKind("leader_changed").setShardId(2).setUnixMillis(INCIDENT);
      event.addDetailsBuilder().setName("leader").setValue(leader);
      events.add(event.build());
    }

    var periods = Diagnosis.slowPeriods(Map.of("c", OlderRelease.recording(events, NOW)));

    assertThat(periods)
        .singleElement()
        .extracting(each -> each.getCauses(0).getNodeId())
        .isEqualTo("a");
  }
}
