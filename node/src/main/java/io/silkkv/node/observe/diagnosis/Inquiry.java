package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.router.CallFailures;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Event;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks all nodes about a period of time, for {@code silkkv why} and the console alike. A long
 * stretch is first read coarsely, and then its worst parts in detail, so memory does not grow with
 * its length. All times are by this process's clock. Blocks; for one thread.
 */
public final class Inquiry {
  /** Of a report; the rest are counted. */
  public static final int MAX_PERIODS = 20;

  /** Asked of one node at a time. */
  static final int INTERVALS = 600;

  /** Of a report, the longest. */
  private static final int MAX_ABSENCES = 100;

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

  private final ClusterMembers members;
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
  public Inquiry(ClusterMembers members, Source source, InstantSource clock, boolean withKeys) {
    this.members = members;
    this.source = source;
    this.clock = clock;
    this.withKeys = withKeys;
  }

  /** The outages and slow periods that overlap a period of time, with their causes. */
  public WhyReport why(long fromMillis, long toMillis) {
    Range<Long> asked = Range.closedOpen(fromMillis, toMillis);
    Range<Long> around = around(asked);
    Map<String, Recording> overview = intervals(members.nodes(), around);
    RecordedPast past = new RecordedPast(overview);
    List<Absence> holes = holes(overview, around);
    Absences absences = new Absences(holes, past, around);
    List<Outage> outages = Outage.find(members, absences, past);
    List<Range<Long>> suspect =
        isDetailed(fromMillis, toMillis) ? List.of() : suspect(past, outages, asked);
    List<SlowPeriod> periods = new ArrayList<>();
    if (suspect.isEmpty()) {
      periods.addAll(Diagnosis.slowPeriods(past, outages));
    }
    suspect.stream().limit(MAX_PERIODS).forEach(each -> examine(each, holes, periods));
    periods.removeIf(each -> !overlaps(each, fromMillis, toMillis));
    periods.sort(Comparator.comparingLong(Inquiry::harm).reversed());
    List<Interval> all = past.during(fromMillis, toMillis);
    return coverage(overview, absences, outages, asked)
        .setFromMillis(fromMillis)
        .setToMillis(toMillis)
        .addAllPeriods(
            periods.stream()
                .limit(MAX_PERIODS)
                .sorted(Comparator.comparingLong(SlowPeriod::getFromMillis))
                .toList())
        .setOmittedPeriods(
            Math.max(0, suspect.size() - MAX_PERIODS) + Math.max(0, periods.size() - MAX_PERIODS))
        .setCalls(Math.round(Intervals.calls(all)))
        .addAllBusiest(Intervals.hottest(all.stream().flatMap(i -> i.getBusiestList().stream())))
        .setKeysShown(overview.values().stream().anyMatch(Recording::getKeysShown))
        .addAllNotes(notes())
        .build();
  }

  /** A report that has no more than what the recordings of a time lack. */
  public WhyReport coverage(long fromMillis, long toMillis) {
    Range<Long> asked = Range.closedOpen(fromMillis, toMillis);
    Range<Long> around = around(asked);
    Map<String, Recording> overview = intervals(members.nodes(), around);
    Absences absences = new Absences(holes(overview, around), new RecordedPast(overview), around);
    return coverage(overview, absences, List.of(), asked).build();
  }

  /** When a node first ran, if its recording has that moment; else the least number. */
  public static long beganMillis(Recording recording) {
    return firstStarts(recording).mapToLong(Event::getUnixMillis).min().orElse(Long.MIN_VALUE);
  }

  /** When the cluster was founded, if all these recordings reach back to that. */
  public static OptionalLong foundedMillis(Map<String, Recording> recordings) {
    if (recordings.values().stream().anyMatch(each -> beganMillis(each) == Long.MIN_VALUE)) {
      return OptionalLong.empty();
    }
    return recordings.values().stream()
        .flatMap(Inquiry::firstStarts)
        .filter(
            each -> RecordedEvents.detail(each, RecordedEvents.AS).equals(RecordedEvents.FOUNDER))
        .mapToLong(Event::getUnixMillis)
        .min();
  }

  private static Stream<Event> firstStarts(Recording recording) {
    return recording.getEventsList().stream()
        .filter(each -> each.getKind().equals(RecordedEvents.FIRST_START));
  }

  /** Nothing is missing of a node or a cluster that did not exist yet. */
  private WhyReport.Builder coverage(
      Map<String, Recording> overview, Absences absences, List<Outage> outages, Range<Long> asked) {
    List<Absence> during = new ArrayList<>(absences.during(asked));
    overview.forEach((node, recording) -> {
      long began = beganMillis(recording);
      during.removeIf(each -> each.getNodeId().equals(node) && each.getToMillis() <= began);
    });
    WhyReport.Builder report =
        WhyReport.newBuilder()
            .setComplete(failures.isEmpty() && during.stream().allMatch(Absences::isRestart));
    RangeSet<Long> unknown = absences.ofAll(members.nodes(), asked);
    foundedMillis(overview).ifPresent(report::setFoundedMillis);
    if (report.hasFoundedMillis()) {
      unknown.remove(Range.lessThan(report.getFoundedMillis()));
    }
    outages.forEach(each -> unknown.remove(each.span()));
    during.stream()
        .filter(each -> each.getKind() != Absence.Kind.UNRECORDED || isNews(each, unknown))
        .sorted(Comparator.comparingLong(each -> each.getFromMillis() - each.getToMillis()))
        .limit(MAX_ABSENCES)
        .sorted(Comparator.comparingLong(Absence::getFromMillis))
        .forEachOrdered(report::addAbsences);
    for (Range<Long> span : unknown.asRanges()) {
      report
          .setComplete(false)
          .addUnknownBuilder()
          .setFromMillis(span.lowerEndpoint())
          .setToMillis(span.upperEndpoint());
    }
    return report;
  }

  /** A note tells of a node that cannot be asked, and one line of a time that all nodes lack. */
  private boolean isNews(Absence unrecorded, RangeSet<Long> unknown) {
    Range<Long> span = Absences.span(unrecorded);
    long ofAll = unknown.subRangeSet(span).asRanges().stream().mapToLong(Intervals::length).sum();
    return !failures.containsKey(unrecorded.getNodeId())
        && (ofAll == 0 || Intervals.length(span) - ofAll > Gaps.SLACK_MILLIS);
  }

  private List<Absence> holes(Map<String, Recording> overview, Range<Long> span) {
    List<Absence> holes = new ArrayList<>();
    for (String node : members.nodes()) {
      Gaps.Reader reader =
          (from, to) -> own(node, intervals(List.of(node), Range.closedOpen(from, to)), from, to);
      holes.addAll(
          Gaps.of(
              node, own(node, overview, span.lowerEndpoint(), span.upperEndpoint()), span, reader));
    }
    return holes;
  }

  private static List<Interval> own(
      String node, Map<String, Recording> recordings, long fromMillis, long toMillis) {
    return recordings.getOrDefault(node, Recording.getDefaultInstance()).getIntervalsList().stream()
        .filter(each -> each.getEndMillis() >= fromMillis && Intervals.start(each) <= toMillis)
        .toList();
  }

  /** What to read in detail: first the times with an outage, and then those that cost most. */
  private static List<Range<Long>> suspect(
      RecordedPast past, List<Outage> outages, Range<Long> asked) {
    return Stream.concat(
            outages.stream()
                .map(Outage::span)
                .sorted(Comparator.comparingLong(Intervals::length).reversed()),
            SymptomRun.find(past, Symptoms::areSuspect).stream()
                .sorted(Comparator.comparingDouble(SymptomRun::cost).reversed())
                .map(SymptomRun::span))
        .filter(asked::isConnected)
        .map(asked::intersection)
        .toList();
  }

  /** Adds the periods of a span. The margins of its neighbours may have shown some already. */
  private void examine(Range<Long> span, List<Absence> holes, List<SlowPeriod> periods) {
    Range<Long> around = around(span);
    RecordedPast past = new RecordedPast(intervals(members.nodes(), around));
    List<Outage> outages = Outage.find(members, new Absences(holes, past, around), past);
    for (SlowPeriod found : Diagnosis.slowPeriods(past, outages)) {
      if (overlaps(found, span.lowerEndpoint(), span.upperEndpoint())) {
        Predicate<SlowPeriod> same = known -> isSame(known, found);
        // A margin may have cut it short.
        periods.removeIf(same.and(known -> length(known) < length(found)));
        if (periods.stream().noneMatch(same)) {
          periods.add(found);
        }
      }
    }
  }

  /** Whether it was one, of all nodes or of a majority. */
  public static boolean isOutage(SlowPeriod period) {
    return period.getCausesList().stream()
        .anyMatch(each -> each.getCause() == Cause.OUTAGE || each.getCause() == Cause.NO_QUORUM);
  }

  /** Neighbours overlap a little, because the nodes' intervals are not in step. */
  private static boolean isSame(SlowPeriod one, SlowPeriod other) {
    long common =
        Math.min(one.getToMillis(), other.getToMillis())
            - Math.max(one.getFromMillis(), other.getFromMillis());
    return isOutage(one) == isOutage(other)
        && 4 * common >= 3 * Math.min(length(one), length(other));
  }

  private static long length(SlowPeriod period) {
    return period.getToMillis() - period.getFromMillis();
  }

  private static long harm(SlowPeriod period) {
    if (isOutage(period)) {
      return Long.MAX_VALUE;
    }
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

  private Range<Long> around(Range<Long> span) {
    long end = span.upperEndpoint();
    return Range.closedOpen(
        span.lowerEndpoint() - BEFORE_MILLIS,
        Math.max(end, Math.min(clock.millis(), end + AFTER_MILLIS)));
  }

  private Map<String, Recording> intervals(List<String> nodes, Range<Long> span) {
    return read(
        nodes,
        span.lowerEndpoint(),
        span.upperEndpoint(),
        GetRecordingRequest.newBuilder().setMostIntervals(INTERVALS));
  }

  /** The slowest calls of all nodes in a period of time, in the order of time. */
  public List<SlowCallLine> slowest(long fromMillis, long toMillis, int calls) {
    return slowest(
        read(fromMillis, toMillis, GetRecordingRequest.newBuilder().setMostSlowCalls(calls)),
        calls);
  }

  /** The slowest calls in recordings that have been read. */
  public static List<SlowCallLine> slowest(Map<String, Recording> recordings, int calls) {
    return recordings.entrySet().stream()
        .flatMap(node ->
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
    return read(members.nodes(), fromMillis, toMillis, wanted);
  }

  private Map<String, Recording> read(
      List<String> nodes, long fromMillis, long toMillis, GetRecordingRequest.Builder wanted) {
    Map<String, CompletableFuture<Answer>> answers = new TreeMap<>();
    for (String node : nodes) {
      if (!failures.containsKey(node)) {
        long now = clock.millis();
        wanted.setFromMillisAgo(now - fromMillis).setToMillisAgo(now - toMillis);
        answers.put(node, source.recording(node, wanted.build()));
      }
    }
    Map<String, Recording> recordings = new TreeMap<>();
    answers.forEach((node, answer) -> {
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
    failures.forEach((node, failure) ->
        notes.add(
            "node "
                + node
                + " does not answer at "
                + members.addresses().getOrDefault(node, "its address")
                + " ("
                + CallFailures.describe(failure)
                + "), so its recording is missing"));
    gaps.forEach((node, gap) -> notes.add("node " + node + ": " + gap));
    offsets.forEach((node, offset) -> {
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
