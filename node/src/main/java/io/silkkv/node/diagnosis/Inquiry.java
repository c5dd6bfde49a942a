package io.silkkv.node.diagnosis;

import io.silkkv.router.CallFailures;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Asks all nodes about a stretch of time, for {@code silkkv why} and the console alike. A long
 * stretch is first read coarsely, and then its worst parts in detail, so memory does not grow with
 * its length. All times are by this process's clock. Blocks; for one thread.
 */
public final class Inquiry {
  /** Of a report; the rest are counted. */
  public static final int MOST_PERIODS = 20;

  /** Asked of one node at a time. */
  private static final int INTERVALS = 600;

  /** Beyond a period's end: for the events and the delays that are recorded after it. */
  private static final long AFTER_MILLIS = 10_000;

  private static final long BEFORE_MILLIS = LoadRules.BEFORE_MILLIS + 10_000;

  /** Below this, a difference between two clocks cannot be told from the time of a call. */
  private static final long CLOCK_MILLIS = 2_000;

  /** Where recordings come from. */
  @FunctionalInterface
  public interface Source {
    /** Completes within seconds. */
    CompletableFuture<Answer> recording(String nodeId, GetRecordingRequest request);
  }

  /**
   * A node's recording.
   *
   * @param askedMillis this process's time when the node took the request, as well as is known
   */
  public record Answer(Recording recording, long askedMillis) {}

  private final List<String> nodes;
  private final Source source;
  private final InstantSource clock;
  private final boolean withKeys;

  /** By node. One that has failed is not asked again. */
  private final Map<String, Throwable> failures = new TreeMap<>();

  private final Map<String, String> gaps = new TreeMap<>();
  private final Map<String, Long> offsets = new TreeMap<>();

  /**
   * @param withKeys whether to keep the keys that the nodes show
   */
  public Inquiry(Collection<String> nodes, Source source, InstantSource clock, boolean withKeys) {
    this.nodes = List.copyOf(nodes);
    this.source = source;
    this.clock = clock;
    this.withKeys = withKeys;
  }

  /** The slow periods that overlap a stretch of time, with their causes. */
  public WhyReport why(long fromMillis, long toMillis) {
    Map<String, Recording> overview = readAround(fromMillis, toMillis);
    List<SlowPeriod> periods = new ArrayList<>();
    int unexamined = 0;
    if (isDetailed(fromMillis, toMillis)) {
      periods.addAll(Diagnosis.slowPeriods(overview));
    } else {
      List<Stretch> suspect = new ArrayList<>(Stretch.find(overview, Symptoms::areSuspect));
      suspect.sort(Comparator.comparingDouble(Stretch::cost).reversed());
      unexamined = Math.max(0, suspect.size() - MOST_PERIODS);
      suspect.stream().limit(MOST_PERIODS).forEach(each -> examine(each, periods));
      if (suspect.isEmpty()) {
        periods.addAll(Diagnosis.slowPeriods(overview));
      }
    }
    periods.removeIf(each -> !overlaps(each, fromMillis, toMillis));
    periods.sort(Comparator.comparingLong(Inquiry::harm).reversed());
    Past past = new Past(overview);
    List<Interval> all =
        past.nodes().stream()
            .flatMap(node -> past.during(node, fromMillis, toMillis).stream())
            .toList();
    return WhyReport.newBuilder()
        .setFromMillis(fromMillis)
        .setToMillis(toMillis)
        .addAllPeriods(
            periods.stream()
                .limit(MOST_PERIODS)
                .sorted(Comparator.comparingLong(SlowPeriod::getFromMillis))
                .toList())
        .setOmittedPeriods(unexamined + Math.max(0, periods.size() - MOST_PERIODS))
        .setCalls(Math.round(all.stream().mapToDouble(Intervals::calls).sum()))
        .addAllBusiest(Intervals.hottest(all.stream().flatMap(i -> i.getBusiestList().stream())))
        .setKeysShown(overview.values().stream().anyMatch(Recording::getKeysShown))
        .addAllNotes(notes())
        .build();
  }

  /** Adds the periods of a stretch. The margins of its neighbours may have shown some already. */
  private void examine(Stretch stretch, List<SlowPeriod> periods) {
    for (SlowPeriod found :
        Diagnosis.slowPeriods(readAround(stretch.fromMillis(), stretch.toMillis()))) {
      if (overlaps(found, stretch.fromMillis(), stretch.toMillis())
          && periods.stream()
              .noneMatch(p -> overlaps(p, found.getFromMillis(), found.getToMillis()))) {
        periods.add(found);
      }
    }
  }

  private static long harm(SlowPeriod period) {
    return period.getSlowCalls()
        + period.getRefusedCalls()
        + (period.getContendedCount() > 0 ? period.getContended(0).getCount() : 0);
  }

  private static boolean overlaps(SlowPeriod period, long fromMillis, long toMillis) {
    return period.getToMillis() >= fromMillis && period.getFromMillis() <= toMillis;
  }

  private static boolean isDetailed(long fromMillis, long toMillis) {
    return toMillis - fromMillis + BEFORE_MILLIS + AFTER_MILLIS
        <= INTERVALS * Intervals.PERIOD.toMillis();
  }

  private Map<String, Recording> readAround(long fromMillis, long toMillis) {
    return read(
        fromMillis - BEFORE_MILLIS,
        toMillis + AFTER_MILLIS,
        GetRecordingRequest.newBuilder().setMostIntervals(INTERVALS));
  }

  /** The slowest calls of all nodes in a stretch of time, in the order of time. */
  public List<SlowCallLine> slowest(long fromMillis, long toMillis, int calls) {
    return slowest(
        read(fromMillis, toMillis, GetRecordingRequest.newBuilder().setMostSlowCalls(calls)),
        calls);
  }

  /** The same of recordings that have been read. */
  public static List<SlowCallLine> slowest(Map<String, Recording> recordings, int calls) {
    return recordings.entrySet().stream()
        .flatMap(
            node ->
                node.getValue().getSlowCallsList().stream()
                    .map(call -> call.toBuilder().setNodeId(node.getKey()).build()))
        .sorted(Comparator.comparingLong(SlowCallLine::getTotalMicros).reversed())
        .limit(calls)
        .sorted(Comparator.comparingLong(SlowCallLine::getUnixMillis))
        .toList();
  }

  /**
   * The recordings of the nodes that answer, by node.
   *
   * @param wanted without its times
   */
  public Map<String, Recording> read(
      long fromMillis, long toMillis, GetRecordingRequest.Builder wanted) {
    Map<String, CompletableFuture<Answer>> answers = new TreeMap<>();
    for (String node : nodes) {
      if (!failures.containsKey(node)) {
        long now = clock.millis();
        wanted.setFromMillisAgo(now - fromMillis).setToMillisAgo(now - toMillis);
        answers.put(node, source.recording(node, wanted.build()));
      }
    }
    Map<String, Recording> recordings = new TreeMap<>();
    answers.forEach(
        (node, answer) -> {
          try {
            recordings.put(node, onOwnClock(node, answer.join(), fromMillis, toMillis));
          } catch (CompletionException e) {
            failures.put(node, e.getCause() == null ? e : e.getCause());
          }
        });
    return recordings;
  }

  private Recording onOwnClock(String node, Answer answer, long fromMillis, long toMillis) {
    Recording given = withKeys ? answer.recording() : KeyMask.masked(answer.recording());
    long offset = answer.askedMillis() - given.getNowMillis();
    offsets.put(node, offset);
    if (!given.getGaps().isEmpty()) {
      gaps.put(node, given.getGaps());
    }
    Recording.Builder shifted = given.toBuilder().setNowMillis(answer.askedMillis());
    shifted.getIntervalsBuilderList().forEach(i -> i.setEndMillis(i.getEndMillis() + offset));
    shifted.getEventsBuilderList().forEach(e -> e.setUnixMillis(e.getUnixMillis() + offset));
    // An older release sends all that it has.
    List<SlowCallLine> calls =
        given.getSlowCallsList().stream()
            .map(call -> call.toBuilder().setUnixMillis(call.getUnixMillis() + offset).build())
            .filter(call -> call.getUnixMillis() >= fromMillis && call.getUnixMillis() <= toMillis)
            .toList();
    return shifted.clearSlowCalls().addAllSlowCalls(calls).build();
  }

  /** Why nodes have not answered so far, by node. */
  public Map<String, Throwable> failures() {
    return new TreeMap<>(failures);
  }

  /** What the answers so far have lacked, for people. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    failures.forEach(
        (node, failure) ->
            notes.add(
                "node "
                    + node
                    + " does not answer ("
                    + CallFailures.describe(failure)
                    + "), so its recording is missing"));
    gaps.forEach((node, gap) -> notes.add("node " + node + ": " + gap));
    offsets.forEach(
        (node, offset) -> {
          if (Math.abs(offset) >= CLOCK_MILLIS) {
            notes.add(
                "the clock of node "
                    + node
                    + " is "
                    + Math.abs(offset) / 1000
                    + (offset > 0 ? " s behind" : " s ahead")
                    + "; its times are corrected");
          }
        });
    return notes;
  }
}
