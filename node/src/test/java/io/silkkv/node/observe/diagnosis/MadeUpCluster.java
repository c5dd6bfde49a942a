package io.silkkv.node.observe.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.silkkv.v1.Finding;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Made-up recordings of a leader a and its followers b and c, for what real ones rarely show. */
abstract class MadeUpCluster {
  static final long NOW = 1_700_000_000_000L;
  static final long HOUR = Duration.ofHours(1).toMillis();
  static final long INCIDENT = NOW - 120_000;
  static final List<String> NODES = List.of("a", "b", "c");

  private static final long PERIOD = Intervals.PERIOD.toMillis();
  private static final long FOUNDED = NOW - 30 * HOUR;
  private static final Interval CALM =
      parse("millis: 2000 writes: 200 cpu_used: 0.1 cpu_limit: 4 cpu_wait: 0 gc: 0 fsync: 0.002");

  final Map<String, Long> clocksAhead = new HashMap<>();

  /** Those that cannot be asked. */
  final Set<String> down = new HashSet<>();

  ClusterMembers members = new ClusterMembers(NODES, List.of(NODES), Map.of("b", "kv_b:7400"));

  private final Map<String, Map<Long, Interval>> unusual = new HashMap<>();
  private final Map<String, RangeSet<Long>> unrecorded = new HashMap<>();
  private final Map<String, NavigableSet<Long>> starts = new HashMap<>();

  private static Interval parse(String text) {
    try {
      return TextFormat.parse(text, Interval.class);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  /** All calls take 300 ms. */
  static String slowIn(String stage) {
    return "slow_calls: 200 slowest: 0.4 slow_seconds {key: 'batch' value: 40} slow_seconds {key: '"
        + stage
        + "' value: 80} ";
  }

  /** For ten seconds from a time. */
  void has(String node, long fromMillis, String statistics) {
    has(node, fromMillis, fromMillis + 10_000, statistics);
  }

  void has(String node, long fromMillis, long toMillis, String statistics) {
    for (long end = fromMillis + PERIOD; end <= toMillis; end += PERIOD) {
      unusual.computeIfAbsent(node, first -> new HashMap<>()).put(end, parse(statistics));
    }
  }

  void lacksRecords(String node, long fromMillis, long toMillis) {
    unrecorded(node).add(Range.openClosed(fromMillis, toMillis));
  }

  void wasDown(String node, long fromMillis, long toMillis) {
    lacksRecords(node, fromMillis, toMillis);
    starts(node).add(toMillis);
  }

  private RangeSet<Long> unrecorded(String node) {
    return unrecorded.computeIfAbsent(node, first -> TreeRangeSet.create());
  }

  private NavigableSet<Long> starts(String node) {
    return starts.computeIfAbsent(node, first -> new TreeSet<>(Set.of(FOUNDED)));
  }

  private CompletableFuture<Inquiry.Answer> answer(String node, GetRecordingRequest request) {
    if (down.contains(node)) {
      return CompletableFuture.failedFuture(
          Status.UNAVAILABLE.withDescription("gone").asException());
    }
    long ahead = clocksAhead.getOrDefault(node, 0L);
    long from = NOW - request.getFromMillisAgo();
    long to = NOW - request.getToMillisAgo();
    long width = Math.max(1, (to - from) / request.getMostIntervals());
    Map<Long, List<Interval>> buckets = new TreeMap<>();
    for (long end = Math.max(FOUNDED, from - 1) / PERIOD * PERIOD + PERIOD;
        end <= Math.min(NOW, to);
        end += PERIOD) {
      if (!unrecorded(node).contains(end)) {
        buckets
            .computeIfAbsent((end - from) / width, first -> new ArrayList<>())
            .add(
                CALM.toBuilder()
                    .setUptimeMillis(end - starts(node).headSet(end).last())
                    .mergeFrom(unusual.getOrDefault(node, Map.of()).getOrDefault(end, CALM))
                    .setEndMillis(end + ahead)
                    .build());
      }
    }
    Recording.Builder recording =
        Recording.newBuilder().setNowMillis(NOW + ahead).setKeysShown(true);
    buckets.values().forEach(parts -> recording.addIntervals(Intervals.merge(parts)));
    return CompletableFuture.completedFuture(new Inquiry.Answer(recording.build(), NOW));
  }

  Inquiry inquiry(boolean withKeys) {
    return new Inquiry(
        members, this::answer, InstantSource.fixed(Instant.ofEpochMilli(NOW)), withKeys);
  }

  WhyReport why(long millis, boolean withKeys) {
    return inquiry(withKeys).why(NOW - millis, NOW);
  }

  /** The only one of the last ten minutes. */
  SlowPeriod period() {
    List<SlowPeriod> periods = why(HOUR / 6, true).getPeriodsList();
    assertThat(periods).hasSize(1);
    return periods.get(0);
  }

  String firstCause() {
    Finding first = period().getCauses(0);
    return first.getCause() + " " + String.join(" ", first.getNodeIdsList());
  }
}
